using FastLog.Iceberg.Status;

namespace FastLog.Iceberg.Inference;

/// <summary>What a decoder has written outside first columns since the last commit.</summary>
internal sealed class MisfitTally(JsonColumn root)
{
    private const int PathCharsMax = 200;

    private readonly Unplaced _withoutRoom = new(), _unsuited = new();
    private long _rowsCount, _wholeCount;

    public void CountRow(bool isSplit) => (_rowsCount, _wholeCount) = (_rowsCount + 1, _wholeCount + (isSplit ? 0 : 1));

    /// <summary>Notes a field without a column. It is suited for one if only a limit is in its way.</summary>
    public void CountWithoutColumn(JsonColumn parent, bool isSuited)
    {
        var rows = isSuited ? _withoutRoom : _unsuited;
        (rows.Count, rows.Last) = (rows.Count + (rows.Last == _rowsCount ? 0 : 1), _rowsCount);
        if (rows.Parent is null || parent.Depth < rows.Parent.Depth)
        {
            // Its name may be data, which must not reach those who may see a table's status but not its records.
            rows.Parent = parent;
        }
    }

    /// <summary>Also has what did not miss, by which an earlier misfit ceases to be frequent.</summary>
    /// <param name="prefix">What the paths of the columns begin with.</param>
    public IEnumerable<Misfit> Read(string prefix)
    {
        var columns = Walk(root, prefix).ToList();
        return columns.Where(one => one.Column.ValuesCount > 0).Select(one => OfField(one.Column, one.Prefix))
            .Append(Misfit.Counted(MisfitCause.NoObject, prefix + JsonColumn.Whole.Name, _rowsCount, _wholeCount))
            .Append(OfRows(MisfitCause.NoRoom, _withoutRoom))
            .Append(OfRows(MisfitCause.Unsuited, _unsuited));

        Misfit OfRows(MisfitCause cause, Unplaced rows)
        {
            var around = columns.Where(one => one.Column == rows.Parent)
                .Select(one => $"{one.Prefix}{one.Column.Column.Name}.").FirstOrDefault(prefix);
            return Misfit.Counted(cause, prefix + JsonColumn.Other.Name, _rowsCount, rows.Count) with
            {
                Detail = Shorten(around + JsonColumn.Other.Name),
            };
        }
    }

    public void Clear()
    {
        (_rowsCount, _wholeCount) = (0, 0);
        (_withoutRoom.Count, _withoutRoom.Last, _unsuited.Count, _unsuited.Last) = (0, 0, 0, 0);
        foreach (var (column, _) in Walk(root, ""))
        {
            (column.ValuesCount, column.MissesCount) = (0, 0);
        }
    }

    private static Misfit OfField(JsonColumn first, string prefix) =>
        Misfit.Counted(MisfitCause.Type, Shorten(prefix + first.Column.Name), first.ValuesCount, first.MissesCount) with
        {
            Detail = Shorten(string.Join(" or ", first.Seconds.Select(second => second.Column.Name))),
        };

    private static string Shorten(string path) => path.Length > PathCharsMax ? $"...{path[^PathCharsMax..]}" : path;

    private static IEnumerable<(JsonColumn Column, string Prefix)> Walk(JsonColumn parent, string prefix) =>
        parent.Children.SelectMany(first => first.WithSeconds())
            .SelectMany(column => Walk(column, $"{prefix}{column.Column.Name}.").Prepend((column, prefix)));

    /// <summary>The rows that have a field without a column, and the topmost struct with such a field.</summary>
    private sealed class Unplaced
    {
        public long Count { get; set; }

        public long Last { get; set; }

        public JsonColumn? Parent { get; set; }
    }
}
