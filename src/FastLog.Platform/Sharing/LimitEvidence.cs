namespace FastLog.Platform.Sharing;

/// <summary>What a device has done in three windows in a row. <see cref="Finding"/> is a pure table over that.
/// </summary>
public readonly record struct LimitEvidence
{
    /// <summary>Two measurements of one cap differ by less than this share.</summary>
    public const double Tolerance = 0.07;

    /// <summary>A rate that swings by more than this factor has another cause than a cap, such as new files.</summary>
    public const double SwingMax = 1.2;

    /// <summary>The rate of a steady load differs by less than this share from one finding to the next.</summary>
    private const double Noise = 0.02;

    /// <summary>Requests are only estimated, so this share of a cap counts as all of them.</summary>
    private const double UsedRequestsShare = 0.8;

    /// <summary>Unused requests rise to so many times their guess, where commits of 10 KB gain enough by them.
    /// </summary>
    private const double UnusedFactorMax = 1.5;

    /// <summary>The limit before these windows.</summary>
    public DiskLimit Limit { get; init; }

    /// <summary>What the settings say; 0 for a key that is not set.</summary>
    public DiskLimit Configured { get; init; }

    /// <summary>The rates of the window that moved the fewest bytes.</summary>
    public DiskLimit Least { get; init; }

    public DiskLimit Median { get; init; }

    public DiskLimit Most { get; init; }

    /// <summary>Whether commits queued for the device in all of the windows. In a probe the last one counts.</summary>
    public bool HasQueued { get; init; }

    /// <summary>Whether background work used the pauses of the commits, so that a swing is only chance.</summary>
    public bool IsFilled { get; init; }

    /// <inheritdoc cref="DiskWindow.HasWaitingBacklog"/>
    public bool HasWaitingBacklog { get; init; }

    /// <summary>Whether small commits went to their segments in the last window. A load that has ended shows nothing.
    /// </summary>
    public bool WroteOnce { get; init; }

    /// <inheritdoc cref="RoundSplit.LacksRequests"/>
    public bool LacksRequests { get; init; }

    /// <summary>Whether the limit was last confirmed too long ago.</summary>
    public bool IsUnverified { get; init; }

    /// <summary>Whether the plan had fewer requests than the limit, so that the journal asked for more bytes.</summary>
    public bool IsProbe { get; init; }

    /// <summary>Whether a probe runs that can take further requests away.</summary>
    public bool HasProbeNextStep { get; init; }

    /// <summary>Whether rounds have left commits waiting, and are not yet as long as they may get.</summary>
    public bool MayLengthenRounds { get; init; }

    /// <summary>Whether rounds have been longer than usual for a while.</summary>
    public bool MayShortenRounds { get; init; }

    /// <summary>The first row that matches decides.</summary>
    public LimitFinding Finding => this switch
    {
        { IsProbe: true, HasQueued: false, WroteOnce: false, ExceedsLimit: true } => LimitFinding.Recovered,
        { HasProbeNextStep: true, HasQueued: false, HasWaitingBacklog: false } => LimitFinding.Unverified,
        { IsProbe: true } => LimitFinding.Confirmed,
        { HasQueued: true, FallsShort: true, WroteOnce: true, Limit.Bytes: > 0 } => LimitFinding.TooManyRequests,
        { HasQueued: true, FallsShort: true, MayLengthenRounds: true, IsFilled: false } => LimitFinding.ShortRounds,
        { HasQueued: true, FallsShort: true, ShowsCap: true } => LimitFinding.ByteCap,
        { HasWaitingBacklog: true, IsFilled: true, Limit.Bytes: 0 } => LimitFinding.ByteCap,
        { IsUnverified: true, WroteOnce: true, HasWaitingBacklog: false, Limit.Bytes: > 0 } => LimitFinding.Unverified,
        { MayShortenRounds: true } => LimitFinding.LongRounds,
        { ExceedsLimit: true } => LimitFinding.MoreBytes,
        { FallsShort: false, LacksRequests: true, UsesRequests: true } => LimitFinding.SpareRequests,
        _ => LimitFinding.Nothing,
    };

    /// <summary>Whether the bytes leave no doubt that the device has requests to spare.</summary>
    public bool MeetsLimit => Median.Bytes >= (1 - Noise) * Limit.Bytes;

    // A queue lowers the limit, so then all windows must fall short.
    private bool FallsShort => Limit.Bytes == 0 || (HasQueued ? Most : Median).Bytes < (1 - Tolerance) * Limit.Bytes;

    private bool ExceedsLimit => Limit.Bytes > 0 && Least.Bytes > (1 + Noise) * Limit.Bytes;

    // Requests that the plan has not yet used prove nothing. A plan that moves no commit may have too few to begin.
    private bool UsesRequests => WroteOnce
        ? Median.Requests >= UsedRequestsShare * Limit.Requests
        : Limit.Requests < UnusedFactorMax * new DiskLimit(Limit.Bytes, Requests: 0).WithGuess().Requests;

    // Large commits that queue at the configured requests say nothing about the bytes.
    private bool ShowsCap => (IsFilled || Most.Bytes < SwingMax * Least.Bytes)
        && !(Configured.Requests > 0 && Most.Requests >= UsedRequestsShare * Configured.Requests);
}
