using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Values;
using FastLog.Records;
using FastLog.Schemas.Rest;

namespace FastLog.Iceberg.Rows;

/// <summary>How a record's key and value are written.</summary>
public readonly record struct RowBinding(Binding Key, Binding Value)
{
    public string? Reason => Value.Reason ?? RecordPart.Key.Blame(Key.Reason);
}

/// <summary>The <see cref="IPartBinder"/> of a table's keys and that of its values, where they have columns.</summary>
internal sealed class RecordBinder
{
    private readonly IPartBinder? _keys, _values;

    public RecordBinder(
        TableDefinition definition,
        TableMetadata table,
        bool isLowerCase,
        SchemaRegistryClient? registry,
        TimeProvider time)
    {
        var rules = new ColumnRules(isLowerCase, TextTakesBytes: !TableLayout.IsStatedIn(table));
        _keys = BinderOf(RecordPart.Key, definition.Keys, definition.KeySchema);
        _values = BinderOf(RecordPart.Value, definition.Values, definition.ValueSchema);

        IPartBinder? BinderOf(RecordPart part, ValueMode mode, NamedSchema? named) => mode switch
        {
            ValueMode.Json => new JsonBinder(part, table, rules),
            ValueMode.Schema => new SchemaBinder(
                part,
                table,
                rules,
                new ValueSchemas(registry, definition.Topic, time, part.IsKey),
                named is null ? null : new BareSchema(named, registry, time)),
            _ => null,
        };
    }

    public bool IsUnsure => _values?.IsUnsure == true || _keys?.IsUnsure == true;

    public void Follow(TableMetadata table)
    {
        _keys?.Follow(table);
        _values?.Follow(table);
    }

    public bool TryBind(in RecordView record, out RowBinding row)
    {
        Binding key = default, value = default;

        // Both are asked, so that they look ahead together.
        var isBound = _values?.TryBind(record, out value) != false;
        isBound &= value.Reason is not null || _keys?.TryBind(record, out key) != false;
        row = new RowBinding(key, value);
        return isBound;
    }

    public bool TryUnbind(in RecordView record, long fetch) =>
        _values?.TryUnbind(record, fetch) == true || _keys?.TryUnbind(record, fetch) == true;

    public bool LookAhead(in RecordView record) =>
        (_values?.LookAhead(record) == true) | (_keys?.LookAhead(record) == true);

    public async Task PrepareAsync(EvolveTable evolveAsync, CancellationToken cancellationToken)
    {
        await (_values?.PrepareAsync(evolveAsync, cancellationToken) ?? Task.CompletedTask);
        await (_keys?.PrepareAsync(evolveAsync, cancellationToken) ?? Task.CompletedTask);
    }
}
