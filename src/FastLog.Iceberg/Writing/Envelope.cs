using System.Text;
using System.Text.Unicode;
using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Records;

namespace FastLog.Iceberg.Writing;

internal enum RowKind
{
    Bytes,
    Typed,
    Rejected,
}

/// <summary>The columns that no record's schema decides, bound to one schema of a table.</summary>
internal sealed class Envelope
{
    public const string TopicProperty = "fastlog.topic";

    private static readonly long TimestampMsMin = DateTimeOffset.MinValue.ToUnixTimeMilliseconds();
    private static readonly long TimestampMsMax = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    private static readonly StructType Header =
        new([new(0, "key", PrimitiveType.String, true), new(0, "value", PrimitiveType.Binary, false)]);

    private static readonly Field Partition = new(0, "kafka_partition", PrimitiveType.Int, true);
    private static readonly Field Offset = new(0, "kafka_offset", PrimitiveType.Long, true);
    private static readonly Field Timestamp = new(0, "kafka_timestamp", PrimitiveType.TimestampTz, true);
    private static readonly Field Key = new(0, "kafka_key", PrimitiveType.Binary, false);
    private static readonly Field Headers =
        new(0, "kafka_headers", new ListType(new Field(0, "element", Header, true)), true);

    private static readonly Field TopicId = new(0, "kafka_topic_id", PrimitiveType.String, true);
    private static readonly Field Tombstone = new(0, "kafka_tombstone", PrimitiveType.Boolean, true);
    private static readonly Field Value = new(0, "value", PrimitiveType.Binary, false);
    private static readonly Field Reason = new(0, "reason", PrimitiveType.String, true);

    private readonly RowKind _kind;
    private readonly byte[] _topicIdText;
    private readonly int _partition, _offset, _timestamp, _key, _headers, _topicId, _value, _reason;

    /// <exception cref="InvalidDataException">The table is of another kind, or a user has changed it.</exception>
    public Envelope(TableMetadata table, RowKind kind, string topicId)
    {
        var fields = table.Schema.Fields.ToList();
        (_kind, _topicIdText) = (kind, Encoding.UTF8.GetBytes(topicId));
        (_partition, _offset, _timestamp) = (IndexOf(Partition), IndexOf(Offset), IndexOf(Timestamp));
        (_key, _headers, _topicId) = (IndexOf(Key), IndexOf(Headers), IndexOf(TopicId));
        if ((table.Schema.Find(Tombstone.Name) is not null) != (kind == RowKind.Typed))
        {
            throw new InvalidDataException(
                $"a table of this name holds values as {(kind == RowKind.Typed ? "bytes" : "columns")}: "
                + "choose another name");
        }

        _value = IndexOf(kind == RowKind.Typed ? Tombstone : Value);
        _reason = kind == RowKind.Rejected ? IndexOf(Reason) : -1;
        if (table.Partitioning.SourceId != fields[_timestamp].Id)
        {
            throw new InvalidDataException($"the table at {table.Location} is not partitioned by {Timestamp.Name}");
        }

        int IndexOf(Field wanted) => fields.FindIndex(found => AreAlike(found, wanted)) is >= 0 and var index
            ? index
            : throw new InvalidDataException(
                $"the table at {table.Location} has no column {wanted.Name} of type {wanted.Type}");
    }

    public static NewTable TableOf(RowKind kind, string topic, TimeGrain grain)
    {
        Field[] last = kind switch
        {
            RowKind.Bytes => [Value],
            RowKind.Typed => [Tombstone],
            _ => [Value, Reason],
        };
        var schema =
            TableSchema.WithFreshIds(new StructType([Partition, Offset, Timestamp, Key, Headers, TopicId, .. last]));
        return new NewTable(
            schema,
            TimePartitioning.By(schema.Find(Timestamp.Name)!, grain),
            new Dictionary<string, string> { [TopicProperty] = topic });
    }

    /// <summary>One row outside the years 1 to 9999 would fail whole queries in most engines.</summary>
    public static bool IsTimestamp(long ms) => ms >= TimestampMsMin && ms <= TimestampMsMax;

    public static long MicrosOf(in RecordView record) =>
        IsTimestamp(record.TimestampMs) ? record.TimestampMs * TimeSpan.MicrosecondsPerMillisecond : 0;

    /// <summary>Writes into the open row.</summary>
    /// <exception cref="InvalidDataException">The record does not fit.</exception>
    public void Write(int partition, in RecordView record, RowBuffer rows)
    {
        var row = rows.Root;
        Leaf(row, _partition).WriteInt(partition);
        Leaf(row, _offset).WriteLong(record.Offset);
        Leaf(row, _timestamp).WriteLong(MicrosOf(record));
        Leaf(row, _topicId).WriteBytes(_topicIdText);
        if (!record.KeyIsNull)
        {
            Leaf(row, _key).WriteBytes(record.Key);
        }

        WriteHeaders(record, (ListWriter)row[_headers]);
        if (_kind == RowKind.Typed)
        {
            Leaf(row, _value).WriteBoolean(record.ValueIsNull);
        }
        else if (!record.ValueIsNull)
        {
            Leaf(row, _value).WriteBytes(record.Value);
        }
    }

    public void WriteReason(string reason, RowBuffer rows) =>
        Leaf(rows.Root, _reason).WriteBytes(Encoding.UTF8.GetBytes(reason));

    private static PrimitiveWriter Leaf(StructWriter parent, int index) => (PrimitiveWriter)parent[index];

    private static bool AreAlike(Field found, Field wanted) => found.Name == wanted.Name
        && (wanted.Type is PrimitiveType
            ? found.Type == wanted.Type
            : found.Type.Children.Count == wanted.Type.Children.Count
                && found.Type.Children.Zip(wanted.Type.Children).All(pair => AreAlike(pair.First, pair.Second)));

    private void WriteHeaders(in RecordView record, ListWriter headers)
    {
        var entry = (StructWriter)headers.Element;
        headers.Begin();
        foreach (var header in record.Headers)
        {
            headers.Next();
            entry.Begin();
            // A key that is no text rejects its record, and the second table must take it all the same.
            var isReplaced = _kind == RowKind.Rejected && !Utf8.IsValid(header.Key);
            Leaf(entry, 0).WriteBytes(isReplaced ? Encoding.UTF8.GetBytes(header.KeyText) : header.Key);
            if (!header.ValueIsNull)
            {
                Leaf(entry, 1).WriteBytes(header.Value);
            }

            entry.End();
        }

        headers.End();
    }
}
