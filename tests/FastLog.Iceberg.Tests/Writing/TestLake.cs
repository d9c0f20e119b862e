using System.Diagnostics.Metrics;
using System.Text.Json;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Snapshots;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Tests.Columns;
using FastLog.Iceberg.Tests.Fakes;
using FastLog.Iceberg.Values;
using FastLog.Iceberg.Writing;
using FastLog.Records;
using FastLog.Schemas;
using FastLog.Schemas.Rest;

namespace FastLog.Iceberg.Tests.Writing;

internal sealed record TestRecord(long Offset, byte[]? Value, long TimestampMs = 0)
{
    public RecordView View =>
        new() { Offset = Offset, TimestampMs = TimestampMs, Value = Value, ValueIsNull = Value is null };
}

/// <summary>The table "orders" in memory, with a registry of three schemas.</summary>
internal sealed class TestLake : IDisposable
{
    public const string Name = "orders";
    public const string RejectedName = "orders_rejected";

    public static readonly TableProgress Source = new("cluster", Name, "first");

    /// <summary>Values with the field a; with b as well; and with an a of a type that does not fit.</summary>
    public static readonly byte[] Narrow = WireFormat.Frame(1, [2]), Wide = WireFormat.Frame(2, [2, 4]),
        Unfit = WireFormat.Frame(3, [1]);

    private readonly TimeProvider _time;
    private readonly SchemaRegistryClient _registry =
        new(new() { Urls = [new("http://registry.invalid")], Handler = new ThreeSchemas() });

    public TestLake(TimeProvider time) => (_time, Catalog) = (time, new MemoryCatalog(Files, time));

    public MemoryFiles Files { get; } = new();

    public MemoryCatalog Catalog { get; }

    public Meter Meter { get; } = new("test");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Appends the record, unless the partition's position moves first.</summary>
    public static async Task AppendAsync(TableAppender appender, int partition, TestRecord record)
    {
        var position = appender.Advance.PositionOf(partition);
        while (appender.Advance.PositionOf(partition) == position && !appender.TryAppend(partition, 0, record.View))
        {
            await appender.PrepareAsync(Token);
        }
    }

    public async Task<TableAppender> OpenAsync(
        ValueMode values = ValueMode.Bytes,
        TableProgress? source = null,
        long memoryBytes = 1 << 24,
        ICatalog? catalog = null)
    {
        var context = new TableContext(
            new TableDefinition(Name, Name) { Values = values },
            new Lake(catalog ?? Catalog, Files),
            values == ValueMode.Schema ? new ValueSchemas(_registry, Name, _time) : null,
            new MemoryShare(memoryBytes),
            new TableMetrics(Meter, () => []),
            _time);
        return new TableAppender(context, await TablePair.OpenAsync(context, source ?? Source, Token));
    }

    public async Task<List<Dictionary<string, object?>>> RowsAsync(string name = Name)
    {
        var table = (await Catalog.LoadAsync(name, Token))!;
        List<Dictionary<string, object?>> all = [];
        foreach (var file in await new SnapshotReader(Files).ReadDataFilesAsync(table, Token))
        {
            var rows = ParquetRows.Read(Files.Contents[file.Path], table.Schema);
            Assert.All(rows, row => Assert.Equal(file.Partition, TimePartitionOf(row, table)));
            all.AddRange(rows);
        }

        return [.. all.OrderBy(PlaceOf)];
    }

    public async Task<List<(int Partition, long Offset)>> PlacesAsync(string name = Name) =>
        (await RowsAsync(name)).ConvertAll(PlaceOf);

    public void Dispose()
    {
        _registry.Dispose();
        Meter.Dispose();
    }

    private static int TimePartitionOf(Dictionary<string, object?> row, TableMetadata table) =>
        table.Partitioning.PartitionOf((long)row["kafka_timestamp"]!);

    private static (int Partition, long Offset) PlaceOf(Dictionary<string, object?> row) =>
        ((int)row["kafka_partition"]!, (long)row["kafka_offset"]!);

    private sealed class ThreeSchemas : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var fields = request.RequestUri!.Segments[^1] switch
            {
                "1" => """{"name":"a","type":"int"}""",
                "2" => """{"name":"a","type":"int"},{"name":"b","type":"int"}""",
                _ => """{"name":"a","type":"boolean"}""",
            };
            var schema = $$"""{"type":"record","name":"Order","fields":[{{fields}}]}""";
            return Task.FromResult(
                new HttpResponseMessage { Content = new StringContent(JsonSerializer.Serialize(new { schema })) });
        }
    }
}
