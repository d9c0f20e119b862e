namespace FastLog.Platform.Sharing;

/// <summary>
/// How a device is used until the next window ends. <see cref="Of"/> is the one place that decides it, and is pure.
/// When the disk is full, things are given up in a fixed order: the journal's second copy, then short rounds, and last
/// the producers' rate.
/// </summary>
internal readonly record struct DiskPlan
{
    /// <summary>A device whose bytes are used beyond this share counts as full.</summary>
    private const double FullShare = 0.9;

    /// <summary>Too many requests cost three times as much rate as too few, so the plan stays below the cap.</summary>
    private const double RequestsShare = 0.92;

    /// <summary>Writing once must save this share of the load's cost, or it is not worth its latency.</summary>
    private const double GainMin = 0.05;

    /// <summary>Producers that need more of the device than this cannot spare requests for a late reader.</summary>
    private const double CachingShareMax = 0.8;

    /// <summary>A round that writes once lasts for so many requests, because each round has a cost of its own.
    /// </summary>
    private const double RoundRequests = 28;

    /// <summary>A record waits for its round to begin and to end, and behind pieces of background work.</summary>
    private const double RoundsPerLatency = 2.5;

    /// <summary>The time that the device needs for a piece of background work, if its latency is short.</summary>
    private const double PieceSeconds = 0.004;

    /// <summary>The most urgent class gets pieces that are so many times as large.</summary>
    private const double UrgentPieces = 16;
    private const int PieceBytesMin = 128 * 1024;
    private const int PieceBytesMax = 8 * 1024 * 1024;

    /// <summary>Whether small commits go to their segments as far as the device has requests for that.</summary>
    public bool WritesOnce { get; private init; }

    /// <summary>Whether those requests save enough. A few commits in their segments only delay their producers.
    /// </summary>
    public bool MovesCommits { get; private init; }

    /// <summary>The length of a round of commits, which a <see cref="RoundPace"/> keeps; 0 for none.</summary>
    public double RoundSeconds { get; private init; }

    /// <summary>The part of the limit that background work leaves to commits.</summary>
    public DiskLimit ForCommits { get; private init; }

    /// <summary>Logs with these readers or later ones are written through the page cache, all others directly.
    /// </summary>
    public Readers CachedFrom { get; private init; }

    /// <summary>The size of a piece behind which a commit waits for a few milliseconds.</summary>
    public int PieceBytes { get; private init; }

    private bool IsRateHigh { get; init; }

    /// <summary>The bytes that each busy class may have in flight while its backlog is not urgent.</summary>
    private double SharedBytes { get; init; }

    private double UrgentBytes { get; init; }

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
        var (busyCount, urgency) = (0.0, 0.0);
        foreach (var backlog in backlogs)
        {
            (busyCount, urgency) = (busyCount + backlog.BusyShare, Math.Max(urgency, Math.Min(1, backlog.Urgency)));
        }

        // No limit is measured while the cores are full. An urgent backlog does not wait for that.
        if (limit.Bytes == 0 && urgency > 0 && (load.LacksCores || before.WritesOnce))
        {
            limit = new DiskLimit(load.BestBytes, limit.Requests).WithGuess();
        }

        var needs = new Needs(Usable(limit, settings.Scale), load, settings.Scale);

        // A device that queues takes fewer records, which must not pass for a load that fits again.
        var isFull = (needs.WithJournal + needs.Background).ShareOf(needs.Limit) > FullShare
            || (before.WritesOnce && load.IsSaturated);
        var writesOnce = isFull && limit.Bytes > 0 && !load.IsJournalApart;
        var roundSeconds = writesOnce ? ChooseRound(needs, urgency, settings) : 0;
        var isRateHigh = load.RecordBytes
            >= settings.DirectBytesPerSecondMin * (load.LacksCores ? 0.25 : before.IsRateHigh ? 0.7 : 1);
        var spareShare = FullShare - needs.LeastShare(beside: default, LongestRound(settings));
        var rate = limit.Bytes > 0 ? limit.Bytes : load.BestBytes;
        var pieceBytes = Math.Max(PieceBytesMin, rate * Math.Max(PieceSeconds, 2 * load.LatencySeconds));
        var urgentBytes = Math.Max(pieceBytes, UrgentPieces * PieceSeconds * rate);

        // Small commits on another device wait behind no piece, so pieces may be large enough to leave no gaps.
        var sharedBytes = load.IsJournalApart ? Math.Sqrt(pieceBytes * urgentBytes) : pieceBytes;
        return new DiskPlan
        {
            WritesOnce = writesOnce,
            RoundSeconds = roundSeconds,
            ForCommits = needs.LeftByBackground,
            MovesCommits = writesOnce && (needs.Gain > GainMin || urgency > 0),
            CachedFrom = roundSeconds > 0 || spareShare < 0 || (writesOnce && load.IsSaturated)
                ? ChooseCached(needs, backlogs, settings, roundSeconds)
                : isRateHigh ? Readers.Expected : Readers.None,
            IsRateHigh = isRateHigh,
            PieceBytes = (int)Math.Min(pieceBytes, PieceBytesMax),

            // Producers that need more than half of the disk make the pieces smaller, and so keep their rate.
            SharedBytes = sharedBytes * Math.Pow(Math.Clamp(2 * spareShare / FullShare, 0, 1), 2)
                / Math.Max(1, busyCount),
            UrgentBytes = urgentBytes,
        };
    }

    /// <summary>The bytes that a class may have in flight, which is also the size of its largest piece.</summary>
    /// <param name="backlog">The backlog of that class.</param>
    /// <param name="hasCommits">Whether the device makes commits. Otherwise there is nothing to protect.</param>
    public int InFlightBytesOf(in Backlog backlog, bool hasCommits)
    {
        var shared = Math.Max(PieceBytesMin, SharedBytes * (1 + Math.Min(1, backlog.Urgency)));
        var bytes = shared * Math.Pow(Math.Max(1, UrgentBytes / shared), Math.Max(0, backlog.Urgency - 1));
        return hasCommits ? (int)Math.Min(bytes, PieceBytesMax) : PieceBytesMax;
    }

    /// <summary>Whether a class gets only one piece for each step of the flusher, as long as commits wait.</summary>
    public bool HoldsBack(in Backlog backlog) => WritesOnce && !backlog.IsProtective;

    private static double LongestRound(DiskSettings settings) => settings.LatencyMsMax / RoundsPerLatency / 1000;

    // A stream is never short of requests: a device that cannot carry one shows that as a lower limit of its bytes.
    private static DiskLimit Usable(DiskLimit limit, PlannerScale scale) => limit with
    {
        Requests = Math.Max(RequestsShare * limit.Requests, DiskCost.OfStream(limit.Bytes, scale).Requests),
    };

    /// <summary>The length of a round on a full disk; 0 where longer rounds would gain nothing.</summary>
    private static double ChooseRound(in Needs needs, double urgency, DiskSettings settings)
    {
        var longest = LongestRound(settings);
        var shortest = Math.Min(RoundRequests / needs.Limit.Requests, longest);
        return double.Lerp(needs.Gain > GainMin ? shortest : 0, longest, urgency);
    }

    /// <summary>
    /// Whose records keep their copy in the page cache on a full disk, although that takes requests. The copy saves a
    /// read only if it is still there when the reader comes, and a late consumer must not cost producers their rate.
    /// </summary>
    private static Readers ChooseCached(
        in Needs needs, ReadOnlySpan<Backlog> backlogs, DiskSettings settings, double roundSeconds)
    {
        var (isTaskNear, isReaderNear) = (true, true);
        foreach (var backlog in backlogs)
        {
            var fits = backlog.SizeInBytes <= settings.PageCacheBytes;
            isTaskNear &= fits || backlog.Kind is not (BacklogKind.Uploads or BacklogKind.Compaction);
            isReaderNear &= fits || backlog.Kind is not (BacklogKind.Consumers or BacklogKind.Followers);
        }

        return isReaderNear && needs.LeastShare(beside: default, roundSeconds, isCached: true) <= CachingShareMax
            ? Readers.Late
            : isTaskNear ? Readers.BackgroundTask : Readers.Nobody;
    }

    /// <summary>What a load needs of a limit, in each of the ways that it can be written.</summary>
    private readonly record struct Needs(DiskLimit Limit, DiskLoad Load, PlannerScale Scale)
    {
        public DiskCost Background => DiskCost.OfStream(Load.BackgroundBytes, Scale);

        /// <summary>The producers' cost if all small commits take the journal.</summary>
        public DiskCost WithJournal => Load.Fixed + Journaled;

        /// <summary>
        /// The share of the cost that writing once saves. The commits count as they are, because producers that have
        /// all their requests in flight send no more in a long round.
        /// </summary>
        public double Gain =>
            1 - (LeastShare(Background, roundSeconds: 0) / (Large + Journaled + Background).ShareOf(Limit));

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
        public double LeastShare(DiskCost beside, double roundSeconds, bool isCached = false)
        {
            var commitBytes = Load.SmallCommitBytesAt(roundSeconds);
            var once = commitBytes < Scale.MovedCommitBytesMin
                ? Journaled
                : DiskCost.ToSegment(commitBytes, Scale, isCached) * (Load.SmallBytes / commitBytes);
            return DiskCost.LeastShare(beside + Large + Journaled, beside + Large + once, Limit);
        }
    }
}
