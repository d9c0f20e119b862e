using static FastLog.Platform.RateTolerance;

namespace FastLog.Platform;

/// <summary>
/// What a broker knows of one device. A throttled volume looks idle until it meets its cap, so the limit is the rate at
/// which commits queued. Until that was seen, it is what the settings or the last run say. A state machine.
/// </summary>
internal sealed class DiskModel
{
    /// <summary>The queue stays short while this share of the limit is used.</summary>
    private const double UsableShare = 0.95;

    private const double PieceSeconds = 0.004;
    private const int PieceBytesMin = 256 * 1024;
    private const int PieceBytesMax = 8 * 1024 * 1024;

    private readonly DiskLatency _latency = new();
    private readonly RecentWindows _windows = new();
    private readonly LimitTrust _trust = new();
    private readonly RequestTrials _trials = new();
    private SavingCheck _saving = new();

    public DiskLimit Limit { get; private set; }

    /// <inheritdoc cref="DiskLatency.Seconds"/>
    public double LatencySeconds => _latency.Seconds;

    /// <summary>False while the journal is tried, or carries more records than saving bytes did.</summary>
    public bool AllowsSaving => _saving.AllowsSaving;

    /// <summary>The bytes that the planner and the scheduler may ask for in a second; 0 for any number.</summary>
    public double UsableBytesPerSecond => Limit.Bytes * (UsableShare + _trust.ProbedShare);

    /// <summary>The size of a piece of work behind which a commit waits for a few milliseconds at most.</summary>
    public int PieceBytes => (int)Math.Clamp(
        Math.Max(Limit.Bytes, _windows.HeldBytesPerSecond) * PieceSeconds, PieceBytesMin, PieceBytesMax);

    /// <summary>Starts again from what the settings or the last run say.</summary>
    public void Assume(DiskLimit limit)
    {
        _saving = new();
        SetLimit(limit.Bytes, limit.Requests);
        _trust.Reset(isLimitKnown: limit.Bytes > 0);
        _trials.Reset(areRequestsGiven: limit.Requests > 0);
    }

    public void NoteCommit(double seconds) => _latency.NoteCommit(seconds);

    public void Observe(in DiskWindow window)
    {
        // A short turn of the journal would spoil the pairs of windows from which the requests are learned.
        var isShortTurn = _saving.IsUndecided;
        _saving.Observe(window);
        if (!isShortTurn)
        {
            FollowLimit(window);
        }
        else if (_saving is { AllowsSaving: false, IsUndecided: false })
        {
            // Saving may have lost only because it spent too many requests, so they are learned again from below.
            Limit = Limit.HasFewRequests ? Limit : DiskLimit.Plausible(Limit.Bytes, requests: 0);
            _trials.Reset();
        }
    }

    private void FollowLimit(in DiskWindow window)
    {
        _windows.Add(window);
        FollowUpwards(_windows.HeldBytesPerSecond);
        _trust.Spend(window.HeldWorkBack || window.SavedShare > 0 ? window.Seconds : 0);
        if (_windows.SaturatedCount == 0)
        {
            _trials.NoteUnsaturated(window);
            return;
        }

        // The first queue at the known limit confirms it, before a backlog can grow.
        if (Math.Abs((window.BytesPerSecond / Limit.Bytes) - 1) < 2 * Noise)
        {
            _trust.EndProbe();
        }

        if (_windows.SaturatedPair is { } pair)
        {
            Learn(pair);
        }

        // A first guess that is rough costs less than a reader that nothing holds back.
        if (Limit.Bytes == 0 && _windows.SaturatedCount > 1 && window.UnplannedShare > SwingMax)
        {
            Learn(window);
        }
    }

    /// <summary>The device can do what it has done for several windows in a row.</summary>
    private void FollowUpwards(double heldRate)
    {
        if (Limit.Bytes > 0 && heldRate > Limit.Bytes)
        {
            var isAnotherDevice = heldRate > (1 + SwingMax) * Limit.Bytes;
            if (isAnotherDevice)
            {
                // The requests are learned again from below. Too many would hide how many bytes the device takes.
                _trust.ProbeFully();
                _trials.Reset();
            }

            SetLimit(heldRate, isAnotherDevice ? 0 : Limit.Requests * heldRate / Limit.Bytes);
        }
    }

    private void Learn(in DiskWindow saturated)
    {
        var rate = saturated.BytesPerSecond;
        var shortfall = 1 - (rate / (Limit.Bytes * (saturated.HeldWorkBack ? UsableShare : 1)));
        _trust.Earn(saturated.Seconds);
        if (Limit.Bytes == 0)
        {
            SetLimit(rate, Limit.Requests);
        }
        else if (_trials.RequestsLoweredInVain(saturated) is { } requests)
        {
            // The device is at the limit of its bytes, which was taken for too high.
            SetLimit(rate, requests);
            _trials.Reset();
        }
        else if (saturated.SavedShare > (Limit.HasFewRequests ? 0 : Noise))
        {
            var weight = WeightWhileSaving(saturated);
            MoveBytes(rate, weight, _trials.LearnFromSaving(Limit, saturated, shortfall));
        }
        else if (shortfall > ShortfallMax)
        {
            SetLimit(Math.Max(rate, (1 - FallMax) * Limit.Bytes), Limit.Requests);
            _trust.ForgetEarned();
            _trials.ShortenRest();
        }
        else if (!saturated.HeldWorkBack)
        {
            MoveBytes(rate, FallMax, _trials.LearnWithoutSaving(Limit));
        }

        _trials.Remember(saturated, shortfall);
    }

    // Without a way down, each lucky moment would raise the bytes for good. A leap is left to FollowUpwards.
    private double WeightWhileSaving(in DiskWindow saturated) => ((saturated.BytesPerSecond / Limit.Bytes) - 1) switch
    {
        > 0 and < SwingMax => FallMax,
        < 0 and > -2 * Noise when !_trials.IsTrying && !saturated.HeldWorkBack && !Limit.HasFewRequests => FallMax / 2,
        _ => 0,
    };

    /// <summary>The requests move along. Fewer bytes for each of them would make the planner spend more.</summary>
    private void MoveBytes(double rate, double weight, double requests)
    {
        var bytes = double.Lerp(Limit.Bytes, rate, weight);
        SetLimit(bytes, requests * bytes / Limit.Bytes);
    }

    /// <summary>Nothing is learned about the requests while the planner may not spend them.</summary>
    private void SetLimit(double bytes, double requests) =>
        Limit = DiskLimit.Plausible(bytes, AllowsSaving ? requests : Limit.Requests);
}
