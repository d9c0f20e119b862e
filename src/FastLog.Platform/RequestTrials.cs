using static FastLog.Platform.RateTolerance;

namespace FastLog.Platform;

/// <summary>
/// Finds how many requests a device takes. While the planner spends requests, a device that falls short of its bytes
/// has run out of them. More are tried until that happens, and again after ever longer rests. Time is counted in
/// pairs of saturated windows, and a shortfall is the share by which a pair's bytes were below the limit.
/// </summary>
internal sealed class RequestTrials
{
    private const double TrialGrowth = 1.25;

    /// <summary>A tenth too many requests costs three times as much rate as a tenth too few.</summary>
    private const double RequestsShare = 0.94;
    private const int LastingPairsMin = 6;
    private const int RestPairsMin = 6;
    private const int RestPairsMax = 300;
    private const int AssumedRestPairs = 50;

    private DiskWindow _pairBefore;
    private double _shortfallBefore;
    private int _shortPairs;

    /// <summary>Where a shortfall began that is put down to a lack of requests; null while there is none.</summary>
    private DiskWindow? _shortOfRequests;
    private int _restPairs;
    private int _nextRestPairs = RestPairsMin;

    public bool IsTrying => _restPairs == 0;

    /// <summary>Forgets earlier trials. Requests that a setting or the last run gave begin with a rest.</summary>
    public void Reset(bool areRequestsGiven = false) =>
        (_restPairs, _nextRestPairs, _shortOfRequests) = (areRequestsGiven ? AssumedRestPairs : 0, RestPairsMin, null);

    public void ShortenRest() => _restPairs = Math.Min(_restPairs, RestPairsMin);

    /// <summary>A trial costs latency. So it waits for a lasting queue, and a new load begins without one.</summary>
    public void NoteUnsaturated(in DiskWindow window)
    {
        var hasLoadEnded = _pairBefore.SavedShare > 0 && window.IdleShare > 1 - SwingMax;
        if (!IsTrying || hasLoadEnded)
        {
            _restPairs = Math.Max(_restPairs, 2 * RestPairsMin);
        }
    }

    /// <summary>Keeps a pair that was judged. One pair that falls short may be noise, so it takes two.</summary>
    public void Remember(in DiskWindow saturated, double shortfall)
    {
        (_pairBefore, _shortfallBefore) = (saturated, shortfall - saturated.IdleShare);
        (_shortPairs, _shortOfRequests) = _shortfallBefore > 2 * Noise ? (_shortPairs + 1, _shortOfRequests) : default;
    }

    /// <summary>The rate of requests before they were lowered, if that has not changed the bytes; else null.</summary>
    public double? RequestsLoweredInVain(in DiskWindow saturated) => _shortOfRequests is { } before
        && 1 - (saturated.RequestsPerSecond / before.RequestsPerSecond) is > ShortfallMax and var fall
        && Math.Abs((saturated.BytesPerSecond / before.BytesPerSecond) - 1) < fall / 5
            ? before.RequestsPerSecond
            : null;

    /// <summary>The requests after a pair that saved nothing. Where they were too few for that, they grow.</summary>
    public double LearnWithoutSaving(DiskLimit limit)
    {
        var growth = limit.HasFewRequests && IsTrying ? TrialGrowth : 1;
        _restPairs = Math.Max(0, _restPairs - 1);
        return limit.Requests * growth;
    }

    /// <summary>The requests after a pair in which the planner spent some to save bytes.</summary>
    public double LearnFromSaving(DiskLimit limit, in DiskWindow saturated, double shortfall)
    {
        var rate = saturated.RequestsPerSecond;
        var isRising = rate > (1 + ShortfallMax) * _pairBefore.RequestsPerSecond;
        var requests = limit.Requests;

        // Bytes that nobody has asked for show no lack of requests.
        var lasting = Math.Min(shortfall - saturated.IdleShare, _shortfallBefore);

        // Requests are worthwhile while they cost less than half of what they save.
        var worthwhile = Math.Min(FallMax, (limit.HasFewRequests ? Noise / 2 : Noise) + (saturated.SavedShare / 2));
        var isTrial = IsTrying;

        // Where the planner had no use for all requests, it takes more to show that they run out.
        var wereSpent = rate / limit.Requests > (1 - ShortfallMax) * saturated.BytesPerSecond / limit.Bytes;
        var isShort = shortfall > (wereSpent ? 2 * Noise : ShortfallMax) && !isRising;
        _restPairs = Math.Max(0, _restPairs - 1);
        if (lasting > worthwhile || (isShort && lasting > 2 * Noise && (isTrial || _shortPairs >= LastingPairsMin)))
        {
            var done = Math.Min(rate, (rate + _pairBefore.RequestsPerSecond) / 2);
            requests = RequestsShare * Math.Clamp(done, requests / 2, requests);
        }
        else if (isTrial ? !isShort && shortfall <= worthwhile : IsTrying)
        {
            requests = Math.Max(requests, TrialGrowth * rate);
        }

        _shortOfRequests ??= requests < limit.Requests && wereSpent ? saturated : null;
        if (isTrial && requests < limit.Requests)
        {
            (_restPairs, _nextRestPairs) = (_nextRestPairs, Math.Min(RestPairsMax, 5 * _nextRestPairs));
        }

        return requests;
    }
}
