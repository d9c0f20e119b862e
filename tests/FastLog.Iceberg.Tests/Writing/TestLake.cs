using System.Diagnostics.Metrics;
using System.Text.Json;
using System.Text.RegularExpressions;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Snapshots;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Tests.Columns;
using FastLog.Iceberg.Tests.Fakes;
using FastLog.Iceberg.Writing;
using FastLog.Records;
using FastLog.Schemas;
using FastLog.Schemas.Rest;

namespace FastLog.Iceberg.Tests.Writing;

internal sealed record TestRecord(long Offset, byte[]? Value, long TimestampMs = 0)
{
    public byte[]? Key { get; init; }

    public RecordView View => new()
    {
        Offset = Offset,
        TimestampMs = TimestampMs,
        Key = Key,
        KeyIsNull = Key is null,
        Value = Value,
        ValueIsNull = Value is null,
    };
}

/// <summary>The table "orders" in memory, with a small registry.</summary>
internal sealed class TestLake : IDisposable
{
    public const string Name = "orders";
    public const string RejectedName = "orders_rejected";

    public static readonly TableProgress Source = new("cluster", Name, "first");

    public static readonly TableDefinition Table = new(Name, Name);

    /// <summary>Values with the field a; with b as well; and with a date that no table takes.</summary>
    public static readonly byte[] Narrow = WireFormat.Frame(1, [2]), Wide = WireFormat.Frame(2, [2, 4]),
        Unfit = WireFormat.Frame(3, [0xFE, 0xFF, 0xFF, 0xFF, 0x0F]);

    private readonly TimeProvider _time;

    public TestLake(TimeProvider time)
    {
        (_time, Catalog) = (time, new MemoryCatalog(Files, time));
        Registry = new(new() { Urls = [new("http://registry.invalid")], Handler = new FakeRegistry(this) });
    }

    public SchemaRegistryClient Registry { get; }

    /// <summary>Their ids count from 1, and the last is the latest of every subject.</summary>
    public List<SchemaSource> Schemas { get; } =
    [
        Avro("Order", "{'name':'a','type':'int'}"),
        Avro("Order", "{'name':'a','type':'int'},{'name':'b','type':'int'}"),
        Avro("Order", "{'name':'a','type':{'type':'int','logicalType':'date'}}"),
    ];

    public MemoryFiles Files { get; } = new();

    public MemoryCatalog Catalog { get; }

    public Meter Meter { get; } = new("test");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static SchemaSource Avro(string name, string fields) =>
        new(SchemaType.Avro, $"{{'type':'record','name':'{name}','fields':[{fields}]}}".Replace('\'', '"'));

    /// <summary>Appends the records to a partition as one fetch, whatever their own offsets, and commits.</summary>
    public static async Task FeedAsync(TableAppender appender, IEnumerable<TestRecord> records, int partition = 0)
    {
        var (all, first) = (records.ToList(), appender.Advance.PositionOf(partition).Offset);
        appender.BeginFetch();
        while (appender.Advance.PositionOf(partition).Offset is var offset && offset < first + all.Count)
        {
            var index = (int)(offset - first);
            if (!appender.TryAppend(partition, 0, all[index].View with { Offset = offset }))
            {
                _ = all.Skip(index).All(later => appender.LookAhead(later.View));
                await appender.PrepareAsync(Token);
            }
        }

        await appender.CommitAsync(Token);
    }

    /// <summary>Appends the record, unless the partition's position moves first.</summary>
    public static async Task AppendAsync(TableAppender appender, int partition, TestRecord record)
    {
        var position = appender.Advance.PositionOf(partition);
        while (appender.Advance.PositionOf(partition) == position && !appender.TryAppend(partition, 0, record.View))
        {
            await appender.PrepareAsync(Token);
        }
    }

    public Task<TableAppender> OpenAsync(
        ValueMode values = ValueMode.Bytes,
        TableProgress? source = null,
        long memoryBytes = 1 << 24,
        ICatalog? catalog = null) => OpenAsync(Table with { Values = values }, new(memoryBytes), source, catalog);

    public async Task<TableAppender> OpenAsync(
        TableDefinition table, WorkerMemory? memory = null, TableProgress? source = null, ICatalog? catalog = null)
    {
        var context = new TableContext(
            table,
            new Lake(catalog ?? Catalog, Files),
            Registry,
            memory ?? new WorkerMemory(1 << 24),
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

    /// <summary>Each row without nulls and without the columns that all tables have, and with ' for ".</summary>
    public async Task<List<string>> ShowAsync(string name = Name)
    {
        string[] common = ["partition", "offset", "timestamp", "headers", "topic_id", "tombstone"];
        return (await RowsAsync(name)).ConvertAll(row =>
        {
            var own = row.ExceptBy(common.Select(end => $"kafka_{end}"), column => column.Key).ToDictionary();
            return Regex.Replace(ParquetRows.Show(own), @"\w+: null(, )?", "").Replace(", }", "}").Replace('"', '\'');
        });
    }

    public async Task<List<(int Partition, long Offset)>> PlacesAsync(string name = Name) =>
        (await RowsAsync(name)).ConvertAll(PlaceOf);

    public void Dispose()
    {
        Registry.Dispose();
        Meter.Dispose();
    }

    private static int TimePartitionOf(Dictionary<string, object?> row, TableMetadata table) =>
        table.Partitioning.PartitionOf((long)row["kafka_timestamp"]!);

    private static (int Partition, long Offset) PlaceOf(Dictionary<string, object?> row) =>
        ((int)row["kafka_partition"]!, (long)row["kafka_offset"]!);

    private sealed class FakeRegistry(TestLake lake) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var id = int.TryParse(request.RequestUri!.Segments[^1], out var asked) && asked > 0
                ? asked
                : lake.Schemas.Count;
            var (type, schema, _) = lake.Schemas[id - 1];
            var body = new { schema, schemaType = type.Name(), id, version = id, subject = "any" };
            return Task.FromResult(
                new HttpResponseMessage { Content = new StringContent(JsonSerializer.Serialize(body)) });
        }
    }
}
