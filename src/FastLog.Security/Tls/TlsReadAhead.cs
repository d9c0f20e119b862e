namespace FastLog.Security.Tls;

/// <summary>Bounds what all encrypted connections of the process read ahead, since one that waits for memory keeps
/// that. Beyond the bound, connections receive one record at a time.</summary>
public static class TlsReadAhead
{
    /// <summary>A server sets its share. The default is for applications, which have no table of shares.</summary>
    public static long BytesMax { get; set; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 32;
}
