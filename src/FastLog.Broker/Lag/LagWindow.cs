namespace FastLog.Broker.Lag;

/// <summary>
/// A partition's lag at moments that can be compared, such as just after each commit, and the direction that they
/// show. It covers two minutes, or four moments if that is longer. Immutable.
/// </summary>
internal readonly struct LagWindow
{
    private const long SpanMs = 120_000;
    private const long SpanMsMin = 10_000;
    private const long GapMsMin = 10_000;
    private const int PointsKeptMin = 4;

    // How far a reader is ahead of its commit varies, so a change below the writes of this time is no direction.
    private const long NoiseMs = 2_000;

    private readonly Point[] _points;

    private LagWindow(Point[] points) => _points = points;

    public static LagWindow Empty { get; } = new([]);

    public Point First => _points[0];

    public Point Last => _points[^1];

    /// <summary>The same without all but its last moment.</summary>
    public LagWindow Newest => new(_points is [.., var last] ? [last] : []);

    /// <summary>By how many records a second the lag grows: 0 without a clear direction, and null if it is too early
    /// to say. Records come in bursts, so the whole last third must lie above or below the first, and the second half
    /// must not go the other way.</summary>
    public double? Growth
    {
        get
        {
            if (_points.Length == 0 || Last.AtMs - First.AtMs is not (>= SpanMsMin and var spanMs))
            {
                return null;
            }

            var (lags, third) = (Array.ConvertAll(_points, point => point.Lag), (_points.Length + 2) / 3);
            var (first, middle, last) = (lags[..third], lags[lags.Length / 2], lags[^third..]);
            var (change, noise) = (Last.Lag - First.Lag, 1 + (NoiseMs * (double)(Last.End - First.End) / spanMs));
            var grows = last.Min() > first.Max() && Last.Lag >= middle;
            var shrinks = last.Max() < first.Min() && Last.Lag <= middle;
            return (grows || shrinks) && Math.Abs(change) > noise ? 1000.0 * change / spanMs : 0;
        }
    }

    /// <summary>Whether there is more than one step, which a single burst could explain.</summary>
    public bool HasSeveralSteps => _points.Length > 2;

    public LagWindow With(Point point)
    {
        var kept = _points.AsSpan();
        if (kept is [.., var before, var last] && last.AtMs - before.AtMs < GapMsMin)
        {
            kept = kept[..^1];
        }

        while (kept.Length >= PointsKeptMin && point.AtMs - kept[1].AtMs >= SpanMs)
        {
            kept = kept[1..];
        }

        return new([.. kept, point]);
    }

    /// <summary>One moment.</summary>
    /// <param name="AtMs">When it was.</param>
    /// <param name="Lag">The unread offsets, with those that expired: losing records is no progress.</param>
    /// <param name="End">The end of the log.</param>
    /// <param name="RetainedMs">The time until the first unread record is older than retention.ms.</param>
    public readonly record struct Point(long AtMs, long Lag, long End, long? RetainedMs);
}
