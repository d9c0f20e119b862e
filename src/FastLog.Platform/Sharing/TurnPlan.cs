namespace FastLog.Platform.Sharing;

/// <summary>
/// The part of a <see cref="DiskPlan"/> for background work: how large its pieces are, and when they wait for commits.
/// </summary>
public readonly record struct TurnPlan
{
    /// <summary>The time that the device needs for a piece, if its latency is short.</summary>
    public const double PieceSeconds = 0.002;

    /// <summary>The pieces of a backlog that drains slowly grow by this share, so that small commits queue and grow.
    /// </summary>
    private const double PressingShare = 0.35;

    /// <summary>The most urgent class gets so many times that piece, and commits may queue so much longer.</summary>
    private const double UrgentFactor = 32;

    /// <summary>The share of the device that each class keeps while commits queue.</summary>
    private const double KeptShare = 0.04;

    /// <summary>A commit that has waited for so many rounds shows that the device does not keep up.</summary>
    private const double QueuedRounds = 2.5;

    /// <summary>The share of the bound on latency for which commits may queue. Their steps take the rest.</summary>
    private const double QueueShare = 0.35;

    /// <summary>Beside producers that write this share of the device, no consumer catches up from the disk.</summary>
    private const double HopelessShare = 0.5;

    private const int PieceBytesMin = 64 * 1024;
    private const int PieceBytesMax = 8 * 1024 * 1024;

    private readonly double _bytesPerSecond;
    private readonly double _sharedBytes;
    private readonly double _urgentBytes;
    private readonly double _queueSecondsMin;
    private readonly double _queueSecondsMax;
    private readonly bool _helpsConsumers;

    /// <param name="limit">What the device is known to do.</param>
    /// <param name="load">What it has lately been asked to do.</param>
    /// <param name="busyCount">How many classes have had a piece at the device, on average.</param>
    /// <param name="roundSeconds">The length of a round.</param>
    /// <param name="latencyMsMax"><c>log.flush.latency.max.ms</c>.</param>
    public TurnPlan(DiskLimit limit, in DiskLoad load, double busyCount, double roundSeconds, int latencyMsMax)
    {
        _bytesPerSecond = Math.Max(1, limit.Bytes);
        var pieceBytes = _bytesPerSecond * Math.Max(PieceSeconds, 2 * load.LatencySeconds);
        PieceBytes = (int)Math.Clamp(pieceBytes, PieceBytesMin, PieceBytesMax);
        _urgentBytes = Math.Max(PieceBytes, UrgentFactor * PieceSeconds * _bytesPerSecond);

        // Small commits on another device wait behind no piece, so pieces may be large enough to leave no gaps.
        var allBytes = load.IsJournalApart ? Math.Sqrt(PieceBytes * _urgentBytes) : pieceBytes;
        _sharedBytes = allBytes / Math.Max(1, busyCount);
        _queueSecondsMin = QueuedRounds * roundSeconds;
        _queueSecondsMax = QueueShare * latencyMsMax / 1000;

        // Only small commits get cheaper by waiting.
        _helpsConsumers = 2 * load.SmallBytes > load.RecordBytes && load.RecordBytes < HopelessShare * _bytesPerSecond;
    }

    /// <summary>The size of a piece behind which a commit waits for about two milliseconds.</summary>
    public int PieceBytes { get; }

    /// <summary>The bytes that a class may have in flight, which is also the size of its largest piece.</summary>
    /// <param name="backlog">The backlog of that class.</param>
    /// <param name="hasCommits">Whether the device makes commits. Otherwise there is nothing to protect.</param>
    public int InFlightBytesOf(in Backlog backlog, bool hasCommits)
    {
        var bytes = Math.Max(PieceBytesMin, _sharedBytes * (1 + (PressingShare * PressureOf(backlog))));
        bytes *= Math.Pow(Math.Max(1, _urgentBytes / bytes), ExcessOf(backlog));
        return hasCommits ? (int)Math.Min(bytes, PieceBytesMax) : PieceBytesMax;
    }

    /// <summary>Whether a class gets only its small share, because commits queue.</summary>
    /// <param name="backlog">The backlog of that class.</param>
    /// <param name="queuedSeconds">The length of the flusher's queue.</param>
    public bool HoldsBack(in Backlog backlog, double queuedSeconds)
    {
        var secondsMax = Math.Max(_queueSecondsMin, PressureOf(backlog) * _queueSecondsMax);
        return ExcessOf(backlog) < 1 && queuedSeconds > secondsMax * Math.Pow(UrgentFactor, ExcessOf(backlog));
    }

    /// <summary>For how long a class that is held back waits after it has begun a piece.</summary>
    // A longer wait would pass for a disk that hangs.
    public double RestSecondsAfter(long pieceBytes) =>
        Math.Min(DiskExecutor.HangingTime.TotalSeconds / 4, pieceBytes / (KeptShare * _bytesPerSecond));

    private static double ExcessOf(in Backlog backlog) => Math.Max(0, backlog.Urgency - 1);

    /// <summary>How much of the bound on latency a class may use, from 0 to 1.</summary>
    private double PressureOf(in Backlog backlog) =>
        backlog.IsHarmNear || (backlog.Kind == BacklogKind.Consumers && _helpsConsumers)
            ? Math.Min(1, backlog.Urgency)
            : 0;
}
