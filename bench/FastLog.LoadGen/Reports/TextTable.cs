namespace FastLog.LoadGen.Reports;

/// <summary>How one column of a table is made from its rows.</summary>
internal sealed record Column<T>(string Head, Func<T, string?> Cell, bool IsNumber = false);

/// <summary>Markdown with even columns, so that a terminal shows the same text as the report.</summary>
internal static class TextTable
{
    private const int WidthMin = 3;

    /// <summary>Leaves out the columns that are empty, and is empty without rows.</summary>
    public static string Of<T>(IEnumerable<T> rows, IEnumerable<Column<T>> columns)
    {
        var shown = (
            from column in columns
            let cells = rows.Select(row => (column.Cell(row) ?? "").Replace('|', '/')).ToList()
            where cells.Exists(cell => cell.Length > 0)
            let width = cells.Append(column.Head).Max(cell => Math.Max(WidthMin, cell.Length))
            select cells.Prepend((column.IsNumber ? ":" : "").PadLeft(width, '-')).Prepend(column.Head)
                .Select(cell => column.IsNumber ? cell.PadLeft(width) : cell.PadRight(width)).ToList()).ToList();
        return shown.Count == 0 ? "" : string.Join(
            '\n', shown[0].Select((_, line) => $"| {string.Join(" | ", shown.Select(cells => cells[line]))} |"));
    }
}
