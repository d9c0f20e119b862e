using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using FastLog.Load.Payloads;

namespace FastLog.LoadGen.Experiments.Tables;

/// <summary>Avro records of about 1,000 bytes, with 45 values in 16 columns. No two are the same.</summary>
internal sealed class AvroOrders(int schemaId)
{
    public const string Schema = """
        {"type": "record", "name": "Order", "fields": [
          {"name": "id", "type": "long"},
          {"name": "placed", "type": {"type": "long", "logicalType": "timestamp-millis"}},
          {"name": "state", "type": {"type": "enum", "name": "State", "symbols": ["OPEN", "PAID", "SENT"]}},
          {"name": "session", "type": "string"},
          {"name": "coupon", "type": ["null", "string"]},
          {"name": "buyer", "type": {"type": "record", "name": "Buyer", "fields": [
            {"name": "id", "type": "long"}, {"name": "email", "type": "string"}, {"name": "city", "type": "string"}]}},
          {"name": "lines", "type": {"type": "array", "items": {"type": "record", "name": "Line", "fields": [
            {"name": "item", "type": "long"}, {"name": "title", "type": "string"}, {"name": "count", "type": "int"},
            {"name": "price", "type": "double"}, {"name": "store", "type": "string"}]}}},
          {"name": "labels", "type": {"type": "map", "values": "string"}},
          {"name": "log", "type": "string"}]}
        """;

    private const int RecordBytes = 1000;
    private const int LinesCount = 6;

    private static readonly string[] Labels = ["channel", "campaign", "device"];

    private readonly Random _random = new(1);
    private readonly TextLines _logLines = new(1);
    private readonly StringBuilder _log = new();
    private readonly ArrayBufferWriter<byte> _bytes = new();
    private long _id;

    public byte[] Next()
    {
        _bytes.ResetWrittenCount();
        WriteLong(0);
        BinaryPrimitives.WriteInt32BigEndian(_bytes.GetSpan(sizeof(int)), schemaId);
        _bytes.Advance(sizeof(int));
        WriteLong(++_id);
        WriteLong(1_700_000_000_000 + _id);
        WriteLong(_random.Next(3));
        WriteString(_random.GetHexString(32));
        WriteLong(_id % 2);
        if (_id % 2 == 1)
        {
            WriteString(_random.GetHexString(8));
        }

        var buyer = _random.Next(1_000_000);
        WriteLong(buyer);
        WriteString($"buyer{buyer}@example.com");
        WriteString($"City {buyer % 2000}");
        WriteBlock(LinesCount, _ => WriteLine());
        WriteBlock(Labels.Length, index =>
        {
            WriteString(Labels[index]);
            WriteString($"{Labels[index]}-{_random.Next(50)}");
        });
        WriteLog(RecordBytes - _bytes.WrittenCount);
        return _bytes.WrittenSpan.ToArray();
    }

    private void WriteLine()
    {
        var item = _random.Next(100_000);
        WriteLong(item);
        WriteString($"Article {item} of series {item % 977}, size {item % 13}");
        WriteLong(_random.Next(1, 10));
        BinaryPrimitives.WriteDoubleLittleEndian(_bytes.GetSpan(sizeof(double)), _random.Next(100_000) / 100.0);
        _bytes.Advance(sizeof(double));
        WriteString($"store-{_random.Next(40)}");
    }

    private void WriteLog(int length)
    {
        for (_log.Clear(); _log.Length < length;)
        {
            _logLines.Write(_log);
        }

        WriteString(_log.ToString(0, length));
    }

    private void WriteBlock(int count, Action<int> writeItem)
    {
        WriteLong(count);
        for (var index = 0; index < count; index++)
        {
            writeItem(index);
        }

        WriteLong(0);
    }

    private void WriteString(string text)
    {
        WriteLong(Encoding.UTF8.GetByteCount(text));
        Encoding.UTF8.GetBytes(text, _bytes);
    }

    // No number here is negative, so its zigzag form is its double.
    private void WriteLong(long number)
    {
        for (number *= 2; number > 0x7F; number >>= 7)
        {
            _bytes.Write([(byte)(number | 0x80)]);
        }

        _bytes.Write([(byte)number]);
    }
}
