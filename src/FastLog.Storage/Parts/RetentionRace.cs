namespace FastLog.Storage.Parts;

/// <summary>Tells when retention will overtake one consumer of one log. A state machine that takes one look a second.
/// </summary>
internal readonly record struct RetentionRace
{
    /// <summary>The consumer's rate is taken over at least so long, and usually over less than twice as long.
    /// </summary>
    private const double SpanSeconds = 10;

    /// <summary>At the consumer's present rate; infinite if it keeps its lead, or while its rate is unknown.</summary>
    public double SecondsLeft => Older is { } older && Last is { } last && last.UsedShare > older.UsedShare
        ? Math.Max(0, 1 - last.UsedShare) * (last.Seconds - older.Seconds) / (last.UsedShare - older.UsedShare)
        : double.PositiveInfinity;

    private Look? Older { get; init; }

    private Look? Newer { get; init; }

    private Look? Last { get; init; }

    public RetentionRace After(in Look look)
    {
        // A reader that is further back is another consumer.
        if (Last is not { } last || Newer is not { } newer || look.Offset < last.Offset || look.Seconds < last.Seconds)
        {
            return new RetentionRace { Newer = look, Last = look };
        }

        // A consumer of many partitions reads them in turns. Between two turns it would seem to lose ground, and so
        // would one that has left.
        if (look.Offset == last.Offset)
        {
            return this;
        }

        return look.Seconds - newer.Seconds >= SpanSeconds
            ? new RetentionRace { Older = newer, Newer = look, Last = look }
            : this with { Last = look };
    }

    /// <param name="Seconds">The time.</param>
    /// <param name="Offset">Where the consumer is.</param>
    /// <param name="UsedShare">How much of the retention its lag takes. From 1 on, it may lose records.</param>
    public readonly record struct Look(double Seconds, long Offset, double UsedShare);
}
