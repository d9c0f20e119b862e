namespace FastLog.Tiering;

/// <summary>Keeps bytes to a rate: each takes its time, and a second's worth may come at once. Thread-safe.</summary>
/// <param name="bytesPerSecond">The rate as it is now.</param>
/// <param name="time">The clock.</param>
public sealed class ByteRate(Func<long> bytesPerSecond, TimeProvider time)
{
    private const double BurstMs = 1000;

    private readonly Lock _lock = new();
    private double _owedBytes;
    private double _countedMs;

    /// <summary>Counts bytes, which may be none.</summary>
    /// <returns>How long to wait before more.</returns>
    public double Add(long bytes)
    {
        var (bytesPerMs, nowMs) = (bytesPerSecond() / 1000.0, time.GetElapsedTime(0).TotalMilliseconds);
        lock (_lock)
        {
            _owedBytes = Math.Max(0, _owedBytes - (Math.Max(0, nowMs - _countedMs) * bytesPerMs)) + bytes;
            _countedMs = nowMs;
            return Math.Max(0, (_owedBytes / bytesPerMs) - BurstMs);
        }
    }
}
