namespace FastLog.Platform;

/// <summary>
/// What a broker knows of one device. A throttled volume looks idle until it meets its cap, so the limit is the rate at
/// which commits queued. Until that was seen, it is what the settings or the last run say. A state machine.
/// </summary>
internal sealed class DiskModel
{
    /// <summary>The queue stays short while this share of the limit is used.</summary>
    private const double UsableShare = 0.95;

    /// <summary>Commits that queue at a lower rate wait for something else than bytes.</summary>
    private const double BytesPerSecondMin = 1e6;

    /// <summary>A rate that swings more has another cause than a cap, such as busy cores.</summary>
    private const double SwingMax = 0.2;

    /// <summary>A rate that is lower by this share shows another device, and not a bad moment.</summary>
    private const double ShortfallMax = 0.12;
    private const double Noise = 0.03;
    private const double FallMax = 0.25;

    /// <summary>Most cloud volumes allow a request for fewer bytes than this, so the guess costs little.</summary>
    private const double FirstRequestBytes = 64 * 1024;
    private const double RequestBytesMin = 4 * 1024;
    private const double RequestBytesMax = 256 * 1024;
    private const double TrialGrowth = 1.25;

    /// <summary>A tenth too many requests costs three times as much rate as a tenth too few.</summary>
    private const double RequestsShare = 0.94;
    private const int LastingPairsMin = 6;
    private const int RestPairsMin = 6;
    private const int RestPairsMax = 300;
    private const int AssumedRestPairs = 50;

    private const double TrustPerSaturatedSecond = 10;
    private const double TrustSecondsMax = 60;

    /// <summary>So long after the trust has ended, the device is offered about twice its limit.</summary>
    private const double ProbeSeconds = 20;

    private const double PieceSeconds = 0.004;
    private const int PieceBytesMin = 256 * 1024;
    private const int PieceBytesMax = 8 * 1024 * 1024;

    private readonly double[] _lastRates = new double[4];
    private DiskWindow _before;
    private DiskWindow _pairBefore;

    /// <summary>Where a shortfall began that is put down to a lack of requests; null while there is none.</summary>
    private DiskWindow? _shortOfRequests;
    private (double Last, double Earlier) _commitSeconds;
    private long _windowsCount;
    private long _saturatedCount;
    private double _heldRate;
    private double _trustSeconds;
    private double _earnedTrustSeconds;
    private double _shortfallBefore;
    private int _shortPairs;
    private int _restPairs;
    private int _nextRestPairs = RestPairsMin;

    public DiskLimit Limit { get; private set; }

    /// <summary>The least time that three commits in a row have each kept to; 0 before the first.</summary>
    public double LatencySeconds { get; private set; }

    /// <summary>
    /// The bytes that the planner and the scheduler may ask for in a second; 0 for any number. A limit that holds work
    /// back for long and is not met again may be too low, so this then rises until commits queue.
    /// </summary>
    public double UsableBytesPerSecond =>
        Limit.Bytes * (UsableShare + Math.Pow(Math.Clamp(-_trustSeconds / ProbeSeconds, 0, 1), 2));

    /// <summary>The size of a piece of work behind which a commit waits for a few milliseconds at most.</summary>
    public int PieceBytes =>
        (int)Math.Clamp(Math.Max(Limit.Bytes, _heldRate) * PieceSeconds, PieceBytesMin, PieceBytesMax);

    /// <summary>Then even a small saving may take all requests that the device has.</summary>
    private bool HasFewRequests => Limit.Requests < (1 - Noise) * Limit.Bytes / FirstRequestBytes;

    /// <summary>Starts again from what the settings or the last run say.</summary>
    public void Assume(DiskLimit limit)
    {
        SetLimit(limit.Bytes, limit.Requests);
        ForgetTrials();
        _trustSeconds = _earnedTrustSeconds = limit.Bytes > 0 ? TrustSecondsMax : 0;
        _restPairs = limit.Requests > 0 ? AssumedRestPairs : 0;
    }

    public void NoteCommit(double seconds)
    {
        // One quick commit may have found its file synced already, and would make all others look slow for good.
        var slowest = Math.Max(seconds, Math.Max(_commitSeconds.Last, _commitSeconds.Earlier));
        LatencySeconds = _commitSeconds.Earlier > 0 ? Math.Min(LatencySeconds, slowest) : slowest;
        _commitSeconds = (Math.Max(seconds, double.Epsilon), _commitSeconds.Last);
    }

