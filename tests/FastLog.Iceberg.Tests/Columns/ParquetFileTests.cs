using System.Text;
using FastLog.Iceberg.Format;
using ParquetSharp;
using ParquetSharp.Schema;
using static FastLog.Iceberg.Tests.Columns.SampleRows;
using Encoding = System.Text.Encoding;

namespace FastLog.Iceberg.Tests.Columns;

public sealed class ParquetFileTests
{
    [Fact]
    public void Groups_have_field_ids_and_annotations()
    {
        var type = MapOf(PrimitiveType.String, ListOf(StructOf(Optional("b", PrimitiveType.Date))));
        using var reader = new ParquetFileReader(new MemoryStream(FileOf(ColumnOf(type)).Bytes.ToArray()));
        string[] expected =
        [
            "a 1 Optional Map", "key_value -1 Repeated None", "key 2 Required String", "value 3 Optional List",
            "list -1 Repeated None", "element 4 Optional None", "b 5 Optional Date",
        ];
        Assert.Equal(expected, Describe(reader.FileMetaData.Schema.GroupNode).Skip(1));

        static IEnumerable<string> Describe(Node node) => ((node as GroupNode)?.Fields ?? [])
            .SelectMany(Describe)
            .Prepend($"{node.Name} {node.FieldId} {node.Repetition} {node.LogicalType.Type}");
    }

    [Fact]
    public void The_library_distinguishes_null_and_empty_lists()
    {
        List<object?> nested = [new List<object?> { 1, null }, null, new List<object?>()];
        var file = FileOf(ColumnOf(ListOf(ListOf(PrimitiveType.Int)), nested, null, new List<object?>()));
        using var reader = new ParquetFileReader(new MemoryStream(file.Bytes.ToArray()));
        using var group = reader.RowGroup(0);
        using var column = group.Column(0).LogicalReader<int?[]?[]?>();
        int?[]?[]?[] expected = [[[1, null], null, []], null, []];
        Assert.Equal(expected, column.ReadAll(3));
        Assert.Empty(file.Columns);
    }

    [Fact]
    public void Bounds_have_the_form_of_manifests()
    {
        Assert.Equal("0x00 0x01", Bounds(PrimitiveType.Boolean, true, false));
        Assert.Equal("0xFEFFFFFF 0x00010000", Bounds(PrimitiveType.Int, 256, null, -2));
        Assert.Equal("0x0100000000000000 0x0100000000000000", Bounds(PrimitiveType.TimestampTz, 1L));
        Assert.Equal("0x80 0x0080", Bounds(PrimitiveType.Decimal(9, 2), (Int128)128, (Int128)(-128)));
        Assert.Equal("0xFF7F 0x00", Bounds(PrimitiveType.Decimal(20, 0), Int128.Zero, (Int128)(-129)));
        Assert.Equal("0x00000080 0x00000000", Bounds(PrimitiveType.Float, 0f, float.NaN, -0f));
        Assert.Equal("null null", Bounds(PrimitiveType.Double, double.NaN));
        Assert.Equal("null null", Bounds(PrimitiveType.String, null, null));
        Assert.Equal("0x 0x62", Bounds(PrimitiveType.String, "b", "", "ab"));

        var highest = Enumerable.Repeat(byte.MaxValue, 17).ToArray();
        Assert.EndsWith(" null", Bounds(PrimitiveType.Binary, highest));
        Assert.EndsWith(" 0x08", Bounds(PrimitiveType.Binary, highest.Prepend((byte)7).ToArray()));
    }

    [Fact]
    public void Nulls_and_NaNs_count_as_values()
    {
        var metrics = FileOf(ColumnOf(PrimitiveType.Double, 1.0, null, null, double.NaN)).Columns.Single();
        Assert.Equal((4L, 2L, (long?)1), (metrics.ValueCount, metrics.NullCount, metrics.NanCount));
        Assert.True(metrics.SizeBytes > 0);
    }

    [Fact]
    public void Truncated_bounds_are_text_and_enclose_all_values()
    {
        string[] letters = ["\0", "\u007F", "é", "\uD7FF", "\uFFFF", "\U00010000", "\U0010FFFF"];
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var alphabet = random.GetItems(letters, 2);
            var values = Enumerable.Range(0, 3)
                .Select(_ => Encoding.UTF8.GetBytes(string.Concat(random.GetItems(alphabet, random.Next(14, 24)))))
                .ToArray();
            var metrics = FileOf(ColumnOf(PrimitiveType.String, [.. values])).Columns.Single();
            var (lower, upper) = (metrics.LowerBound!, metrics.UpperBound);
            Assert.True(IsShortText(lower) && IsShortText(upper ?? []), $"seed {seed}");
            Assert.True(values.All(value => InOrder(lower, value) && InOrder(value, upper ?? value)), $"seed {seed}");
        }

        static bool InOrder(byte[] first, byte[] second) => first.AsSpan().SequenceCompareTo(second) <= 0;

        static bool IsShortText(byte[] bound) =>
            new UTF8Encoding(false, throwOnInvalidBytes: true).GetString(bound).EnumerateRunes().Count() <= 16;
    }

    private static string Bounds(IcebergType type, params object?[] values)
    {
        var metrics = FileOf(ColumnOf(type, values)).Columns.Single();
        return $"{ParquetRows.Show(metrics.LowerBound)} {ParquetRows.Show(metrics.UpperBound)}";
    }
}
