using System.Buffers;

namespace FastLog.Records.Tests;

/// <summary>No run is read from pieces of one byte, so such pieces show what the careful walk says.</summary>
public sealed class RecordRunTests
{
    private static readonly BatchCheckOptions[] Rules =
        [BatchCheckOptions.Client, BatchCheckOptions.Replicated with { Walk = RecordWalk.All }];

    [Theory]
    [InlineData(0, 300)]
    [InlineData(100, 300)]
    [InlineData(9_000, 3)]
    [InlineData(20, 9_000)]
    public void Alike_records_are_one_run_whatever_the_length_of_their_varints(int valueBytes, int count)
    {
        var record = new TestRecord(0, 5, [1], new byte[valueBytes], [([2], null), ([], [3])]);
        var batch = Build(Enumerable.Range(0, count).Select(offset => record with { Offset = offset }));
        var records = batch[RecordBatchHeader.SizeInBytes..];

        var run = RecordRun.Read([.. records, .. new byte[13]], offsetDelta: 0, count);

        Assert.Equal((count, records.Length), (run.Count, run.SizeInBytes));
        Assert.Equal(2, RecordRun.Read(records, offsetDelta: 0, countMax: 2).Count);
        Assert.Equal(0, RecordRun.Read(records, offsetDelta: 1, count).Count);
    }

    [Fact]
    public void Runs_change_no_verdict_and_no_summary() => Seeded.Run(100, random =>
    {
        var batch = Build(ShortRecords(random));
        AssertAgreement(batch);
        for (var i = 0; i < 100; i++)
        {
            var at = random.Next(RecordBatchHeader.SizeInBytes, batch.Length);
            int[] values = [0, 1, 2, 3, 0x80, 0x81, 0xff, batch[at] + 2, batch[at] - 2, batch[at] | 0x80];
            var (value, length) = ((byte)values[random.Next(values.Length)], i % 4 == 0 ? random.Next(2, 5) : 1);
            AssertAgreement(
                TestBatch.With(batch, bytes => Array.Fill(bytes, value, at, Math.Min(length, batch.Length - at))));
        }
    });

    private static void AssertAgreement(byte[] batch)
    {
        var (header, pieces) = (TestBatch.Header(batch), Segments.CutEverywhere(batch));
        foreach (var rules in Rules)
        {
            var expected = RecordBatchValidator.Check(pieces, header, rules, out var expectedSummary);
            var error = RecordBatchValidator.Check(new ReadOnlySequence<byte>(batch), header, rules, out var summary);
            Assert.Equal((expected, expectedSummary), (error, summary));
        }
    }

    // The fields are short, so that most damage hits a length.
    private static IEnumerable<TestRecord> ShortRecords(Random random)
    {
        var (timestampMs, hasKey) = (1L << 40, false);
        for (var offset = 0; offset < 20; offset++)
        {
            timestampMs += random.Next(5) == 0 ? random.Next(-4, 5) << random.Next(22) : 0;
            hasKey ^= random.Next(5) == 0;
            var headers = Enumerable.Range(0, random.Next(3)).Select(_ => (Field(), FieldOrNull()));
            yield return new TestRecord(offset, timestampMs, hasKey ? Field() : null, FieldOrNull(), [.. headers]);
        }

        byte[] Field() => random.GetItems<byte>([0, 1, 2], random.Next(3));

        byte[]? FieldOrNull() => random.Next(4) == 0 ? null : Field();
    }

    private static byte[] Build(IEnumerable<TestRecord> records)
    {
        using var builder = new RecordBatchBuilder();
        builder.Begin();
        Assert.All(records, record => Assert.True(record.AppendTo(builder)));
        return builder.Build().ToArray();
    }
}
