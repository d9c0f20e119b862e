using FastLog.Iceberg.Format;
using FastLog.Iceberg.Values;

namespace FastLog.Iceberg.Inference;

/// <summary>How many more columns plain JSON may get. The last ones are reserved for fields near the top.</summary>
/// <param name="ColumnsCount">Those of the table, nested ones included.</param>
/// <param name="HistoryCount">Those of all its schemas together.</param>
internal readonly record struct ColumnRoom(int ColumnsCount, int HistoryCount)
{
    /// <summary>Limits the <see cref="JsonColumn.Width"/> of a nested object.</summary>
    public const int NestedWidthMax = 300;

    /// <summary>A table's metadata keeps every schema that it ever had, and each commit stores it again.</summary>
    public const int HistoryColumnsMax = 30_000;

    /// <summary>Limits <see cref="JsonColumn.IdsWidth"/>, since no map can take the names at the top.</summary>
    public const int IdsWidthMax = 200;

    private const int ColumnsPerFieldMax = 5;

    // Without its second column, a field that has a first one gives wrong answers, however deep it is.
    private const int SecondsPercentMin = 90;

    /// <summary>The share of both limits that the fields of each depth may fill. Deeper ones have the last.</summary>
    private static readonly int[] PercentByDepth = [100, 80, 70, 60];

    public static ColumnRoom In(TableMetadata table) =>
        new(table.Schema.AllFields.Count(), table.Schemas.Sum(schema => schema.AllFields.Count()));

    /// <summary>Whether a field of a struct may get a column, beside the first that it may already have.</summary>
    public bool Allows(JsonColumn parent, JsonColumn? first, ReadOnlySpan<byte> name)
    {
        var percent = PercentByDepth[Math.Min(parent.Depth, PercentByDepth.Length - 1)];
        percent = first is null ? percent : Math.Max(percent, SecondsPercentMin);
        return ColumnsCount < Planner.ColumnsMax / 100 * percent && HistoryCount < HistoryColumnsMax / 100 * percent
            && (first is null
                ? parent is { Map: null, IsFull: false } && (parent.IdsWidth < IdsWidthMax || !DataNames.IsId(name))
                : 1 + first.Seconds.Count < ColumnsPerFieldMax);
    }

    public ColumnRoom After(IcebergType added) =>
        this with { ColumnsCount = ColumnsCount + 1 + added.Descendants.Count() };
}
