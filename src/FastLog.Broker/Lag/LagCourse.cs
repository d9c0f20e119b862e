namespace FastLog.Broker.Lag;

/// <summary>Judges where one group is heading by its readings of the last minutes. It has no clock.</summary>
internal sealed class LagCourse
{
    private const long WindowMs = 120_000;
    private const long WindowMsMin = 10_000;
    private const long PointAgeMsMax = 600_000;
    private const long PointGapMsMin = 2_000;

    // Consumers commit every 5 s by default, so one that keeps up looks about that far behind.
    private const long KeepingUpMsMax = 15_000;

    // Kafka Connect, the slowest of the usual clients, commits once a minute.
    private const long StalledMsMin = 90_000;
    private const long PatienceMsMax = 1_800_000;
    private const double ForecastMsMax = 3650.0 * TimeSpan.MillisecondsPerDay;

    private readonly List<Point> _points = [];
    private (Position Position, long? SinceMs)[] _waits = [];
    private (long Last, long Before) _restsMs;
    private long _previousMs;
    private bool _wasStalled;

    // A group that has twice moved on after a rest just commits seldom, as Flink does with its checkpoints.
    private long PatienceMs => Math.Min(PatienceMsMax, 2 * Math.Min(_restsMs.Last, _restsMs.Before));

    /// <summary>Takes the readings of all partitions, always in the same order.</summary>
    public Outlook Add(long nowMs, IReadOnlyList<LagReading> readings)
    {
        var stall = FollowWaits(nowMs, readings);
        var unread = readings.Where(reading => reading.Lag > 0).ToList();
        if (unread.Count == 0 || (_wasStalled && stall is null))
        {
            // What came before says nothing about how the group works off what it has now.
            _points.Clear();
        }

        _wasStalled = stall is not null;
        if (unread.Count == 0)
        {
            return new(Trend.CaughtUp, BehindMs: 0);
        }

        // Records that expire unread lower the lag, but are no progress.
        var now = new Point(
            nowMs,
            readings.Sum(reading => reading.Lag + reading.Expired),
            unread.Min(reading => reading.RetainedMs),
            unread.Max(reading => reading.RetainedBytesShare));
        var window = Keep(now);
        var behindMs = unread.TrueForAll(one => one.AgeMs is not null) ? unread.Max(one => one.AgeMs) : null;
        var hasLost = unread.Exists(reading => reading.Expired > 0);
        if (stall is null && !hasLost && behindMs <= KeepingUpMsMax + PatienceMs)
        {
            return new(Trend.KeepingUp, behindMs);
        }

        var growth = GrowthOf(window);
        var trend = stall is not null ? Trend.Stalled : growth switch
        {
            null => Trend.Unknown,
            < 0 => Trend.CatchingUp,
            > 0 => Trend.FallingBehind,
            _ => Trend.Steady,
        };
        var caughtUpInMs = trend == Trend.CatchingUp ? Forecast(unread.Sum(one => one.Lag), -growth / 1000) : null;
        var overtakenInMs = hasLost ? 0 : OvertakenInMs(trend, window[0], now);
        return new(trend, behindMs)
        {
            Growth = growth ?? 0,
            CaughtUpInMs = caughtUpInMs,
            OvertakenInMs = overtakenInMs > caughtUpInMs ? null : overtakenInMs,
            Stall = stall,
        };
    }

    /// <summary>Lag rises between commits and drops with each. So it has a direction only if the whole last third of
    /// the window lies above or below the first, and the second half does not go the other way.</summary>
    private static double? GrowthOf(Point[] window)
    {
        var spanMs = window[^1].AtMs - window[0].AtMs;
        if (spanMs < WindowMsMin)
        {
            return null;
        }

        var (lags, third) = (Array.ConvertAll(window, point => point.Lag), (window.Length + 2) / 3);
        var (first, middle, last) = (lags[..third], lags[lags.Length / 2], lags[^third..]);
        return (last.Min() > first.Max() && lags[^1] >= middle) || (last.Max() < first.Min() && lags[^1] <= middle)
            ? 1000.0 * (lags[^1] - lags[0]) / spanMs
            : 0;
    }

    private static long? OvertakenInMs(Trend trend, Point first, Point now)
    {
        double? spanMs = trend is Trend.Unknown or Trend.Steady ? null : now.AtMs - first.AtMs;
        long?[] times =
        [
            Forecast(now.RetainedMs, trend == Trend.Stalled ? 1 : (first.RetainedMs - now.RetainedMs) / spanMs),
            Forecast(1 - now.BytesShare, (now.BytesShare - first.BytesShare) / spanMs),
        ];
        return times.Min();
    }

    private static long? Forecast(double? left, double? usedPerMs) =>
        left <= 0 ? 0 : left / usedPerMs is > 0 and < ForecastMsMax and var ms ? (long)Math.Round(ms) : null;

    private Point[] Keep(Point now)
    {
        // One point from before the window stays, for a broker that is seldom asked.
        while (_points.Count > 0 && (now.AtMs - _points[0].AtMs > PointAgeMsMax
            || (_points.Count > 1 && now.AtMs - _points[1].AtMs >= WindowMs)))
        {
            _points.RemoveAt(0);
        }

        Point[] window = [.. _points, now];
        if (_points.Count == 0 || now.AtMs - _points[^1].AtMs >= PointGapMsMin)
        {
            _points.Add(now);
        }

        return window;
    }

    /// <returns>The longest wait, if it is long enough for a stall.</returns>
    private (Position Position, long Ms)? FollowWaits(long nowMs, IReadOnlyList<LagReading> readings)
    {
        if (_waits.Length != readings.Count)
        {
            // After a start, the last commit shows for how long the group has rested at least.
            _waits =
                [.. readings.Select(one => (one.Position, (long?)nowMs - Math.Min(one.CommitAgeMs, one.AgeMs ?? 0)))];
            _points.Clear();
        }

        if (_waits.Where((wait, index) => wait.Position != readings[index].Position)
            .Max(wait => _previousMs - wait.SinceMs) is { } restMs)
        {
            _restsMs = (restMs, _restsMs.Last);
        }

        _previousMs = nowMs;
        (Position Position, long Ms)? longest = null;
        var rank = (IsRead: false, Ms: 0L);
        foreach (var (index, reading) in readings.Index())
        {
            var sinceMs = _waits[index].Position == reading.Position ? _waits[index].SinceMs ?? nowMs : nowMs;
            _waits[index] = (reading.Position, reading.IsWaiting ? sinceMs : null);
            // The offsets of a topic that the group has left must not hide a member that hangs.
            var wait = (IsRead: !reading.IsAbandoned, Ms: nowMs - sinceMs);
            if (reading.IsWaiting && wait.Ms > Math.Max(StalledMsMin, PatienceMs) && wait.CompareTo(rank) > 0)
            {
                (longest, rank) = ((reading.Position, wait.Ms), wait);
            }
        }

        return longest;
    }

    private readonly record struct Point(long AtMs, long Lag, long? RetainedMs, double BytesShare);
}
