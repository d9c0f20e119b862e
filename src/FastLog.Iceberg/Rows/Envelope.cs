using System.Text;
using System.Text.Unicode;
using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Inference;
using FastLog.Iceberg.State;
using FastLog.Records;

namespace FastLog.Iceberg.Rows;

/// <summary>What a table's rows hold of keys and values.</summary>
public readonly record struct RowKind(ValueMode Keys, ValueMode Values, bool IsRejected = false)
{
    public static RowKind Rejected => new(ValueMode.Bytes, ValueMode.Bytes, IsRejected: true);

    public bool HasValueColumns => Values is ValueMode.Schema or ValueMode.Json;

    public static RowKind Of(TableDefinition definition) => new(definition.Keys, definition.Values);
}

/// <summary>The columns that no record's schema decides, bound to one schema of a table.</summary>
public sealed class Envelope
{
    public const string TopicProperty = TableLayout.TopicProperty;

    private static readonly StructType Header =
        new([new(0, "key", PrimitiveType.String, true), new(0, "value", PrimitiveType.Binary, false)]);

    private static readonly Field Partition = new(0, "kafka_partition", PrimitiveType.Int, true);
    private static readonly Field Offset = new(0, "kafka_offset", PrimitiveType.Long, true);
    private static readonly Field Timestamp = new(0, "kafka_timestamp", PrimitiveType.TimestampTz, true);
    private static readonly Field Key = new(0, "kafka_key", PrimitiveType.Binary, false);
    private static readonly Field Headers =
        new(0, "kafka_headers", new ListType(new Field(0, "element", Header, true)), true);

    private static readonly Field TopicId = new(0, "kafka_topic_id", PrimitiveType.String, true);
    private static readonly Field Tombstone = new(0, TableLayout.TombstoneColumn, PrimitiveType.Boolean, true);
    private static readonly Field Value = new(0, "value", PrimitiveType.Binary, false);
    private static readonly Field Reason = new(0, "reason", PrimitiveType.String, true);
    private static readonly Field SchemaName = new(0, "kafka_schema_name", PrimitiveType.String, false);
    private static readonly Field SchemaId = new(0, "kafka_schema_id", PrimitiveType.Int, false);
    private static readonly Field SchemaGuid = new(0, "kafka_schema_guid", PrimitiveType.String, false);
    private static readonly StructType PlainJson = new([JsonColumn.Whole, JsonColumn.Other]);

    private readonly RowKind _kind;
    private readonly byte[] _topicIdText;
    private readonly int _partition, _offset, _timestamp, _key, _headers, _topicId, _value, _reason;

    // Each is -1 while the table lacks the column.
    private readonly int _keyFields, _schemaName, _schemaId, _schemaGuid;

    /// <exception cref="InvalidDataException">The table is of another kind, or a user has changed it.</exception>
    public Envelope(TableMetadata table, RowKind kind, string topicId)
    {
        var fields = table.Schema.Fields.ToList();
        (_kind, _topicIdText) = (kind, Encoding.UTF8.GetBytes(topicId));
        (_partition, _offset, _timestamp) = (IndexOf(Partition), IndexOf(Offset), IndexOf(Timestamp));
        (_key, _headers, _topicId) = (IndexOf(As(Key, kind.Keys)), IndexOf(Headers), IndexOf(TopicId));
        _value = IndexOf(kind.HasValueColumns ? Tombstone : As(Value, kind.Values));
        _reason = kind.IsRejected ? IndexOf(Reason) : -1;
        _keyFields = fields.FindIndex(found => found.Name == RecordPart.KeyFieldsName);
        (_schemaName, _schemaId, _schemaGuid) = (Find(SchemaName), Find(SchemaId), Find(SchemaGuid));
        if (table.Partitioning.SourceId != fields[_timestamp].Id)
        {
            throw new InvalidDataException($"the table at {table.Location} is not partitioned by {Timestamp.Name}");
        }

        int Find(Field wanted) => fields.FindIndex(found => found.IsLike(wanted));

        int IndexOf(Field wanted) => Find(wanted) is >= 0 and var index
            ? index
            : throw new InvalidDataException(
                $"the table at {table.Location} has no column {wanted.Name} of type {wanted.Type}");
    }

    /// <summary>The columns that name a value's schema. Tables of earlier releases get them later.</summary>
    public static StructType Labels { get; } = new([SchemaName, SchemaId, SchemaGuid]);

