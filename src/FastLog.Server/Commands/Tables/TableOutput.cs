using System.Text.Json;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Tables;

/// <summary>Iceberg tables for people.</summary>
internal static class TableOutput
{
    /// <summary>The name, the state and the lag in a few words.</summary>
    public static string Sentence(TableDocument table) =>
        $"{table.Name}: {Word(table.State)}, {(table.Lag is { } lag ? $"{lag} offset(s) behind" : "lag unknown")}";

    public static void WriteList(IEnumerable<TableDocument> tables, TextWriter writer)
    {
        var list = new TextTable().Text("TABLE").Text("TOPIC").Text("STATE").Number("LAG").Number("ROWS")
            .Number("REJECTED").Number("COMMITTED").Number("PROBLEMS");
        foreach (var one in tables)
        {
            var committed = Ago(one.LastCommitMs);
            list.Row(
                one.Name, one.Topic, Word(one.State), one.Lag, one.Rows, one.Rejected, committed, one.Problems.Count);
        }

        list.WriteTo(writer);
    }

    public static void Write(TableDocument table, TextWriter writer)
    {
        Line("table", Sentence(table));
        Line("topic", table.Topic);
        Line("values", Mode(table.Values, table.ValueSchema));
        Line("keys", Mode(table.Keys, table.KeySchema));
        Line("partitions", $"by {Word(table.PartitionBy)}");
        Line("commits", $"every {Age.Show(table.CommitIntervalMs)}");
        Line("committed", Ago(table.LastCommitMs) ?? "not yet");
        Line("rows", $"{table.Rows}");
        Line("rejected", table.Rejected > 0 ? $"{table.Rejected}, with reasons in table {table.RejectedTable}" : "0");
        Line("location", table.Location);
        Line("writers", string.Join(", ", table.Writers));

        // A gap stays in the table after it has ceased to be a warning.
        foreach (var gap in table.Gaps.Select(gap => gap.ToString()).Except(table.Problems))
        {
            Line("gap", gap);
        }

        foreach (var misfit in table.Misfits.Except(table.Problems))
        {
            Line("misfit", misfit);
        }

        WriteWarnings(table.Problems, writer);

        void Line(string name, string? text)
        {
            if (!string.IsNullOrEmpty(text))
            {
                writer.WriteLine($"{name,-10}  {ShownText.Of(text)}");
            }
        }
    }

    public static void WriteWarnings(IEnumerable<string> warnings, TextWriter writer)
    {
        foreach (var warning in warnings)
        {
            writer.WriteLine($"{Colours.Paint("warning:", Colour.Yellow, writer)} {ShownText.Of(warning)}");
        }
    }

    private static string Mode(Enum mode, string? schema) =>
        schema is null ? Word(mode) : $"{Word(mode)}; without an id, {schema}";

    private static string Word(Enum value) => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    // The writer's clock may be ahead of this one.
    private static string? Ago(long? timeMs) => timeMs is { } then
        ? $"{Age.Show(Math.Max(0, TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() - then))} ago"
        : null;
}
