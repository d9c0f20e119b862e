namespace FastLog.LoadGen.Volumes;

/// <summary>When a network volume answers. Reads and writes pass in order through two token buckets, of bytes and of
/// requests, and then take a latency, during which others pass.</summary>
/// <remarks>With channels it is a drive instead. Each channel serves one request at a time with an equal share of both
/// caps, so only a queue as deep as there are channels reaches them.</remarks>
internal sealed class VolumeModel(
    double bytesPerSecond, double requestsPerSecond, long latencyNs, int channelsCount = 0)
{
    /// <summary>A bucket holds what its cap allows in this time. Tokens are counted as such time too.</summary>
    public const long BurstNs = 20_000_000;

    private readonly long[] _channelFreeAtNs = new long[channelsCount];
    private long _byteCreditNs = BurstNs;
    private long _requestCreditNs = BurstNs;
    private long _passedAtNs;

    /// <summary>Takes a request, and returns the time of its answer. Only on channels can it overtake.</summary>
    public long Admit(long nowNs, int sizeInBytes) =>
        (channelsCount > 0 ? PassChannel(nowNs, sizeInBytes) : PassBuckets(nowNs, sizeInBytes)) + latencyNs;

    private long PassChannel(long nowNs, int sizeInBytes)
    {
        ref var freeAtNs = ref _channelFreeAtNs[Array.IndexOf(_channelFreeAtNs, _channelFreeAtNs.Min())];
        var busyNs = channelsCount * Math.Max(sizeInBytes * 1e9 / bytesPerSecond, 1e9 / requestsPerSecond);
        freeAtNs = Math.Max(nowNs, freeAtNs) + (long)busyNs;
        return freeAtNs;
    }

    private long PassBuckets(long nowNs, int sizeInBytes)
    {
        var idleNs = Math.Max(0, nowNs - _passedAtNs);
        _byteCreditNs = Math.Min(BurstNs, _byteCreditNs + idleNs) - (long)(sizeInBytes * 1e9 / bytesPerSecond);
        _requestCreditNs = Math.Min(BurstNs, _requestCreditNs + idleNs) - (long)(1e9 / requestsPerSecond);

        var waitNs = Math.Max(0, -Math.Min(_byteCreditNs, _requestCreditNs));
        _byteCreditNs += waitNs;
        _requestCreditNs += waitNs;
        _passedAtNs += idleNs + waitNs;
        return _passedAtNs;
    }
}
