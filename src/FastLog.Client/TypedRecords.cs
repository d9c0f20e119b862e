using FastLog.Records;

namespace FastLog.Client;

/// <summary>A typed record to be stored.</summary>
/// <param name="Key">The key; null for none.</param>
/// <param name="Value">The value; null is a tombstone in a compacted topic.</param>
public sealed record ProducerRecord<TKey, TValue>(TKey? Key, TValue? Value)
{
    /// <summary>The headers; null for none. The producer does not change them.</summary>
    public RecordHeaders? Headers { get; init; }

    /// <inheritdoc cref="ProducerRecord.Partition"/>
    public int Partition { get; init; } = TopicProducer.AnyPartition;

    /// <inheritdoc cref="ProducerRecord.TimestampMs"/>
    public long TimestampMs { get; init; } = TopicProducer.Now;
}

/// <summary>A typed record that was read. A test of a handler can make one.</summary>
/// <param name="Key">The key; null, or the default of a value type, when the record has none.</param>
/// <param name="Value">The value; null, or the default of a value type, for a tombstone.</param>
public sealed record ConsumedRecord<TKey, TValue>(TKey? Key, TValue? Value)
{
    /// <summary>The topic.</summary>
    public string Topic { get; init; } = "";

    /// <summary>The partition.</summary>
    public int Partition { get; init; }

    /// <summary>The offset.</summary>
    public long Offset { get; init; }

    /// <summary>In ms since 1970; -1 when it has none.</summary>
    public long TimestampMs { get; init; } = -1;

    /// <summary>Who set the timestamp.</summary>
    public TimestampType TimestampType { get; init; }

    /// <summary>The headers, in their order.</summary>
    public RecordHeaders Headers { get => field ??= []; init; }

    /// <summary>The same record as bytes; null in one that a test has made.</summary>
    public ConsumedRecord? Untyped { get; init; }
}
