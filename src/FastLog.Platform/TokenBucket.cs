namespace FastLog.Platform;

/// <summary>
/// A bucket of tokens that fills at a steady rate. Whoever takes more than there is leaves a debt, and nobody else gets
/// any until it is paid. So one large request is not refused for ever, and the rate holds over time (KIP-599).
/// </summary>
/// <remarks>Thread-safe. The clock is the caller's, and the rate may change from call to call.</remarks>
public sealed class TokenBucket
{
    private readonly Lock _lock = new();
    private readonly double _fillSeconds;
    private double _tokens = double.PositiveInfinity;
    private double _filledMs;
    private double _perSecond;

    /// <summary>Begins full.</summary>
    /// <param name="fillMs">How long an empty bucket takes to be full.</param>
    public TokenBucket(long fillMs)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(fillMs);
        _fillSeconds = fillMs / 1000.0;
    }

    /// <summary>What is in the bucket; below 0 there is a debt.</summary>
    public double Tokens(double perSecond, double nowMs) => Take(0, perSecond, nowMs);

    /// <summary>Whether it is as it was in the beginning, at the rate that it was last asked with.</summary>
    public bool IsFull(double nowMs)
    {
        lock (_lock)
        {
            return FilledAt(_perSecond, nowMs) >= _perSecond * _fillSeconds;
        }
    }

    /// <summary>Takes tokens, whether they are there or not; a negative count gives some back.</summary>
    /// <returns>What is left.</returns>
    public double Take(double count, double perSecond, double nowMs)
    {
        lock (_lock)
        {
            _tokens = Math.Min(perSecond * _fillSeconds, FilledAt(perSecond, nowMs)) - count;
            (_filledMs, _perSecond) = (Math.Max(_filledMs, nowMs), perSecond);
            return _tokens;
        }
    }

    /// <summary>How long it takes until the debt is paid; 0 when there is none.</summary>
    public double WaitMs(double perSecond, double nowMs) =>
        Tokens(perSecond, nowMs) is < 0 and var tokens ? -tokens / perSecond * 1000 : 0;

    // Callers read the clock before they get the lock, so their times may come out of order.
    private double FilledAt(double perSecond, double nowMs) =>
        _tokens + (perSecond * Math.Max(0, nowMs - _filledMs) / 1000);
}
