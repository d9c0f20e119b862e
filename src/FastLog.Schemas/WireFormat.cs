using System.Buffers.Binary;

namespace FastLog.Schemas;

/// <summary>How a record names its schema, as Confluent's serializers do it.</summary>
public static class WireFormat
{
    /// <summary>The bytes before the body: a zero and the schema's id.</summary>
    public const int HeaderSize = 5;

    /// <summary>The record header that names the key's schema, where the key itself does not.</summary>
    public const string KeyHeader = "__key_schema_id";

    /// <summary>The record header that names the value's schema, where the value itself does not.</summary>
    public const string ValueHeader = "__value_schema_id";

    /// <summary>The bytes of such a header before Protobuf's message indexes: a one and the schema's GUID.</summary>
    public const int GuidHeaderSize = 17;

    /// <summary>Reads the schema id at the start of a key or a value.</summary>
    public static bool TryReadId(ReadOnlySpan<byte> data, out int id)
    {
        var hasId = data.Length >= HeaderSize && data[0] == 0;
        id = hasId ? BinaryPrimitives.ReadInt32BigEndian(data[1..]) : 0;
        return hasId;
    }

    /// <summary>
    /// Reads the schema's GUID from the value of <see cref="KeyHeader"/> or <see cref="ValueHeader"/>.
    /// </summary>
    public static bool TryReadGuid(ReadOnlySpan<byte> header, out Guid schemaGuid)
    {
        var hasGuid = header.Length >= GuidHeaderSize && header[0] == 1;
        schemaGuid = hasGuid ? new Guid(header[1..GuidHeaderSize], bigEndian: true) : default;
        return hasGuid;
    }

    /// <summary>Puts a schema id before a body.</summary>
    public static byte[] Frame(int id, ReadOnlySpan<byte> body)
    {
        var data = new byte[HeaderSize + body.Length];
        BinaryPrimitives.WriteInt32BigEndian(data.AsSpan(1), id);
        body.CopyTo(data.AsSpan(HeaderSize));
        return data;
    }

    /// <summary>What follows Avro's length, if the bytes start with the length of the rest; else all of them.</summary>
    public static ReadOnlyMemory<byte> WithoutLength(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes.Span);
        return bytes.Span.IndexOfAnyInRange((byte)0, (byte)0x7F) is >= 0 and < 5
            && reader.Zigzag() == reader.Rest.Length
            ? bytes[reader.Position..]
            : bytes;
    }

    /// <summary>The subject that holds the schemas of a topic's keys or values by default.</summary>
    public static string Subject(string topic, bool isKey) => topic + (isKey ? "-key" : "-value");

    /// <summary>The start of a Protobuf body: where its message stands in the file, outermost first.</summary>
    public static byte[] MessageIndexes(IReadOnlyList<int> indexes)
    {
        if (indexes is [0])
        {
            return [0];
        }

        List<byte> bytes = [];
        foreach (var number in indexes.Prepend(indexes.Count))
        {
            bytes.AddZigzag(number);
        }

        return [.. bytes];
    }

    /// <summary>Splits a Protobuf body into its message indexes and its message.</summary>
    /// <exception cref="SchemaException">The body does not start with indexes.</exception>
    public static (int[] Indexes, ReadOnlyMemory<byte> Message) SplitMessageIndexes(ReadOnlyMemory<byte> body)
    {
        var reader = new WireReader(body.Span);
        var count = reader.Zigzag();
        if (count is < 0 or > SchemaLimits.NestingMax)
        {
            throw new SchemaException("the record does not start with Protobuf's message indexes");
        }

        var indexes = new int[Math.Max(count, 1)];
        for (var i = 0; i < count; i++)
        {
            indexes[i] = int.CreateSaturating(reader.Zigzag());
        }

        return (indexes, body[reader.Position..]);
    }
}
