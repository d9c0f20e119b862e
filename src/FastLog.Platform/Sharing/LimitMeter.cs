namespace FastLog.Platform.Sharing;

/// <summary>
/// Keeps the limit of one device, which starts from the settings or the last run. It gathers windows into
/// <see cref="LimitEvidence"/>, and has one action for each finding. A state machine.
/// <para>A throttled volume looks idle until it meets a cap, so it never shows that it has recovered while the plan
/// spares it. A probe therefore takes requests from the plan step by step, and the journal asks for more bytes.</para>
/// </summary>
public sealed class LimitMeter(PlannerScale scale)
{
    /// <summary>Commits that queue at a lower rate wait for something else than bytes.</summary>
    public const double BytesPerSecondMin = 1e6;

    /// <summary>One window may be a volume's burst or a stall of the machine, so each finding needs three.</summary>
    private const int WindowsCount = 3;
    private const int NotesMax = 64;

    /// <summary>Rounds grow to at most so many times their usual length.</summary>
    private const int RoundFactorMax = 8;

    /// <summary>Each step of a probe leaves the plan this share of the requests that it has used.</summary>
    private const double ProbeShare = 0.8;

    /// <summary>A device that has recovered is taken to do at least so many times what it carries with ease.</summary>
    private const double RecoveredFactor = 1.25;

    /// <summary>A figure that has fallen is trusted for this time, because the cause may have been a dip.</summary>
    private const double LoweredSeconds = 15;
    private const double FirstProbeSeconds = 3;

    /// <summary>Any other limit is trusted for this time, because a volume may be given a higher cap.</summary>
    private const double VerifiedSeconds = 600;

    private readonly DiskLimit[] _recent = new DiskLimit[WindowsCount];
    private readonly Queue<LimitNote> _notes = new(NotesMax);
    private DiskLimit _configured;
    private double _now;
    private long _windowsCount;
    private int _queuedCount;
    private int _unjudgedCount;
    private double _verifiedAt;
    private double _assumedBytes;
    private double _confirmedBytes;
    private double _roundsChangedAt;
    private RequestCeiling _ceiling;

    public DiskLimit Limit { get; private set; }

    /// <inheritdoc cref="DiskLoad.ProbeRequests"/>
    public double? ProbeRequests { get; private set; }

    /// <inheritdoc cref="DiskLoad.RoundFactor"/>
    public int RoundFactor { get; private set; } = 1;

    /// <inheritdoc cref="DiskLoad.BestBytes"/>
    public double BestBytes { get; private set; }

    /// <summary>The last findings that have changed something, the oldest first.</summary>
    public IReadOnlyCollection<LimitNote> Notes => _notes;

    /// <summary>Fewer requests than a stream takes mean nothing, and would take long to rise again.</summary>
    private double RequestsMin => DiskCost.OfStream(Limit.Bytes, scale).Requests;

    private double HighestBytes => Math.Max(BestBytes, _assumedBytes);

    /// <summary>Starts again from what the settings or the last run say.</summary>
    /// <param name="limit">Where to start.</param>
    /// <param name="configured">What the settings say of that; 0 for a key that is not set.</param>
    public void Assume(DiskLimit limit, DiskLimit configured)
    {
        (Limit, _configured, _assumedBytes, ProbeRequests) = (limit.WithGuess(), configured, limit.Bytes, null);
        _ceiling = new(configured, double.PositiveInfinity, _now, IsConfirmed: configured.Requests > 0);
        (_queuedCount, _unjudgedCount) = (0, 0);

        // The last run may have ended in a dip, so what it has stored is soon verified.
        _verifiedAt = configured.Bytes > 0 ? _now : _now + LoweredSeconds - VerifiedSeconds;
    }

    /// <param name="window">What the device has just done.</param>
    /// <param name="isSaturated">Whether commits queued for the device, and not for a core.</param>
    public void Observe(in DiskWindow window, bool isSaturated)
    {
        var rates = _recent[_windowsCount++ % WindowsCount] = window.Rates(scale);
        _now += window.Seconds;
        _queuedCount = isSaturated && rates.Bytes >= BytesPerSecondMin ? Math.Min(_queuedCount + 1, WindowsCount) : 0;
        var evidence = Gather(window);
        BestBytes = Math.Max(BestBytes, evidence.Least.Bytes);

        // Producers pay for a queue that a probe has caused, so its first window is enough unless that has gained much.
        var areAlike = ++_unjudgedCount >= WindowsCount && _queuedCount is 0 or WindowsCount;
        var endsProbe = evidence.IsProbe && _queuedCount == 1 && rates.Bytes < LimitEvidence.SwingMax * Limit.Bytes;
        if (!areAlike && !endsProbe)
        {
            return;
        }

        var before = (Limit, ProbeRequests, RoundFactor);
        _unjudgedCount = 0;
        Act(evidence);
        if ((Limit, ProbeRequests, RoundFactor) != before && evidence.Finding != LimitFinding.Nothing)
        {
            _ = _notes.Count == NotesMax ? _notes.Dequeue() : default;
            _notes.Enqueue(new LimitNote(_now, evidence, Limit));
        }
    }

    private static (DiskLimit Slower, DiskLimit Faster) InOrder(DiskLimit one, DiskLimit other) =>
        one.Bytes <= other.Bytes ? (one, other) : (other, one);

