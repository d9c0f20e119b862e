namespace FastLog.Iceberg.Writing;

/// <summary>
/// What each table may use of its worker's memory. The shares are equal, so a table whose store hangs never keeps
/// another waiting. What the limits below leave over is for the file that is being encoded.
/// </summary>
internal sealed class MemoryShare(long totalBytes)
{
    private const int FetchBytesMin = 64 * 1024;
    private const int FetchBytesMax = 4 * 1024 * 1024;
    private const long FileBytesMax = 128 * 1024 * 1024;

    private long _bytes = totalBytes;

    public long BuffersBytes => Bytes / 2;

    /// <summary>Buffers grow by doubling, and one of this size still fits, so a steady table reuses it.</summary>
    public long FileBytes => Math.Min(Bytes / 5, FileBytesMax);

    public long MetricsBytes => Bytes / 16;

    private long Bytes => Volatile.Read(ref _bytes);

    private long TotalBytes { get; } = totalBytes;

    public void DivideAmong(int tablesCount) => Volatile.Write(ref _bytes, TotalBytes / Math.Max(1, tablesCount));

    /// <summary>A consumer holds two fetches of each broker.</summary>
    public int FetchBytes(int brokersCount) =>
        (int)Math.Clamp(Bytes / 16 / Math.Max(1, brokersCount), FetchBytesMin, FetchBytesMax);
}
