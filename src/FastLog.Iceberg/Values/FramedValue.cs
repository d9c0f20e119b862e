using FastLog.Schemas;

namespace FastLog.Iceberg.Values;

/// <summary>A record's value, split into the name of its schema and what the schema describes.</summary>
public readonly ref struct FramedValue
{
    private readonly ReadOnlySpan<byte> _headerIndexes;

    public FramedValue(ReadOnlySpan<byte> value, ReadOnlySpan<byte> idHeader)
    {
        if (WireFormat.TryReadGuid(idHeader, out var guid))
        {
            Schema = guid == Guid.Empty ? null : (0, guid);
            Body = value;
            _headerIndexes = idHeader[WireFormat.GuidHeaderSize..];
        }
        else if (WireFormat.TryReadId(value, out var id) && id >= 0)
        {
            Schema = (id, Guid.Empty);
            Body = value[WireFormat.HeaderSize..];
        }
    }

    /// <summary>A value that has neither a schema id nor message indexes.</summary>
    public FramedValue(ReadOnlySpan<byte> bare) => Body = bare;

    /// <summary>Null if the value names no schema.</summary>
    public (int Id, Guid Guid)? Schema { get; }

    public ReadOnlySpan<byte> Body { get; }

    /// <summary>For Protobuf, the bytes that start with the message indexes.</summary>
    public ReadOnlySpan<byte> FromIndexes => _headerIndexes.IsEmpty ? Body : _headerIndexes;

    /// <summary>For Protobuf, the body without the message indexes.</summary>
    public ReadOnlySpan<byte> ReadMessage()
    {
        var reader = new WireReader(Body);
        for (var count = Schema is not null && _headerIndexes.IsEmpty ? reader.Zigzag() : 0; count > 0; count--)
        {
            reader.Zigzag();
        }

        return reader.Rest;
    }
}
