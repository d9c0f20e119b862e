using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using static FastLog.Iceberg.Tests.Columns.SampleRows;

namespace FastLog.Iceberg.Tests.Columns;

public sealed class ParquetMergeTests
{
    [Fact]
    public async Task Files_of_older_schemas_keep_their_rows_and_metrics()
    {
        for (var seed = 0; seed < 30; seed++)
        {
            var random = new Random(seed);
            var schema = TableSchema.WithFreshIds(RandomStruct(random, 3));
            var files = new List<ReadOnlyMemory<byte>>();
            for (var version = 1; version <= 3; version++)
            {
                files.Add(Write(schema, Enumerable.Range(0, 8).Select(_ => RandomRow(random, schema.Root))).Bytes);
                var evolution = SchemaEvolution.Evolve(schema, 0, (StructType)Grow(random, schema.Root));
                schema = new TableSchema(version, Assert.IsType<Evolution.Changed>(evolution).Columns);
            }

            var expected = files.SelectMany(file => ParquetRows.Read(file, schema)).ToList();
            var merged = await MergeAsync(schema, [.. files]);
            var actual = ParquetRows.Read(merged.Bytes, schema);
            Assert.Equal((seed, ParquetRows.Show(expected)), (seed, ParquetRows.Show(actual)));
            Assert.Equal(Write(schema, expected).Columns.Select(Describe), merged.Columns.Select(Describe));
        }
    }

    [Fact]
    public async Task Lists_longer_than_a_page_survive()
    {
        var list = Enumerable.Range(0, 3000).Select(object? (index) => $"{index,400}").ToList();
        var rows = ColumnOf(ListOf(PrimitiveType.String), list, null);
        var merged = await MergeAsync(rows.Schema, FileOf(rows).Bytes, FileOf(rows).Bytes);
        Assert.Equal([list, null, list, null], ParquetRows.Read(merged.Bytes, rows.Schema).Select(row => row["a"]));
    }

    [Fact]
    public async Task Row_groups_are_limited_by_their_size_before_compression()
    {
        var rows = ColumnOf(PrimitiveType.Binary, [.. Enumerable.Repeat(new byte[16 << 10], 256)]);
        var merged = await MergeAsync(rows.Schema, [.. Enumerable.Repeat(FileOf(rows).Bytes, 9)]);
        using var input = new ParquetInput(merged.Bytes);
        Assert.Equal([2048L, 256L], input.RowGroups().Select(group => group.MetaData.NumRows));
    }

    [Fact]
    public async Task A_damaged_file_is_not_merged()
    {
        var value = new byte[10_000];
        new Random(1).NextBytes(value);
        var rows = ColumnOf(PrimitiveType.Binary, value);
        var file = FileOf(rows).Bytes.ToArray();
        await Assert.ThrowsAsync<InvalidDataException>(() => MergeAsync(rows.Schema, file[..^1]));
        file[5000] ^= 1;
        await Assert.ThrowsAsync<InvalidDataException>(() => MergeAsync(rows.Schema, file));
    }

    [Fact]
    public async Task A_schema_that_cannot_hold_a_file_is_refused()
    {
        var (a, b) = (Optional("a", PrimitiveType.Long), Optional("b", PrimitiveType.Long));
        var file = Write(SchemaOf(a, b), [new() { ["b"] = long.MaxValue }]).Bytes;
        TableSchema[] schemas =
        [
            SchemaOf(a),
            SchemaOf(a, Optional("b", PrimitiveType.Int)),
            SchemaOf(Required("a", PrimitiveType.Long), b),
            SchemaOf(a, b, Required("c", PrimitiveType.Long)),
        ];
        foreach (var schema in schemas)
        {
            await Assert.ThrowsAsync<InvalidDataException>(() => MergeAsync(schema, file));
        }
    }

    private static Task<ParquetFile> MergeAsync(TableSchema schema, params ReadOnlyMemory<byte>[] files) =>
        ParquetFile.MergeAsync(schema, files.ToAsyncEnumerable(), TestContext.Current.CancellationToken);

    private static ParquetFile Write(TableSchema schema, IEnumerable<Dictionary<string, object?>> rows)
    {
        var buffer = new RowBuffer(schema);
        rows.ToList().ForEach(row => Add(buffer, row));
        return FileOf(buffer);
    }

    private static string Describe(ColumnMetrics column) => ParquetRows.Show(new object?[]
    {
        column.FieldId, column.ValueCount, column.NullCount, column.NanCount, column.LowerBound, column.UpperBound,
    });

    private static IcebergType Grow(Random random, IcebergType type)
    {
        var children = type.Children.Select(child => child with { Type = Grow(random, child.Type) }).ToList();
        return type switch
        {
            PrimitiveType { Kind: PrimitiveKind.Int } => PrimitiveType.Long,
            PrimitiveType { Kind: PrimitiveKind.Float } => PrimitiveType.Double,
            PrimitiveType { Kind: PrimitiveKind.Decimal } old =>
                PrimitiveType.Decimal(Math.Min(38, old.Precision + random.Next(10)), old.Scale),
            StructType => StructOf([Optional($"f{children.Count}", RandomType(random, 1)), .. children]),
            _ => type.WithChildren(children),
        };
    }
}
