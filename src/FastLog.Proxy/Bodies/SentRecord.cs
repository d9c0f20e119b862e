using FastLog.Records;

namespace FastLog.Proxy.Bodies;

/// <summary>How a key or a value is written in a body.</summary>
internal enum DataFormat
{
    Binary,
    Json,
    String,
    Avro,
    Protobuf,
    JsonSchema,
}

/// <summary>How the subject of a schema is found, if the request names none.</summary>
internal enum SubjectRule
{
    TopicName,
    RecordName,
    TopicRecordName,
}

/// <summary>Which schema a key or a value has. Without an id, a version and a text it is the subject's latest.
/// </summary>
internal sealed record SchemaChoice(
    DataFormat? Format = null,
    int? Id = null,
    int? Version = null,
    string? Text = null,
    string? Subject = null,
    SubjectRule Rule = SubjectRule.TopicName);

/// <summary>A key or a value of a request.</summary>
/// <param name="Bytes">Null for null. With a schema this is still JSON, and otherwise what is to be stored.</param>
/// <param name="Format">Null if the request does not say.</param>
/// <param name="Schema">Null for none.</param>
internal readonly record struct SentData(ReadOnlyMemory<byte>? Bytes, DataFormat? Format, SchemaChoice? Schema = null);

/// <summary>A record of a request, and what became of it.</summary>
internal sealed class SentRecord
{
    // The lengths, the timestamp and the offset of a record, and the two lengths of a header, at their longest.
    private const int OverheadBytes = 36;
    private const int HeaderOverheadBytes = 10;

    public SentData Key { get; set; }

    public SentData Value { get; set; }

    public RecordHeader[] Headers { get; set; } = [];

    /// <summary>Null until the proxy has chosen one, unless the request names it.</summary>
    public int? Partition { get; set; }

    /// <summary>Null until the proxy has taken the time, unless the request names it.</summary>
    public long? TimestampMs { get; set; }

    /// <summary>Where it was stored, unless there is a <see cref="Refusal"/>.</summary>
    public long Offset { get; set; } = -1;

    public ProxyException? Refusal { get; set; }

    /// <summary>At least its size in a batch.</summary>
    public int SizeBytes
    {
        get
        {
            var bytes = OverheadBytes + (Key.Bytes?.Length ?? 0) + (Value.Bytes?.Length ?? 0);
            foreach (var header in Headers)
            {
                bytes += HeaderOverheadBytes + header.Key.Length + header.Value.Length;
            }

            return bytes;
        }
    }
}