    public void Observe(in DiskWindow window)
    {
        FollowUpwards(window.BytesPerSecond);
        _trustSeconds -= window.HeldWorkBack || window.SavedShare > 0 ? window.Seconds : 0;
        _saturatedCount =
            window is { IsSaturated: true, BytesPerSecond: >= BytesPerSecondMin } ? _saturatedCount + 1 : 0;

        // The first queue at the known limit ends the doubt in it, before a backlog can grow.
        if (_trustSeconds < 0 && _saturatedCount > 0 && Math.Abs((window.BytesPerSecond / Limit.Bytes) - 1) < 2 * Noise)
        {
            _trustSeconds = _earnedTrustSeconds;
        }

        // A trial costs latency. So it waits for a lasting queue, and the first moments of a new load bring none.
        var hasLoadEnded = _pairBefore.SavedShare > 0 && window.IdleShare > 1 - SwingMax;
        if (_saturatedCount == 0 && (_restPairs > 0 || hasLoadEnded))
        {
            _restPairs = Math.Max(_restPairs, 2 * RestPairsMin);
        }

        // The first saturated window uses up the volume's burst. The others count in pairs that agree.
        if (_saturatedCount > 1 && _saturatedCount % 2 == 1
            && Math.Abs(window.BytesPerSecond - _before.BytesPerSecond) <= SwingMax * window.BytesPerSecond)
        {
            Learn(window with
            {
                Seconds = _before.Seconds + window.Seconds,
                BytesPerSecond = (_before.BytesPerSecond + window.BytesPerSecond) / 2,
                RequestsPerSecond = (_before.RequestsPerSecond + window.RequestsPerSecond) / 2,
                IdleShare = (_before.IdleShare + window.IdleShare) / 2,
            });
        }

        // A first guess that is rough costs less than a reader that nothing holds back.
        if (Limit.Bytes == 0 && _saturatedCount > 1 && window.UnplannedShare > SwingMax)
        {
            Learn(window);
        }

        _before = window;
    }

    /// <summary>The device can do what it has done for several windows in a row.</summary>
    private void FollowUpwards(double bytesPerSecond)
    {
        _lastRates[_windowsCount++ % _lastRates.Length] = bytesPerSecond;
        _heldRate = _lastRates.Min();
        if (Limit.Bytes > 0 && _heldRate > Limit.Bytes)
        {
            var isAnotherDevice = _heldRate > (1 + SwingMax) * Limit.Bytes;
            if (isAnotherDevice)
            {
                // The requests are learned again from below. Too many would hide how many bytes the device takes.
                (_trustSeconds, _earnedTrustSeconds) = (-ProbeSeconds, 0);
                ForgetTrials();
            }

            SetLimit(_heldRate, isAnotherDevice ? 0 : Limit.Requests * _heldRate / Limit.Bytes);
        }
    }

    private void Learn(in DiskWindow saturated)
    {
        var rate = saturated.BytesPerSecond;
        var shortfall = 1 - (rate / (Limit.Bytes * (saturated.HeldWorkBack ? UsableShare : 1)));
        _trustSeconds = _earnedTrustSeconds =
            Math.Min(TrustSecondsMax, _earnedTrustSeconds + (TrustPerSaturatedSecond * saturated.Seconds));
        if (Limit.Bytes == 0)
        {
            SetLimit(rate, Limit.Requests);
        }
        else if (_shortOfRequests is { } began && HaveFewerRequestsNotHelped(began, saturated))
        {
            SetLimit(rate, began.RequestsPerSecond);
            ForgetTrials();
        }
        else if (saturated.SavedShare > (HasFewRequests ? 0 : Noise))
        {
            LearnRequests(saturated, shortfall);
        }
        else if (shortfall > ShortfallMax)
        {
            SetLimit(Math.Max(rate, (1 - FallMax) * Limit.Bytes), Limit.Requests);
            (_earnedTrustSeconds, _restPairs) = (0, Math.Min(_restPairs, RestPairsMin));
        }
        else if (!saturated.HeldWorkBack)
        {
            // A limit on requests that allows no saving is tried again by and by.
            var growth = HasFewRequests && _restPairs == 0 ? TrialGrowth : 1;
            MoveBytes(rate, FallMax, Limit.Requests * growth);
            _restPairs = Math.Max(0, _restPairs - 1);
        }

        (_pairBefore, _shortfallBefore) = (saturated, shortfall - saturated.IdleShare);
        (_shortPairs, _shortOfRequests) = _shortfallBefore > 2 * Noise ? (_shortPairs + 1, _shortOfRequests) : default;
    }

