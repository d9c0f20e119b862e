using System.Buffers;
using System.Text;
using System.Text.Json;
using FastLog.Client;
using FastLog.Records;
using FastLog.Server.Commands;

namespace FastLog.Server.Tests.Commands;

public class JsonRecordTests
{
    public static TheoryData<byte[]?, byte[]?> Pairs => new()
    {
        { null, null },
        { [], [] },
        { "grüße \"x\"\\"u8.ToArray(), "\0\n\r\u2028\uFEFF😀"u8.ToArray() },
        { [0xFF, 0xFE], [0xC3, 0x28, 0] },
    };

    [Theory]
    [MemberData(nameof(Pairs))]
    public void What_is_printed_is_read_back_to_the_byte(byte[]? key, byte[]? value)
    {
        using var builder = new RecordBatchBuilder();
        builder.Begin(baseOffset: 42);
        RecordHeader[] headers = [new("ü"u8.ToArray(), "1"u8.ToArray()), new("b"u8.ToArray()),
            new(new byte[] { 0xFF }, new byte[] { 0xFE })];
        builder.TryAppend(1_700_000_000_123, key, key is null, value, value is null, headers);
        var records = new RecordBatchView(builder.Build().Span).GetEnumerator();
        Assert.True(records.MoveNext());
        var output = new ArrayBufferWriter<byte>();
        using var json = new RecordJson(output);
        json.Write("t", 3, records.Current);

        var record = JsonRecord.Parse(output.WrittenSpan);
        Assert.Equal(3, record.Partition);
        Assert.Equal(1_700_000_000_123, record.TimestampMs);
        Assert.Equal(key, record.Key);
        Assert.Equal(value, record.Value);
        Assert.Equal(
            headers.Select(header => header.Key.ToArray()), record.Headers.Select(header => header.Key.ToArray()));
        Assert.Equal(
            headers.Select(header => header.Value.ToArray()), record.Headers.Select(header => header.Value.ToArray()));
        Assert.Equal([false, true, false], record.Headers.Select(header => header.ValueIsNull));
    }

    [Theory]
    [InlineData("""{"value":"v","valueBase64":null,"valueJson":null}""", "v")]
    [InlineData("""{"valueJson":null,"valueBase64":"dg==","value":null,"partition":3.0}""", "v")]
    [InlineData("""{"value":null,"valueJson":null}""", null)]
    [InlineData("""{"valueJson":null}""", "null")]
    public void A_null_does_not_replace_the_value_of_another_field(string line, string? value) => Assert.Equal(
        value is null ? null : Encoding.UTF8.GetBytes(value), JsonRecord.Parse(Encoding.UTF8.GetBytes(line)).Value);

    [Theory]
    [InlineData("""{"value":"v"}""")]
    [InlineData("""{"value":"v","note":null}""")]
    [InlineData("""{"partition":null,"timestampMs":null,"key":null,"keyJson":null,"headers":null,"value":"v"}""")]
    public void A_value_is_enough(string line)
    {
        var record = JsonRecord.Parse(Encoding.UTF8.GetBytes(line));
        Assert.Equal(TopicProducer.AnyPartition, record.Partition);
        Assert.Equal(TopicProducer.Now, record.TimestampMs);
        Assert.Null(record.Key);
        Assert.Empty(record.Headers);
    }

    [Theory]
    [InlineData("""{"value":"v",}""", "trailing comma")]
    [InlineData("""{"value":"v","valueBase64":"dw=="}""", "both given")]
    [InlineData("""{"value":"v","partition":0.5}""", "partition must be an integer")]
    [InlineData("""{"\ud800":1}""", "not valid Unicode text")]
    [InlineData("v", "invalid start")]
    [InlineData("""{"key":"k"}""", "value is missing")]
    [InlineData("""{"value":5}""", "value must be a string or null")]
    [InlineData("""{"value":"v","partition":"0"}""", "partition must be an integer")]
    [InlineData("""{"value":"v","price":1}""", "price is not a field of a record")]
    [InlineData("""{"valueBase64":"?"}""", "valueBase64 is not valid base64")]
    [InlineData("""{"value":"\ud800"}""", "not valid Unicode text")]
    [InlineData("""{"value":"v"} {}""", "")]
    public void What_is_no_record_is_refused_with_the_reason(string line, string reason)
    {
        var e = Assert.ThrowsAny<JsonException>(() => JsonRecord.Parse(Encoding.UTF8.GetBytes(line)));
        Assert.Contains(reason, JsonRecord.Reason(e), StringComparison.Ordinal);
        Assert.DoesNotContain("reader options", JsonRecord.Reason(e), StringComparison.Ordinal);
    }
}
