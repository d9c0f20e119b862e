using System.Text;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Status;
using FastLog.Iceberg.Tests.Writing;
using FastLog.Iceberg.Writing;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.Inference;

/// <summary>A table of plain JSON, whose values are written with ' for ".</summary>
internal sealed class JsonTable : IDisposable
{
    public TestLake Lake { get; } = new(new ManualClock());

    /// <summary>The table after the last write.</summary>
    public TableMetadata Main { get; private set; } = null!;

    public IEnumerable<string> MisfitTexts => Misfits.Of(Main).Select(misfit => misfit.ToString());

    public static TestRecord RecordOf(string json) => new(0, Encoding.UTF8.GetBytes(json.Replace('\'', '"')));

    public static string[] Many(int count, Func<int, string> textOf) => [.. Enumerable.Range(0, count).Select(textOf)];

    public static string ObjectOf(int count, Func<int, string> propertyOf) =>
        $"{{{string.Join(',', Many(count, propertyOf))}}}";

    /// <summary>Has a new writer store the values as one fetch.</summary>
    public async Task<TableAppender> WriteAsync(params string[] values)
    {
        var appender = await Lake.OpenAsync(ValueMode.Json);
        await TestLake.FeedAsync(appender, values.Select(RecordOf));
        Main = appender.Tables.Main;
        return appender;
    }

    /// <summary>The names and types of the inferred columns, without the maps that every struct has.</summary>
    public string Columns() => string.Join(
        ", ",
        Main.Schema.Fields.SkipWhile(column => column.Name != "_other").Skip(1)
            .Select(column => $"{column.Name}: {column.Type}".Replace("_other: map<string, string>, ", "")));

    public void Dispose() => Lake.Dispose();
}
