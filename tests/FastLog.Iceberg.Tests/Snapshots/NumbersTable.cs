using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Snapshots;
using FastLog.Iceberg.Tests.Columns;
using FastLog.Iceberg.Tests.Fakes;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.Snapshots;

/// <summary>A table in memory whose rows are numbered from 0, one in each file that is written.</summary>
internal sealed class NumbersTable
{
    public const string Name = "numbers";

    private NumbersTable() => Catalog = new MemoryCatalog(Files, Clock);

    public ManualClock Clock { get; } = new();

    public MemoryFiles Files { get; } = new();

    public MemoryCatalog Catalog { get; }

    public SnapshotReader Reader => new(Files);

    public SnapshotWriter Writer => new(Files, Clock);

    public int RowCount { get; private set; }

    public static async Task<NumbersTable> CreateAsync()
    {
        var numbers = new NumbersTable();
        var schema = TableSchema.WithFreshIds(new StructType(
            [new Field(0, "at", PrimitiveType.TimestampTz, true), new Field(0, "number", PrimitiveType.Int, true)]));
        var byDay = TimePartitioning.By(schema.Fields[0], TimeGrain.Day);
        await numbers.Catalog.CreateAsync(Name, new NewTable(schema, byDay, new Dictionary<string, string>()), default);
        return numbers;
    }

    public async Task<TableMetadata> LoadAsync() => (await Catalog.LoadAsync(Name, default))!;

    /// <summary>Commits without the faults that a test has set on the catalog.</summary>
    public Task<TableMetadata> CommitAsync(TableChange change) => Catalog.Own.CommitAsync(Name, change, default);

    public async Task<DataFile> WriteAsync(int day = 0)
    {
        var table = await LoadAsync();
        var rows = new RowBuffer(table.Schema);
        rows.BeginRow();
        ((PrimitiveWriter)rows.Root[0]).WriteLong(day * TimeSpan.MicrosecondsPerDay);
        ((PrimitiveWriter)rows.Root[1]).WriteInt(RowCount++);
        rows.EndRow();
        var parquet = await ParquetFile.WriteAsync(rows, default);
        var path = TablePaths.NewDataFile(table, day, Clock.GetUtcNow());
        await Files.WriteAsync(path, parquet.Bytes, default);
        return new DataFile(path, day, 1, parquet.Bytes.Length, parquet.Columns);
    }

    public async Task<TableMetadata> AppendAsync(params DataFile[] added)
    {
        var summary = new Dictionary<string, string> { ["fastlog.rows"] = $"{RowCount}" };
        return await CommitAsync(await Writer.AppendAsync(await LoadAsync(), added, summary, default));
    }

    public async Task<TableMetadata> AppendRowsAsync(int commits, int day = 0)
    {
        for (var i = 0; i < commits; i++)
        {
            await AppendAsync(await WriteAsync(day));
        }

        return await LoadAsync();
    }

    public async Task AddColumnAsync()
    {
        var table = await LoadAsync();
        var column = new Field(table.LastColumnId + 1, $"extra{table.Schema.Id}", PrimitiveType.String, false);
        await CommitAsync(TableChange.Of(table).WithSchema(table, new StructType([.. table.Schema.Fields, column])));
    }

    public Task<List<Manifest>> ManifestsOfAsync(TableMetadata table) =>
        Reader.ReadManifestsAsync(table, table.CurrentSnapshot, default);

    /// <summary>Checks that a version has each of its rows once, in the right partition. Returns its files.</summary>
    public async Task<List<DataFile>> CheckAsync(TableMetadata table)
    {
        var found = new List<int>();
        var dataFiles = await Reader.ReadDataFilesAsync(table, default);
        foreach (var file in dataFiles)
        {
            var rows = ParquetRows.Read(Files.Contents[file.Path], table.Schema);
            Assert.All(rows, row => Assert.Equal(file.Partition, table.Partitioning.PartitionOf((long)row["at"]!)));
            found.AddRange(rows.Select(row => (int)row["number"]!));
        }

        var snapshot = table.CurrentSnapshot!;
        Assert.Equal(Enumerable.Range(0, int.Parse(snapshot.Summary["fastlog.rows"])), found.Order());
        Assert.Equal(found.Count, snapshot.TotalRecords);
        Assert.Equal(dataFiles.Count, snapshot.FindCount("total-data-files"));
        Assert.Equal(dataFiles.Sum(file => file.SizeBytes), snapshot.FindCount("total-files-size"));
        return dataFiles;
    }
}
