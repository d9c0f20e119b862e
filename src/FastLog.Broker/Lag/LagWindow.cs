namespace FastLog.Broker.Lag;

/// <summary>
/// A partition's lag at moments that can be compared, such as just after each commit, and the direction that they
/// show. It covers two minutes, or four moments if that is longer. While that shows no direction, it also keeps an
/// older moment, the anchor, against which slow growth adds up. A mutable struct: do not copy it.
/// </summary>
internal struct LagWindow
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

    private ShortList<Point> _points;

    // The anchor and, once it is old, its successor. Each had the highest lag of the window in its time.
    private ShortList<Point> _anchors;

    public readonly Point First => _points.Items[0];

    public readonly Point Last => _points.Items[^1];

    /// <summary>The moment from which <see cref="Growth"/> is measured.</summary>
    public readonly Point Base => _anchors.Items is [var anchor, ..] ? anchor : First;

    /// <summary>By how many records a second the lag grows: 0 without a clear direction, and null if it is too early
    /// to say.</summary>
    public double? Growth { get; private set; }

    /// <summary>Whether there is more than one step, which a single burst could explain.</summary>
    public readonly bool HasSeveralSteps => _points.Items.Length > 2;

    public void Clear()
    {
        _points.Clear();
        Conclude(growth: null);
    }

    /// <summary>Forgets all but its last moment.</summary>
    public void KeepNewest()
    {
        if (_points.Items is [.., var last])
        {
            Clear();
            _points.Add(last);
        }
    }

    /// <summary>Adds a moment of a reader that usually pauses so long between commits.</summary>
    public void Add(Point point, long pauseMs)
    {
        MakeRoomFor(point);
        _points.Add(point);
        var (first, spanMs) = (First, point.AtMs - First.AtMs);
        if (spanMs < SpanMsMin)
        {
            Conclude(growth: null);
            return;
        }

        var noiseMs = Math.Max(NoiseMsMin, pauseMs / NoisePartsOfPause);
        var noise = 1 + (noiseMs * (double)(point.End - first.End) / spanMs);
        if (HasDirection(_points.Items) && Math.Abs(point.Lag - first.Lag) > noise)
        {
            Conclude(GrowthBetween(first, point));
            return;
        }

        if (spanMs >= SpanMs)
        {
            RenewAnchors(spanMs);
        }

        var creeps = !_anchors.Items.IsEmpty && ExtremesOf(_points.Items).Lowest.Lag - Base.Lag > noise;
        Growth = creeps ? GrowthBetween(Base, point) : 0;
    }

    private static double GrowthBetween(Point from, Point to) => 1000.0 * (to.Lag - from.Lag) / (to.AtMs - from.AtMs);

    /// <summary>Records come in bursts, so the whole last third must lie above or below the first, and the second half
    /// must not go the other way.</summary>
    private static bool HasDirection(ReadOnlySpan<Point> points)
    {
        var third = (points.Length + 2) / 3;
        var (first, last) = (ExtremesOf(points[..third]), ExtremesOf(points[^third..]));
        var (middle, newest) = (points[points.Length / 2].Lag, points[^1].Lag);
        return (last.Lowest.Lag > first.Highest.Lag && newest >= middle)
            || (last.Highest.Lag < first.Lowest.Lag && newest <= middle);
    }

    private static (Point Lowest, Point Highest) ExtremesOf(ReadOnlySpan<Point> points)
    {
        var (lowest, highest) = (points[0], points[0]);
        foreach (var point in points)
        {
            lowest = point.Lag < lowest.Lag ? point : lowest;
            highest = point.Lag > highest.Lag ? point : highest;
        }

        return (lowest, highest);
    }

    /// <summary>Notes what the moments show without an anchor.</summary>
    private void Conclude(double? growth)
    {
        _anchors.Clear();
        Growth = growth;
    }

    private void MakeRoomFor(Point point)
    {
        if (_points.Items is [.., var before, var last] && last.AtMs - before.AtMs < GapMsMin)
        {
            _points.RemoveLast();
        }

        while (_points.Items.Length >= PointsKeptMin && point.AtMs - _points.Items[1].AtMs >= SpanMs)
        {
            _points.RemoveFirst(1);
        }
    }

    private void RenewAnchors(long spanMs)
    {
        if (_anchors.Items is not [.., var newest] || Last.AtMs - newest.AtMs >= SpansBetweenAnchors * spanMs)
        {
            _anchors.RemoveFirst(Math.Max(0, _anchors.Items.Length - 1));
            _anchors.Add(ExtremesOf(_points.Items).Highest);
        }
    }

    /// <summary>One moment.</summary>
    /// <param name="AtMs">When it was.</param>
    /// <param name="Lag">The unread offsets, with those that expired: losing records is no progress.</param>
    /// <param name="End">The end of the log.</param>
    /// <param name="RetainedMs">The time until the first unread record is older than retention.ms.</param>
    public readonly record struct Point(long AtMs, long Lag, long End, long? RetainedMs);
}
