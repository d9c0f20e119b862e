using FastLog.Client.Consuming;
using FastLog.Records;

namespace FastLog.Client;

/// <summary>A header of a consumed record.</summary>
/// <param name="Key">Its key.</param>
/// <param name="Value">Its value, or null.</param>
public readonly record struct ConsumedHeader(string Key, RecordBytes? Value)
{
    /// <summary>Its value, or null.</summary>
    public RecordBytes? Value { get; init => field = RecordBytes.OrNull(value); } = RecordBytes.OrNull(Value);
}

/// <summary>A record that was read, as an object of its own.</summary>
public sealed record ConsumedRecord
{
    /// <summary>The topic.</summary>
    public required string Topic { get; init; }

    /// <summary>The partition.</summary>
    public required int Partition { get; init; }

    /// <summary>The offset.</summary>
    public required long Offset { get; init; }

    /// <summary>In ms since 1970; -1 when it has none.</summary>
    public required long TimestampMs { get; init; }

    /// <summary>Who set the timestamp.</summary>
    public required TimestampType TimestampType { get; init; }

    /// <summary>The key, or null.</summary>
    public RecordBytes? Key { get; init => field = RecordBytes.OrNull(value); }

    /// <summary>The value, or null.</summary>
    public RecordBytes? Value { get; init => field = RecordBytes.OrNull(value); }

    /// <summary>The headers, in their order.</summary>
    public IReadOnlyList<ConsumedHeader> Headers { get; init; } = [];

    /// <summary>A copy of a record that is only lent.</summary>
    public static ConsumedRecord From(string topic, int partition, TimestampType timestampType, in RecordView record) =>
        From(topic, partition, timestampType, record, null);

    internal static ConsumedRecord From(
        string topic, int partition, TimestampType timestampType, in RecordView record, CopyBlocks? blocks)
    {
        List<ConsumedHeader>? headers = null;
        foreach (RecordHeaderView header in record.Headers)
        {
            (headers ??= []).Add(new ConsumedHeader(header.KeyText, Copy(header.Value, header.ValueIsNull, blocks)));
        }

        return new ConsumedRecord
        {
            Topic = topic,
            Partition = partition,
            Offset = record.Offset,
            TimestampMs = record.TimestampMs,
            TimestampType = timestampType,
            Key = Copy(record.Key, record.KeyIsNull, blocks),
            Value = Copy(record.Value, record.ValueIsNull, blocks),
            Headers = headers ?? (IReadOnlyList<ConsumedHeader>)[],
        };
    }

    private static RecordBytes Copy(ReadOnlySpan<byte> bytes, bool isNull, CopyBlocks? blocks) =>
        isNull ? default(RecordBytes) : blocks?.Copy(bytes) ?? bytes.ToArray();
}
