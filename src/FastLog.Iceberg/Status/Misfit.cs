namespace FastLog.Iceberg.Status;

public enum MisfitCause
{
    /// <summary>A field's first column cannot hold the value.</summary>
    Type,

    /// <summary>A limit, or the catalog, allows no more columns.</summary>
    NoRoom,

    /// <summary>No column could take a field's name or value.</summary>
    Unsuited,

    /// <summary>The whole value cannot be split into fields.</summary>
    NoObject,
}

/// <summary>Values of plain JSON that a query does not find where it would look first.</summary>
/// <param name="Cause">Only misfits of a type are counted for each field. The others count rows.</param>
/// <param name="Column">The path of the field's first column, or else of the column that keeps the values.</param>
public sealed record Misfit(MisfitCause Cause, string Column)
{
    private const int FrequentCountMin = 10;

    // A field that producers have dropped would otherwise be warned of for ever.
    private const long WarnedMs = 7 * TimeSpan.MillisecondsPerDay;

    public long Count { get; init; }

    /// <summary>The last values of the field, or the last rows.</summary>
    public long RecentValues { get; init; }

    /// <summary>About how many of those missed.</summary>
    public double RecentMisses { get; init; }

    public long LastMs { get; init; }

    /// <summary>The field's second columns, or else one of the maps that keep the fields.</summary>
    public string Detail { get; init; } = "";

    public static Misfit Counted(MisfitCause cause, string column, long values, long misses) =>
        new(cause, column) { Count = misses, RecentValues = values, RecentMisses = misses };

    /// <summary>Whether a tenth of the last values missed a column that they could have had.</summary>
    public bool IsFrequentAt(long nowMs) => Cause is MisfitCause.Type or MisfitCause.NoRoom
        && RecentMisses >= Math.Max(FrequentCountMin, RecentValues / 10.0) && nowMs - LastMs < WarnedMs;

    public override string ToString() => Cause switch
    {
        MisfitCause.Type => $"{Count} value(s) did not fit the column {Column}: "
            + (Detail == "" ? "query their" : $"query {Detail} too, or their") + " JSON text in _other",
        MisfitCause.NoRoom => $"{Count} row(s) have fields for which no more columns were allowed: "
            + $"query their JSON text, as in {Detail}",
        MisfitCause.Unsuited => $"{Count} row(s) have names that are data, or values that no column can hold: "
            + $"query their JSON text, as in {Detail}",
        _ => $"{Count} row(s) have no object with distinct names: query their JSON text in {Column}",
    };
}
