namespace FastLog.Broker.Lag;

/// <summary>
/// A partition's lag at moments that can be compared, such as just after each commit, and the direction that they
/// show. It covers two minutes, or four moments if that is longer. While that shows no direction, it also keeps an
/// older moment, the anchor, against which slow growth adds up. Immutable.
/// </summary>
internal readonly struct LagWindow
{
    private const long SpanMs = 120_000;
    private const long SpanMsMin = 10_000;
    private const long GapMsMin = 10_000;
    private const int PointsKeptMin = 4;
    private const long SpansBetweenAnchors = 15;

    // How far a reader is ahead of its commit varies, and more so the longer its pauses are. A change below the writes
    // of this time, or of this part of its usual pause, is no direction.
    private const long NoiseMsMin = 2_000;
    private const long NoisePartsOfPause = 6;

    private readonly Point[] _points;

    // The anchor and, once it is old, its successor. Each had the highest lag of the window in its time.
    private readonly Point[] _anchors;

    private LagWindow(Point[] points, Point[] anchors, double? growth) =>
        (_points, _anchors, Growth) = (points, anchors, growth);

    public static LagWindow Empty { get; } = new([], [], null);

    public Point First => _points[0];

    public Point Last => _points[^1];

    /// <summary>The moment from which <see cref="Growth"/> is measured.</summary>
    public Point Base => _anchors is [var anchor, ..] ? anchor : First;

    /// <summary>The same without all but its last moment.</summary>
    public LagWindow Newest => new(_points is [.., var last] ? [last] : [], [], null);

    /// <summary>By how many records a second the lag grows: 0 without a clear direction, and null if it is too early
    /// to say.</summary>
    public double? Growth { get; }

    /// <summary>Whether there is more than one step, which a single burst could explain.</summary>
    public bool HasSeveralSteps => _points.Length > 2;

    /// <summary>Adds a moment of a reader that usually pauses so long between commits.</summary>
    public LagWindow With(Point point, long pauseMs)
    {
        Point[] points = [.. KeptFor(point), point];
        var (first, spanMs) = (points[0], point.AtMs - points[0].AtMs);
        if (spanMs < SpanMsMin)
        {
            return new(points, [], null);
        }

        var noiseMs = Math.Max(NoiseMsMin, pauseMs / NoisePartsOfPause);
        var noise = 1 + (noiseMs * (double)(point.End - first.End) / spanMs);
        if (HasDirection(points) && Math.Abs(point.Lag - first.Lag) > noise)
        {
            return new(points, [], GrowthBetween(first, point));
        }

        var anchors = spanMs < SpanMs ? _anchors : AnchorsFor(points, spanMs);
        var creeps = anchors.Length > 0 && points.Min(one => one.Lag) - anchors[0].Lag > noise;
        return new(points, anchors, creeps ? GrowthBetween(anchors[0], point) : 0);
    }

    private static double GrowthBetween(Point from, Point to) => 1000.0 * (to.Lag - from.Lag) / (to.AtMs - from.AtMs);

    /// <summary>Records come in bursts, so the whole last third must lie above or below the first, and the second half
    /// must not go the other way.</summary>
    private static bool HasDirection(Point[] points)
    {
        var (lags, third) = (Array.ConvertAll(points, point => point.Lag), (points.Length + 2) / 3);
        var (first, middle, last) = (lags[..third], lags[lags.Length / 2], lags[^third..]);
        return (last.Min() > first.Max() && lags[^1] >= middle) || (last.Max() < first.Min() && lags[^1] <= middle);
    }

    private ReadOnlySpan<Point> KeptFor(Point point)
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

        return kept;
    }

    private Point[] AnchorsFor(Point[] points, long spanMs) => _anchors switch
    {
        [] => [points.MaxBy(one => one.Lag)],
        [.., var newest] when points[^1].AtMs - newest.AtMs >= SpansBetweenAnchors * spanMs =>
            [newest, points.MaxBy(one => one.Lag)],
        _ => _anchors,
    };

    /// <summary>One moment.</summary>
    /// <param name="AtMs">When it was.</param>
    /// <param name="Lag">The unread offsets, with those that expired: losing records is no progress.</param>
    /// <param name="End">The end of the log.</param>
    /// <param name="RetainedMs">The time until the first unread record is older than retention.ms.</param>
    public readonly record struct Point(long AtMs, long Lag, long End, long? RetainedMs);
}