    /// <summary>Then the device is at the limit of its bytes, which was taken for too high.</summary>
    private static bool HaveFewerRequestsNotHelped(in DiskWindow before, in DiskWindow after) =>
        1 - (after.RequestsPerSecond / before.RequestsPerSecond) is > ShortfallMax and var fall
        && Math.Abs((after.BytesPerSecond / before.BytesPerSecond) - 1) < fall / 5;

    private void ForgetTrials() => (_restPairs, _nextRestPairs, _shortOfRequests) = (0, RestPairsMin, null);

    /// <summary>
    /// While the planner spends requests, a device that falls short of its bytes has run out of them. More are tried
    /// until that happens, and again after ever longer rests. One pair that falls short may be noise, so it takes two.
    /// </summary>
    private void LearnRequests(in DiskWindow saturated, double shortfall)
    {
        var rate = saturated.RequestsPerSecond;
        var isRising = rate > (1 + ShortfallMax) * _pairBefore.RequestsPerSecond;
        var requests = Limit.Requests;

        // Bytes that nobody has asked for show no lack of requests.
        var lasting = Math.Min(shortfall - saturated.IdleShare, _shortfallBefore);

        // Requests are worthwhile while they cost less than half of what they save.
        var worthwhile = Math.Min(FallMax, (HasFewRequests ? Noise / 2 : Noise) + (saturated.SavedShare / 2));
        var isTrial = _restPairs == 0;

        // Where the planner had no use for all requests, it takes more to show that they run out.
        var wereSpent = rate / Limit.Requests > (1 - ShortfallMax) * saturated.BytesPerSecond / Limit.Bytes;
        var isShort = shortfall > (wereSpent ? 2 * Noise : ShortfallMax) && !isRising;
        _restPairs = Math.Max(0, _restPairs - 1);
        if (lasting > worthwhile || (isShort && lasting > 2 * Noise && (isTrial || _shortPairs >= LastingPairsMin)))
        {
            var done = Math.Min(rate, (rate + _pairBefore.RequestsPerSecond) / 2);
            requests = RequestsShare * Math.Clamp(done, requests / 2, requests);
        }
        else if (isTrial ? !isShort && shortfall <= worthwhile : _restPairs == 0)
        {
            requests = Math.Max(requests, TrialGrowth * rate);
        }

        _shortOfRequests ??= requests < Limit.Requests && wereSpent ? saturated : null;
        if (isTrial && requests < Limit.Requests)
        {
            (_restPairs, _nextRestPairs) = (_nextRestPairs, Math.Min(RestPairsMax, 5 * _nextRestPairs));
        }

        // Without a way down, each lucky moment would raise the bytes for good. A leap is left to FollowUpwards.
        var weight = ((saturated.BytesPerSecond / Limit.Bytes) - 1) switch
        {
            > 0 and < SwingMax => FallMax,
            < 0 and > -2 * Noise when !isTrial && !saturated.HeldWorkBack && !HasFewRequests => FallMax / 2,
            _ => 0,
        };
        MoveBytes(saturated.BytesPerSecond, weight, requests);
    }

    /// <summary>The requests move along. Fewer bytes for each of them would make the planner spend more.</summary>
    private void MoveBytes(double rate, double weight, double requests)
    {
        var bytes = double.Lerp(Limit.Bytes, rate, weight);
        SetLimit(bytes, requests * bytes / Limit.Bytes);
    }

    private void SetLimit(double bytes, double requests) => Limit = new(
        bytes,
        bytes == 0 ? requests
        : requests == 0 ? bytes / FirstRequestBytes
        : Math.Clamp(requests, bytes / RequestBytesMax, bytes / RequestBytesMin));
}
