namespace FastLog.Platform.Sharing;

/// <summary>
/// How a device is used until the next window ends. <see cref="Of"/> is the one place that decides it, and is pure.
/// When the disk is full, things are given up in a fixed order: the journal's second copy, then a short wait of the
/// commits that get cheaper by waiting, and last the producers' rate.
/// </summary>
public readonly record struct DiskPlan
{
    /// <summary>A device whose bytes are used beyond this share counts as full.</summary>
    private const double FullShare = 0.9;

    /// <summary>Background work that has a piece at the device for less of the time is of no account.</summary>
    private const double BusyShareMin = 0.1;

    /// <summary>Too many requests cost three times as much rate as too few, so the plan stays below the cap.</summary>
    private const double RequestsShare = 0.96;

    /// <summary>
    /// Writing once must save this share of the load's cost. That is more than <see cref="LimitEvidence.Tolerance"/>,
    /// which its syncs may cost without being noticed. An urgent backlog is glad of a tenth of that.
    /// </summary>
    private const double GainMin = 0.1;

    /// <summary>The time that the device needs for a round, if its latency is short.</summary>
    private const double ShortRoundSeconds = 0.006;

    /// <summary>A round waits twice for the device's latency, so it takes work for so many of them.</summary>
    private const double RoundLatencies = 3;

    /// <summary>Each round has a few requests of its own, so it takes work for at least so many.</summary>
    private const double RoundRequests = 8;

    /// <summary>The time that the device needs for the write-out of a log, which also costs a sync.</summary>
    private const double WriteOutSeconds = 0.004;
    private const double WriteOutRequests = 3;
    private const int WriteOutBytesMin = 256 * 1024;
    private const int WriteOutBytesMax = 8 * 1024 * 1024;

    /// <summary>Whether the device has nothing to spare: commits have queued for it, or would with both copies.
    /// </summary>
    public bool IsFull { get; private init; }

    /// <summary>Whether small commits go to their segments as far as the device has requests for that.</summary>
    public bool WritesOnce { get; private init; }

    /// <summary>Whether those requests save enough. A few commits in their segments only delay their producers.
    /// </summary>
    public bool MovesCommits { get; private init; }

    /// <summary>A commit up to this size takes the journal at once, because waiting would not make it cheaper.
    /// </summary>
    public int AtOnceBytesMax { get; private init; }

    /// <summary>How much of the device's time the commits of one round may take.</summary>
    public double RoundSeconds { get; private init; }

    /// <summary>A step is late after about the length of a round, and a piece before its writes and before its syncs.
    /// </summary>
    public double LateSeconds { get; private init; }

    /// <summary>The part of the limit that background work leaves to commits.</summary>
    public DiskLimit ForCommits { get; private init; }

    /// <summary>Logs with these readers or later ones are written through the page cache, all others directly.
    /// </summary>
    public Readers CachedFrom { get; private init; }

    /// <summary>A log is written out when the journal holds so much of it.</summary>
    public int WriteOutBytes { get; private init; }

    public TurnPlan Turns { get; private init; }

    /// <inheritdoc cref="TurnPlan.PieceBytes"/>
    public int PieceBytes => Turns.PieceBytes;

    private DiskLimit Limit { get; init; }

    private bool IsRateHigh { get; init; }

    /// <summary>Makes the plan.</summary>
    /// <param name="limit">What the device can do. It is 0 while that is unknown.</param>
    /// <param name="load">What it has lately been asked to do.</param>
    /// <param name="backlogs">The backlog of each class.</param>
    /// <param name="settings">The operator's bounds.</param>
    /// <param name="before">The last plan. A change between direct writes and the page cache costs reads, so the way
    /// back lags.</param>
    public static DiskPlan Of(
        DiskLimit limit, in DiskLoad load, ReadOnlySpan<Backlog> backlogs, DiskSettings settings, in DiskPlan before)
    {
        var (busyCount, isAnyUrgent, scale) = (0.0, false, settings.Scale);
        foreach (var backlog in backlogs)
        {
            (busyCount, isAnyUrgent) = (busyCount + backlog.BusyShare, isAnyUrgent || backlog.Urgency > 0);
        }

        // No limit is measured while the cores are full. An urgent backlog does not wait for that.
        limit = limit.Bytes == 0 && isAnyUrgent ? new DiskLimit(load.BestBytes, limit.Requests).WithGuess() : limit;
        var usable = Usable(limit, scale);
        var needs = new Needs(Usable(new(limit.Bytes, load.ProbeRequests ?? limit.Requests), scale), load, scale);

        // A device that queues takes fewer records, and background work comes in bursts. Neither must pass for a load
        // that fits again, because the way back from the journal costs a write-out of every log.
        var staysFull = before.WritesOnce && (load.IsSaturated || busyCount > BusyShareMin);
        var isFull = limit.Bytes > 0
            && (isAnyUrgent || staysFull || (needs.WithJournal + needs.Background).ShareOf(needs.Limit) > FullShare);
        var writesOnce = isFull && !load.IsJournalApart;
        var movesCommits = writesOnce && needs.Gain > (isAnyUrgent ? GainMin / 10 : GainMin);

        // Lookback keeps records where the page cache may not: some hosts drop unread pages after a few seconds.
        var isRateHigh = load.RecordBytes >= settings.DirectBytesPerSecondMin
            * (load.LacksCores || settings.HasLookback ? 0.25 : 1) * (before.IsRateHigh ? 0.7 : 1);
        var areRequestsScarce = movesCommits || (writesOnce && (load.IsSaturated || load.ProbeRequests is not null))
            || needs.LeastShare(beside: default) > FullShare;

        // Steps leave room for a piece of background work, so the device holds no more beside it.
        var takenSeconds = load.IsJournalApart ? 0 : Math.Min(1, busyCount) * TurnPlan.PieceSeconds;
        var shortSeconds = Math.Max(
            ShortRoundSeconds - takenSeconds, movesCommits ? RoundRequests / usable.Requests : 0);
        var roundSeconds = Math.Max(shortSeconds, RoundLatencies * load.LatencySeconds);
        var rate = limit.Bytes > 0 ? limit.Bytes : load.BestBytes;
        return new DiskPlan
        {
            Limit = usable,
            IsFull = isFull || load.IsSaturated,
            WritesOnce = writesOnce,
            MovesCommits = movesCommits,
            AtOnceBytesMax = movesCommits ? scale.MovedCommitBytesMin - 1 : scale.SmallCommitBytesMax,
            RoundSeconds = roundSeconds * Math.Max(1, load.RoundFactor),
            LateSeconds = roundSeconds + (2 * takenSeconds),
            ForCommits = needs.LeftByBackground,
            CachedFrom = areRequestsScarce ? ChooseCached(backlogs, settings)
                : isRateHigh ? Readers.Late : Readers.AtTail,
            IsRateHigh = isRateHigh,
            WriteOutBytes = ChooseWriteOut(rate, usable, load, takenSeconds),
            Turns = new TurnPlan(usable with { Bytes = rate }, load, busyCount, roundSeconds, settings.LatencyMsMax),
        };
    }

    /// <summary>The time that the device needs for some work; 0 while its limit is unknown.</summary>
    public double SecondsOf(DiskCost cost) => cost.ShareOf(Limit);

    /// <summary>The same for a commit that takes the cheaper way.</summary>
    public double SecondsOf(int sizeInBytes, bool mayUseJournal, bool isCached, PlannerScale scale)
    {
        var once = DiskCost.ToSegment(sizeInBytes, scale, isCached);
        return DiskCost.LeastShare(once, mayUseJournal ? DiskCost.ThroughJournal(sizeInBytes, scale) : once, Limit);
    }

    // A stream is never short of requests: a device that cannot carry one shows that as a lower limit of its bytes.
    private static DiskLimit Usable(DiskLimit limit, PlannerScale scale) => limit with
    {
        Requests = Math.Max(RequestsShare * limit.Requests, DiskCost.OfStream(limit.Bytes, scale).Requests),
    };

    private static int ChooseWriteOut(double rate, DiskLimit usable, in DiskLoad load, double takenSeconds)
    {
        var seconds = Math.Max(WriteOutSeconds - takenSeconds, 2 * load.LatencySeconds);

        // All logs are written out before the plan can write once, so a slow device that has the requests keeps less.
        var requestBytes = usable.Requests > 0 ? WriteOutRequests * rate / usable.Requests : WriteOutBytesMin;
        var bytesMin = Math.Clamp(requestBytes, WriteOutBytesMin / 2, WriteOutBytesMin);
        var bytes = Math.Clamp(rate * seconds, bytesMin, WriteOutBytesMax);

        // A probe of a calm device must ask for its second copy now. That may take half of the requests.
        return (int)(load.ProbeRequests is null || load.IsSaturated ? bytes
            : Math.Clamp(2 * load.SmallBytes / usable.Requests, bytes / 4, bytes));
    }

    /// <summary>
    /// Whose records keep their copy in the page cache on a full disk, although that takes requests. The copy saves a
    /// read only if it is still there when the reader comes. Late consumers have the tail cache's lookback instead.
    /// </summary>
    private static Readers ChooseCached(ReadOnlySpan<Backlog> backlogs, DiskSettings settings)
    {
        foreach (var backlog in backlogs)
        {
            if (backlog.Kind is BacklogKind.Uploads or BacklogKind.Compaction
                && backlog.SizeInBytes > settings.PageCacheBytes)
            {
                return Readers.Nobody;
            }
        }

        return Readers.BackgroundTask;
    }

    /// <summary>What a load needs of a limit, in each of the ways that it can be written.</summary>
    private readonly record struct Needs(DiskLimit Limit, DiskLoad Load, PlannerScale Scale)
    {
        public DiskCost Background => DiskCost.OfStream(Load.BackgroundBytes, Scale);

        /// <summary>The producers' cost if all small commits take the journal.</summary>
        public DiskCost WithJournal => Load.Fixed + Journaled;

        /// <summary>The share of the cost that writing once saves.</summary>
        public double Gain => 1 - (LeastShare(Background) / (Large + Journaled + Background).ShareOf(Limit));

        private DiskCost Journaled => Load.IsJournalApart
            ? DiskCost.OfStream(Load.SmallBytes, Scale)
            : DiskCost.ThroughJournal(Load.SmallBytes, Scale);

        /// <summary>Large commits take whatever requests there are, but need few: they grow when they have to wait.
        /// </summary>
        private DiskCost Large => DiskCost.OfStream(Load.Fixed.Bytes, Scale);

        /// <summary>Background work may have read more than a limit that is too low, so some of it always remains.
        /// </summary>
        public DiskLimit LeftByBackground =>
            DiskCost.OfStream(Math.Min(Load.BackgroundBytes, FullShare * Limit.Bytes), Scale) is var taken
                ? new(Limit.Bytes - taken.Bytes, Limit.Requests - taken.Requests)
                : Limit;

        /// <summary>The share of the limit that producers and other work need, with the best use of the journal.
        /// </summary>
        public double LeastShare(DiskCost beside)
        {
            var commitBytes = Load.SmallCommits > 0 ? Load.SmallBytes / Load.SmallCommits : 0;
            var once = commitBytes < Scale.MovedCommitBytesMin
                ? Journaled
                : DiskCost.ToSegment(commitBytes, Scale, isCached: false) * (Load.SmallBytes / commitBytes);
            return DiskCost.LeastShare(beside + Large + Journaled, beside + Large + once, Limit);
        }
    }
}
