using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Values;
using FastLog.Records;

namespace FastLog.Iceberg.Rows;

/// <summary>Takes the columns from the schema that a record names, or else from that of the table's options.</summary>
internal sealed class SchemaBinder(
    RecordPart part, TableMetadata first, ColumnRules rules, ValueSchemas schemas, BareSchema? bare) : IPartBinder
{
    private const int BindingsMax = 256;

    private readonly Dictionary<ValueShape, Binding> _bindings = [];
    private TableMetadata _table = first;
    private (byte[] Bytes, byte[] IdHeader)? _unbound;
    private long? _checkedFetch;

    public void Follow(TableMetadata table)
    {
        _table = table;
        _bindings.Clear();
    }

    public bool TryBind(in RecordView record, out Binding binding)
    {
        binding = default;
        if (part.IsNullIn(record))
        {
            return true;
        }

        var bytes = part.BytesOf(record);
        var idHeader = part.IdHeaderOf(record);
        var shape = bare?.AppliesTo(bytes, idHeader) == true ? bare.Find() : schemas.Find(bytes, idHeader);
        _unbound = shape is not null && TryBind(shape, out binding) ? null : (bytes.ToArray(), idHeader.ToArray());
        return _unbound is null;
    }

    public bool TryUnbind(in RecordView record, long fetch)
    {
        if (bare is not { FollowsLatest: true } || fetch == _checkedFetch || part.IsNullIn(record)
            || !bare.AppliesTo(part.BytesOf(record), part.IdHeaderOf(record)))
        {
            return false;
        }

        (_checkedFetch, _unbound) = (fetch, (part.BytesOf(record).ToArray(), part.IdHeaderOf(record).ToArray()));
        return true;
    }

    public bool LookAhead(in RecordView record) => false;

    public async Task PrepareAsync(EvolveTable evolveAsync, CancellationToken cancellationToken)
    {
        if (_unbound is not var (bytes, idHeader))
        {
            return;
        }

        var shape = bare?.AppliesTo(bytes, idHeader) == true
            ? await bare.LoadAsync(cancellationToken)
            : await schemas.FindAsync(bytes, idHeader, cancellationToken);
        if (!TryBind(shape, out _) && await evolveAsync(table => Evolve(table, shape)) is { } refusal)
        {
            Remember(shape, new Binding(null, $"The catalog refuses the columns of this schema. {refusal}"));
        }

        if (!TryBind(shape, out _))
        {
            throw new IOException("the catalog has not kept the columns that a record's schema needs");
        }

        _unbound = null;
    }

    private Evolution Evolve(TableMetadata table, ValueShape shape) =>
        SchemaEvolution.Evolve(table.Schema, table.LastColumnId, part.AsTable(shape.Columns), rules);

    /// <summary>False if the table lacks columns for the shape.</summary>
    private bool TryBind(ValueShape shape, out Binding binding)
    {
        if (shape.Reason is not null)
        {
            binding = new Binding(null, shape.Reason);
            return true;
        }

        if (_bindings.TryGetValue(shape, out binding))
        {
            return true;
        }

        var evolution = Evolve(_table, shape);
        if (evolution is Evolution.Changed)
        {
            return false;
        }

        binding = evolution is Evolution.Refused refused
            ? new Binding(null, refused.Reason)
            : new Binding(shape.Bind(part.ColumnsIn(_table.Schema)), Label: shape.Label);
        Remember(shape, binding);
        return true;
    }

    private void Remember(ValueShape shape, Binding binding)
    {
        if (_bindings.Count >= BindingsMax)
        {
            _bindings.Clear();
        }

        _bindings[shape] = binding;
    }
}
