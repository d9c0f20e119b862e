namespace FastLog.Iceberg.Writing;

/// <summary>What one table may use of its worker's memory. One thread at a time may use it.</summary>
internal sealed class MemoryShare(WorkerMemory worker, string table)
{
    private const long FileBytesMax = 128 * 1024 * 1024;
    private const long StepBytes = 128 * 1024;

    private long _toldBytes;

    public long BuffersBytes { get; private set; }

    /// <summary>Buffers grow in steps, and one of this size still fits, so a steady table reuses it.</summary>
    public long FileBytes => Math.Min(BuffersBytes / 5 * 2, FileBytesMax);

    public long MetricsBytes => BuffersBytes / 8;

    /// <summary>Asking the worker takes a lock, which most records are not worth.</summary>
    public bool IsOutdated(long heldBytes) => Math.Abs(heldBytes - _toldBytes) >= StepBytes;

    /// <param name="heldBytes">What the table holds now.</param>
    /// <param name="bytesMin">What it needs to write files of more than a few rows.</param>
    public void Update(long heldBytes, long bytesMin) =>
        (_toldBytes, BuffersBytes) = (heldBytes, Math.Max(bytesMin, worker.Hold(table, heldBytes)));
}
