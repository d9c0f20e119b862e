namespace FastLog.LoadGen.Volumes;

/// <summary>When a network volume answers. Reads and writes pass in order through two token buckets, of bytes and of
/// requests, and then take a latency, during which others pass.</summary>
internal sealed class VolumeModel(double bytesPerSecond, double requestsPerSecond, long latencyNs)
{
    /// <summary>A bucket holds what its cap allows in this time. Tokens are counted as such time too.</summary>
    public const long BurstNs = 20_000_000;

    private long _byteCreditNs = BurstNs;
    private long _requestCreditNs = BurstNs;
    private long _passedAtNs;

    /// <summary>Takes a request, and returns the time of its answer. These times never decrease.</summary>
    public long Admit(long nowNs, int sizeInBytes)
    {
        var idleNs = Math.Max(0, nowNs - _passedAtNs);
        _byteCreditNs = Math.Min(BurstNs, _byteCreditNs + idleNs) - (long)(sizeInBytes * 1e9 / bytesPerSecond);
        _requestCreditNs = Math.Min(BurstNs, _requestCreditNs + idleNs) - (long)(1e9 / requestsPerSecond);

        var waitNs = Math.Max(0, -Math.Min(_byteCreditNs, _requestCreditNs));
        _byteCreditNs += waitNs;
        _requestCreditNs += waitNs;
        _passedAtNs += idleNs + waitNs;
        return _passedAtNs + latencyNs;
    }
}
