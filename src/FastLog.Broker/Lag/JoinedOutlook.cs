using Rank = (int Trend, bool IsSubscribed, long? StallMs, bool IsCommitted, double Growth, long Lag);

namespace FastLog.Broker.Lag;

/// <summary>Adds up the outlooks of a group's partitions to the group's. A mutable struct: do not copy it.</summary>
internal struct JoinedOutlook
{
    // A partition that cannot be judged yet may be in any state, so no good news of others counts.
    private static readonly Trend[] BestToWorst =
    [
        Trend.CaughtUp, Trend.KeepingUp, Trend.CatchingUp, Trend.Unknown, Trend.Steady, Trend.FallingBehind,
        Trend.Stalled,
    ];

    private Rank? _worstRank;
    private Position _worstPosition;
    private Outlook _worst;
    private long? _behindMs;
    private long? _caughtUpInMs;
    private long? _overtakenInMs;
    private double _growth;
    private long _uncommitted;
    private bool _lacksAge;
    private bool _lacksForecast;
    private bool _isBeyondEnd;

    public void Add(LagReading reading, Outlook outlook)
    {
        // The offsets of a topic that the group has left must not hide a member that hangs.
        Rank rank = (
            Array.IndexOf(BestToWorst, outlook.Trend),
            !reading.IsAbandoned,
            outlook.Stall?.Ms,
            !reading.IsUncommitted,
            outlook.Growth,
            reading.Lag);
        if (_worstRank is not { } worstRank || rank.CompareTo(worstRank) > 0)
        {
            (_worstRank, _worstPosition, _worst) = (rank, reading.Position, outlook);
        }

        _lacksForecast |= outlook is { Trend: Trend.CatchingUp, CaughtUpInMs: null };
        _caughtUpInMs = Longer(_caughtUpInMs, outlook.CaughtUpInMs);
        _isBeyondEnd |= reading.IsBeyondEnd;
        // A member without a commit may have begun at the end. Then the old records are neither late nor at risk.
        if (reading.IsUncommitted)
        {
            _uncommitted += reading.Lag;
            return;
        }

        _lacksAge |= outlook.BehindMs is null;
        _behindMs = Longer(_behindMs, outlook.BehindMs);
        _growth += outlook.Growth;
        _overtakenInMs = Outlook.Sooner(_overtakenInMs, outlook.OvertakenInMs);
    }

    public readonly Outlook ToOutlook() => new(_worst.Trend, _lacksAge ? null : _behindMs)
    {
        Growth = _growth,
        CaughtUpInMs = _worst.Trend == Trend.CatchingUp && !_lacksForecast ? _caughtUpInMs : null,
        OvertakenInMs = _overtakenInMs,
        Stall = _worst.Stall,
        Worst = _worst.Trend >= Trend.Steady ? (_worstPosition, _worst.Growth) : null,
        Uncommitted = _uncommitted,
        IsBeyondEnd = _isBeyondEnd,
    };

    private static long? Longer(long? oneMs, long? otherMs) => oneMs is null || otherMs > oneMs ? otherMs : oneMs;
}
