using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace FastLog.WebConsole.Browsing;

/// <summary>A form in which records are downloaded.</summary>
/// <param name="ContentType">Never one that a browser would run.</param>
/// <param name="Head">What stands before the records.</param>
/// <param name="Line">Writes a record.</param>
/// <param name="Note">Writes why the file lacks records.</param>
internal sealed record RecordExport(
    string ContentType, string Head, Func<ShownRecord, string> Line, Func<string, string> Note)
{
    public const string JsonLines = "application/x-ndjson";

    // Where lists are written with semicolons, a spreadsheet begins a cell after each, and a row after each line.
    private static readonly Regex Formula = new("(^|[;\r\n])([\\s\"]*[-=+@])", RegexOptions.NonBacktracking);

    public static RecordExport Of(string format) => format switch
    {
        "jsonl" => new(JsonLines, "", Json, note => Json(new ExportNote(note))),
        "csv" => new(
            "text/csv; charset=utf-8",
            // Without the byte-order mark, Excel reads the file in the system's code page.
            "\uFEFFpartition,offset,timestampMs,key,value,headers\r\n",
            CsvOf,
            note => $"{Cell($"Incomplete: {note}")},,,,,\r\n"),
        _ => throw new FormatException("'format' must be jsonl or csv."),
    };

    private static string Json<T>(T line) =>
        JsonSerializer.Serialize(line, RecordJson.Default.Options.GetTypeInfo<T>()) + "\n";

    private static string CsvOf(ShownRecord record)
    {
        var headers = string.Join('\n', record.Headers.Select(one => $"{TextOf(one.Key)}={TextOf(one.Value)}"));
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{record.Partition},{record.Offset},{record.TimestampMs},"
            + $"{Cell(TextOf(record.Key))},{Cell(TextOf(record.Value))},{Cell(headers)}\r\n");
    }

    private static string? TextOf(ShownBytes? bytes) =>
        bytes is null ? null : bytes.Decoded?.Json ?? bytes.Text ?? $"0x{bytes.Hex}";

    // A spreadsheet would run a cell that begins like a formula; an apostrophe makes it text.
    private static string Cell(string? text) =>
        text is null ? "" : $"\"{Formula.Replace(text, "$1'$2").Replace("\"", "\"\"")}\"";
}
