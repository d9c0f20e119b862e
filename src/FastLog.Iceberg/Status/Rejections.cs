using FastLog.Iceberg.Writing;

namespace FastLog.Iceberg.Status;

/// <summary>
/// Whether a table rejects most records. Only the last ones count, so that a long history hides no broken producer,
/// and the warning ends once that is corrected.
/// </summary>
internal static class Rejections
{
    private const long WindowRecords = 1_000;
    private const int Digits = 6;

    public static double ShareAfter(TableProgress table, long rows, long rejected)
    {
        var earlier = Math.Clamp(WindowRecords - rows - rejected, 0, table.Rows + table.Rejected);
        return Math.Round(((ShareOf(table) * earlier) + rejected) / Math.Max(1, earlier + rows + rejected), Digits);
    }

    public static string? WarningOf(TableProgress? table, string rejectedName) =>
        table is not null && ShareOf(table) > 0.5
            ? $"most of the last records were rejected: see the column reason of table {rejectedName}"
            : null;

    private static double ShareOf(TableProgress table) =>
        table.RejectedShare ?? ((double)table.Rejected / Math.Max(1, table.Rows + table.Rejected));
}