    public static NewTable TableOf(RowKind kind, string topic, TimeGrain grain)
    {
        var ofKey = kind.Keys == ValueMode.Json ? RecordPart.Key.AsTable(PlainJson).Fields : [];
        Field[] ofValue = kind switch
        {
            { IsRejected: true } => [Value, Reason],
            { Values: ValueMode.Schema } => [Tombstone, .. Labels.Fields],
            { Values: ValueMode.Json } => [Tombstone, .. PlainJson.Fields],
            _ => [As(Value, kind.Values)],
        };
        var schema = TableSchema.WithFreshIds(
            new StructType([Partition, Offset, Timestamp, As(Key, kind.Keys), Headers, TopicId, .. ofKey, .. ofValue]));
        return new NewTable(
            schema,
            TimePartitioning.By(schema.Find(Timestamp.Name)!, grain),
            TableLayout.Of(topic, kind.Keys, kind.Values, grain).ToProperties());
    }

    public static long MicrosOf(in RecordView record) =>
        CalendarRange.HasMillis(record.TimestampMs) ? record.TimestampMs * TimeSpan.MicrosecondsPerMillisecond : 0;

    /// <summary>Adds a whole row, or nothing. For a rejected record, the binding has only the reason.</summary>
    /// <returns>Null, or why the record does not fit.</returns>
    public string? Add(int partition, in RecordView record, in RowBinding binding, RowBuffer rows)
    {
        if (!_kind.IsRejected && !CalendarRange.HasMillis(record.TimestampMs))
        {
            return $"the timestamp {record.TimestampMs} is outside {CalendarRange.Name}";
        }

        string? failure;
        rows.BeginRow();
        try
        {
            WriteOwn(partition, record, rows.Root);
            Describe(binding.Value, rows.Root);
            failure = Decode(RecordPart.Value, record, binding.Value, rows.Root)
                ?? Decode(RecordPart.Key, record, binding.Key, rows.Root);
            if (failure is null)
            {
                rows.EndRow();
                return null;
            }
        }
        catch (InvalidDataException e)
        {
            failure = e.Message;
        }

        rows.RollbackRow();
        return failure;
    }

    private static Field As(Field bytes, ValueMode mode) =>
        mode == ValueMode.Text ? bytes with { Type = PrimitiveType.String } : bytes;

    private static PrimitiveWriter Leaf(StructWriter parent, int index) => (PrimitiveWriter)parent[index];

    private void WriteOwn(int partition, in RecordView record, StructWriter row)
    {
        Leaf(row, _partition).WriteInt(partition);
        Leaf(row, _offset).WriteLong(record.Offset);
        Leaf(row, _timestamp).WriteLong(MicrosOf(record));
        Leaf(row, _topicId).WriteBytes(_topicIdText);
        if (!record.KeyIsNull)
        {
            Leaf(row, _key).WriteBytes(record.Key);
        }

        WriteHeaders(record, (ListWriter)row[_headers]);
        if (_kind.HasValueColumns)
        {
            Leaf(row, _value).WriteBoolean(record.ValueIsNull);
        }
        else if (!record.ValueIsNull)
        {
            Leaf(row, _value).WriteBytes(record.Value);
        }
    }

    private void Describe(in Binding value, StructWriter row)
    {
        WriteText(_reason, value.Reason is { } reason ? Encoding.UTF8.GetBytes(reason) : null);
        WriteText(_schemaName, value.Label?.Name);
        WriteText(_schemaGuid, value.Label?.Guid);
        if (_schemaId >= 0 && value.Label?.Id is { } id)
        {
            Leaf(row, _schemaId).WriteInt(id);
        }

        void WriteText(int index, byte[]? text)
        {
            if (index >= 0 && text is not null)
            {
                Leaf(row, index).WriteBytes(text);
            }
        }
    }

    private string? Decode(RecordPart part, in RecordView record, in Binding binding, StructWriter columns)
    {
        if (binding.Decoder is not { } decoder)
        {
            return null;
        }

        if (part.IsKey)
        {
            columns = (StructWriter)columns[_keyFields];
            columns.Begin();
        }

        return part.Blame(decoder.Write(part.BytesOf(record), part.IdHeaderOf(record), columns));
    }

    private void WriteHeaders(in RecordView record, ListWriter headers)
    {
        var entry = (StructWriter)headers.Element;
        headers.Begin();
        foreach (var header in record.Headers)
        {
            headers.Next();
            entry.Begin();
            // A key that is no text rejects its record, and the second table must take it all the same.
            var isReplaced = _kind.IsRejected && !Utf8.IsValid(header.Key);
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