    private LimitEvidence Gather(in DiskWindow last)
    {
        var (least, median) = InOrder(_recent[0], _recent[1]);
        (median, var most) = InOrder(median, _recent[2]);
        (least, median) = InOrder(least, median);

        // A device that queues shows its recovery by itself, so one probe of such a limit is enough.
        var isLowered = Limit.Bytes < (1 - LimitEvidence.Tolerance) * HighestBytes
            && (_queuedCount == 0 || Math.Abs(Limit.Bytes - _confirmedBytes) > LimitEvidence.Tolerance * Limit.Bytes);
        return new LimitEvidence
        {
            Limit = Limit,
            Configured = _configured,
            Least = least,
            Median = median,
            Most = most,
            HasQueued = _queuedCount > 0,
            IsFilled = last.BackgroundBytes + last.CopiedBytes > LimitEvidence.Tolerance * last.MovedBytes
                && !last.LacksCores,
            HasWaitingBacklog = last.HasWaitingBacklog,
            WroteOnce = last.WroteOnce,
            LacksRequests = last.LacksRequests,
            IsUnverified = _now - _verifiedAt >= (isLowered ? LoweredSeconds : VerifiedSeconds),
            IsProbe = ProbeRequests is not null,
            HasProbeNextStep = ProbeRequests > RequestsMin,
            MayLengthenRounds = last.HasFullRound && Limit.Bytes > 0 && RoundFactor < RoundFactorMax,
            MayShortenRounds = RoundFactor > 1 && _now - _roundsChangedAt >= LoweredSeconds,
        };
    }

    private void Act(in LimitEvidence seen)
    {
        // The device can do what it has done in each of the windows. A probe compares with the old bytes to its end.
        if (Limit.Bytes > 0 && seen.Finding != LimitFinding.Unverified)
        {
            Limit = Limit with { Bytes = Math.Max(Limit.Bytes, seen.Least.Bytes) };
        }

        switch (seen.Finding)
        {
            case LimitFinding.MoreBytes when Limit.Bytes > LimitEvidence.SwingMax * seen.Limit.Bytes:
                // A dip has ended, so a probe may find even more.
                _verifiedAt = Math.Min(_verifiedAt, _now - LoweredSeconds);
                break;
            case LimitFinding.SpareRequests:
                // A try beyond the ceiling delays commits, so somebody must be waiting for what it may gain.
                var isWanted = seen.HasQueued || seen.HasWaitingBacklog;
                var mayPass = isWanted && seen.MeetsLimit && _now - _ceiling.At >= LoweredSeconds;
                Limit = Limit with { Requests = _ceiling.Raise(Limit, mayPass) };
                break;
            case LimitFinding.TooManyRequests:
                LowerRequests(seen);
                break;
            case LimitFinding.ShortRounds:
                (RoundFactor, _roundsChangedAt) = (2 * RoundFactor, _now);
                break;
            case LimitFinding.LongRounds:
                // Without a queue nobody needs the last bytes, and with one the rounds find their length step by step.
                (RoundFactor, _roundsChangedAt) = (seen.HasQueued && !seen.IsFilled ? RoundFactor / 2 : 1, _now);
                break;
            case LimitFinding.ByteCap:
                SetCap(seen);
                break;
            case LimitFinding.Unverified:
                // Commits that queue already cannot show where the cap is, so the journal then takes all of them.
                var usedRequests = seen.HasQueued ? 0 : ProbeRequests ?? Math.Min(Limit.Requests, seen.Median.Requests);
                ProbeRequests = Math.Max(RequestsMin, ProbeShare * usedRequests);
                break;
            case LimitFinding.Confirmed:
                (ProbeRequests, _verifiedAt, _confirmedBytes) = (null, _now, Limit.Bytes);
                break;
            case LimitFinding.Recovered:
                var bytes = Math.Max(HighestBytes, RecoveredFactor * Limit.Bytes);
                Limit = new DiskLimit(bytes, _configured.Requests).WithGuess();
                (ProbeRequests, _ceiling) = (null, default);
                break;
        }

        Limit = Limit with { Requests = Math.Max(Limit.Requests, RequestsMin) };
    }

    // The requests get the blame first. If the bytes stay short, that repeats until the journal takes all commits.
    private void LowerRequests(in LimitEvidence seen)
    {
        // A window within one long step has planned no requests, and so says nothing about them.
        var requests = seen.Most.Requests > 0 ? Math.Min(seen.Most.Requests, Limit.Requests) : Limit.Requests;
        var share = seen.Most.Bytes / Limit.Bytes;

        // Too few requests would overload the device with second copies, so only a clear finding cuts deep.
        var lowered = _ceiling.HasSameCauseAt(_now) ? requests * share * share : Limit.Requests * share;
        _ceiling = _ceiling.After(seen.Most with { Requests = requests }, Limit, _now);
        Limit = Limit with { Requests = Math.Min(requests, lowered) };
    }

    private void SetCap(in LimitEvidence seen)
    {
        // Background work soon shows that a limit is too low, but nothing shows that one is a little too high.
        var bytes = seen.IsFilled
            ? Math.Max(seen.Least.Bytes, seen.Median.Bytes / LimitEvidence.SwingMax)
            : seen.Median.Bytes;

        // The requests were blamed wrongly if the same kind of load moves no more bytes with fewer of them.
        var isCleared = seen.LacksRequests && (1 - LimitEvidence.Tolerance) * bytes < _ceiling.Rates.Bytes;
        _ceiling = isCleared ? default : _ceiling;
        (Limit, RoundFactor, _confirmedBytes) = ((Limit with { Bytes = bytes }).WithGuess(), 1, 0);

        // Most dips are short, so the first probe comes early.
        _verifiedAt = _now + FirstProbeSeconds - LoweredSeconds;
    }
}
