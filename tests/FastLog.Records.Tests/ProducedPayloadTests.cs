using System.Buffers;

namespace FastLog.Records.Tests;

/// <summary>
/// What a producer may send as the packed records of a batch. What Kafka's own reader refuses is refused. Beyond that,
/// bytes behind the end are refused also where that reader passes over them, in gzip, lz4 and short of a block in
/// snappy: others that read the stored batch do not.
/// </summary>
public sealed class ProducedPayloadTests
{
    private const BatchError Fine = BatchError.None;
    private const BatchError Broken = BatchError.BadCompressedData;
    private const BatchError Miscounted = BatchError.BadRecordCount;

    private static readonly CompressionType[] Codecs =
        [CompressionType.None, CompressionType.Gzip, CompressionType.Snappy, CompressionType.Lz4, CompressionType.Zstd];

    /// <summary>Each shape with the verdict for each codec, in the order of <see cref="Codecs"/>.</summary>
    private static readonly (string Shape, BatchError[] Verdicts)[] Table =
    [
        ("one stream", [Fine, Fine, Fine, Fine, Fine]),
        ("a stream for each record", [Fine, Fine, Broken, Broken, Fine]),
        ("an empty stream behind", [Fine, Fine, Broken, Broken, Fine]),
        ("an empty stream before", [Fine, Fine, Broken, Broken, Fine]),
        ("zeros behind", [Miscounted, Broken, Broken, Broken, Broken]),
        ("text behind", [Miscounted, Broken, Broken, Broken, Broken]),
        ("a byte behind", [Miscounted, Broken, Broken, Broken, Broken]),
        ("the last byte cut off", [BatchError.BadRecord, Broken, Broken, Broken, Broken]),
        ("the second half cut off", [BatchError.BadRecord, Broken, Broken, Broken, Broken]),
        ("nothing", [Miscounted, Broken, Broken, Broken, Broken]),
        ("a record more than counted", [Miscounted, Miscounted, Miscounted, Miscounted, Miscounted]),
        ("a record less than counted",
            [BatchError.BadRecord, BatchError.BadRecord, BatchError.BadRecord, BatchError.BadRecord,
                BatchError.BadRecord]),
        ("a byte behind the last record", [Miscounted, Miscounted, Miscounted, Miscounted, Miscounted]),
    ];

    public static TheoryData<string, CompressionType, BatchError> Verdicts()
    {
        TheoryData<string, CompressionType, BatchError> verdicts = [];
        foreach ((var shape, var ofCodecs) in Table)
        {
            foreach ((var codec, var verdict) in Codecs.Zip(ofCodecs))
            {
                verdicts.Add(shape, codec, verdict);
            }
        }

        return verdicts;
    }

    [Theory]
    [MemberData(nameof(Verdicts))]
    public void A_payload_is_taken_only_if_consumers_can_read_it(
        string shape, CompressionType codec, BatchError verdict)
    {
        var batch = TestBatch.Around(Payload(shape, CompressionCodecs.For(codec)), count: 3, codec);
        var header = TestBatch.Header(batch);
        Assert.Equal(verdict, RecordBatchValidator.Check(new ReadOnlySequence<byte>(batch), header));
        Assert.Equal(verdict, RecordBatchValidator.Check(Segments.CutEverywhere(batch), header));
    }

    [Theory]
    [InlineData("native lz4")]
    [InlineData("managed lz4")]
    [InlineData("zstd")]
    public void Native_and_managed_codecs_refuse_the_same(string name)
    {
        TestCodecs.NeedLibraries();
        var codec = TestCodecs.Named(name);
        foreach ((var shape, var verdicts) in Table)
        {
            using PooledBufferWriter plain = new();
            ReadOnlySequence<byte> payload = new(Payload(shape, codec));
            var refusal = Record.Exception(() => codec.DecompressProduced(payload, plain, 1 << 20));
            var isBroken = verdicts[Array.IndexOf(Codecs, codec.Type)] == Broken;
            Assert.True(isBroken ? refusal is RecordFormatException : refusal is null, $"{shape}: {refusal}");
        }
    }

    [Theory]
    [InlineData("5522184d18604082", "another magic")]
    [InlineData("502a4d1804000000aabbccdd", "a frame to be skipped")]
    [InlineData("04224d18404000", "linked blocks")]
    [InlineData("04224d18614000", "a dictionary")]
    [InlineData("04224d18624000", "a bit without a meaning")]
    [InlineData("04224d18a04000", "version 2")]
    public void Lz4_frames_that_Kafkas_reader_does_not_know_are_refused(string start, string what)
    {
        byte[] payload = [.. Convert.FromHexString(start),
            .. CompressionCodecs.For(CompressionType.Lz4).Pack(PlainRecord(0))];
        var batch = TestBatch.Around(payload, count: 1, CompressionType.Lz4);
        var error = RecordBatchValidator.Check(new ReadOnlySequence<byte>(batch), TestBatch.Header(batch));
        Assert.True(error == BatchError.BadCompressedData, $"{what}: {error}");
    }

    [Fact]
    public void What_an_earlier_release_took_can_still_be_unpacked()
    {
        var batch = TestBatch.Around(
            Payload("a stream for each record", CompressionCodecs.For(CompressionType.Lz4)), count: 3,
            CompressionType.Lz4);
        Assert.Equal([0, 1, 2], TestRecord.ReadAll(batch).Select(record => record.Offset));
    }

    private static byte[] Payload(string shape, ICompressionCodec codec)
    {
        var whole = codec.Pack(Records(3));
        return shape switch
        {
            "one stream" => whole,
            "a stream for each record" =>
                [.. codec.Pack(PlainRecord(0)), .. codec.Pack(PlainRecord(1)), .. codec.Pack(PlainRecord(2))],
            "an empty stream behind" => [.. whole, .. codec.Pack([])],
            "an empty stream before" => [.. codec.Pack([]), .. whole],
            "zeros behind" => [.. whole, .. new byte[20]],
            "text behind" => [.. whole, .. "twenty bytes of text"u8],
            "a byte behind" => [.. whole, 1],
            "the last byte cut off" => whole[..^1],
            "the second half cut off" => whole[..(whole.Length / 2)],
            "nothing" => [],
            "a record more than counted" => codec.Pack(Records(4)),
            "a record less than counted" => codec.Pack(Records(2)),
            "a byte behind the last record" => codec.Pack([.. Records(3), 0]),
            _ => throw new ArgumentException(shape),
        };
    }

    private static byte[] Records(int count) => [.. Enumerable.Range(0, count).SelectMany(PlainRecord)];

    /// <summary>A record with a key and a value long enough that fewer records than counted are seen by reading
    /// them.</summary>
    private static byte[] PlainRecord(int offsetDelta) =>
        [2 * 25, 0, 0, (byte)(2 * offsetDelta), 2, (byte)'k', 2 * 18, .. "eighteen bytes.   "u8, 0];
}
