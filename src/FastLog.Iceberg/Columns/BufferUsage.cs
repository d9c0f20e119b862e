namespace FastLog.Iceberg.Columns;

/// <summary>Running totals over all columns of a buffer.</summary>
public sealed class BufferUsage
{
    public long SizeBytes { get; set; }

    public long CapacityBytes { get; set; }

    /// <summary>The size of the open row's lists and maps.</summary>
    public long RepeatedBytes { get; set; }
}
