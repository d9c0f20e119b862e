using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using static FastLog.Iceberg.Tests.Columns.SampleRows;

namespace FastLog.Iceberg.Tests.Columns;

public sealed class RowBufferTests
{
    [Fact]
    public void Random_rows_come_back_without_those_rolled_back_or_cleared()
    {
        for (var seed = 0; seed < 60; seed++)
        {
            var random = new Random(seed);
            var rows = new RowBuffer(TableSchema.WithFreshIds(RandomStruct(random, 4)));
            var expected = new List<object?>();
            for (var step = 0; step < 30; step++)
            {
                var row = RandomRow(random, rows.Schema.Root);
                if (step == 10)
                {
                    rows.Clear();
                    expected.Clear();
                }
                else if (random.Next(3) == 0)
                {
                    var size = rows.SizeBytes;
                    rows.BeginRow();
                    WriteFields(rows.Root, row.Take(random.Next(4)));
                    rows.RollbackRow();
                    Assert.Equal(size, rows.SizeBytes);
                }
                else
                {
                    Add(rows, row);
                    expected.Add(row);
                }
            }

            Assert.Equal((seed, ParquetRows.Show(expected)), (seed, ParquetRows.Show(ParquetRows.Of(rows))));
            Assert.InRange(rows.SizeBytes, 1, rows.CapacityBytes);
        }
    }

    [Fact]
    public void A_value_that_does_not_fit_is_refused_with_its_column()
    {
        Check(PrimitiveType.String, new byte[] { 0xC3 }, "'a' takes only text in UTF-8");
        Check(PrimitiveType.Uuid, new byte[15], "'a' takes 16 bytes, not 15");
        Check(PrimitiveType.Decimal(2, 0), (Int128)100, "'a' takes at most 2 digits");
        Check(PrimitiveType.Decimal(38, 0), Int128.MinValue, "'a' takes at most 38 digits");
        Check(StructOf(Required("b", PrimitiveType.Int)), new Dictionary<string, object?>(), "'a.b' needs a value");
        Check(
            ListOf(PrimitiveType.Binary),
            Enumerable.Repeat<object?>(new byte[1 << 20], 64).ToList(),
            "'a.element' makes the row's lists and maps larger than 64 MiB");

        static void Check(IcebergType type, object value, string reason)
        {
            var rows = ColumnOf(type);
            var error = Assert.Throws<InvalidDataException>(() => Add(rows, new() { ["a"] = value }));
            Assert.Equal($"The column {reason}.", error.Message);
            rows.RollbackRow();
            Add(rows, []);
            Assert.Equal("[{a: null}]", ParquetRows.Show(ParquetRows.Of(rows)));
        }
    }

    [Fact]
    public void A_field_is_written_once()
    {
        var rows = ColumnOf(PrimitiveType.Int);
        rows.BeginRow();
        rows.Root.Leaves[0].WriteInt(1);
        Assert.Throws<InvalidDataException>(() => rows.Root.Leaves[0].WriteInt(2));
    }

    [Fact]
    public void A_widened_column_takes_its_former_type()
    {
        Assert.Equal(-1L, ParquetRows.Of(ColumnOf(PrimitiveType.Long, -1))[0]["a"]);
        Assert.Equal(0.5, ParquetRows.Of(ColumnOf(PrimitiveType.Double, 0.5f))[0]["a"]);
    }

    [Fact]
    public void A_cleared_buffer_allocates_nothing_for_each_row()
    {
        const int Count = 20_000;
        var rows = ColumnOf(MapOf(PrimitiveType.String, PrimitiveType.Decimal(20, 0)));
        var map = (MapWriter)rows.Root[0];
        Fill();
        Assert.InRange(Fill(), 0, Count);

        long Fill()
        {
            rows.Clear();
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var row = 0; row < Count; row++)
            {
                rows.BeginRow();
                map.Begin();
                map.Next();
                map.Leaves[0].WriteBytes("key"u8);
                map.Leaves[1].WriteDecimal(row);
                rows.EndRow();
            }

            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }
}
