using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Rows;
using FastLog.Iceberg.State;
using FastLog.Schemas.Rest;

namespace FastLog.Iceberg.Administration;

/// <summary>Tries a definition with the writers' own code, on a table that is only in memory.</summary>
internal sealed class TableTrial
{
    private readonly RowKind _kind;
    private readonly RecordBinder _binder;
    private TableMetadata _table;

    private TableTrial(TableDefinition definition, SchemaRegistryClient? registry, TimeProvider time)
    {
        _kind = RowKind.Of(definition);
        _table = Envelope.TableOf(_kind, definition.Topic, definition.Partitioning).ToMetadata(Guid.Empty, "", 0);
        _binder = new RecordBinder(definition, _table, isLowerCase: false, registry, time);
    }

    /// <summary>Null if all records fit. Without a registry, those that name a schema are taken to.</summary>
    public static async Task<string?> FindWarningAsync(
        TableDefinition definition,
        IReadOnlyList<RecordSample> samples,
        SchemaRegistryClient? registry,
        TimeProvider time,
        CancellationToken cancellation)
    {
        if (await TryAsync(definition) is not [var first, ..] reasons)
        {
            return null;
        }

        var asJson = definition with { Values = ValueMode.Json, ValueSchema = null };
        var advice = await TryAsync(asJson) is [] ? "; --values json would take them all" : "";
        return $"these options reject {reasons.Count} of {samples.Count} sampled record(s): "
            + first.TrimEnd('.') + advice;

        async Task<List<string>> TryAsync(TableDefinition tried)
        {
            var trial = new TableTrial(tried, registry, time);
            List<string?> found = [];
            foreach (var sample in samples)
            {
                try
                {
                    found.Add(await trial.AddAsync(sample, cancellation));
                }
                catch (InvalidDataException) when (registry is null)
                {
                    // Only the writers know their registry.
                }
            }

            return [.. found.OfType<string>()];
        }
    }

    private async Task<string?> AddAsync(RecordSample sample, CancellationToken cancellation)
    {
        RowBinding binding;
        while (!_binder.TryBind(sample.View, out binding))
        {
            await _binder.PrepareAsync(EvolveAsync, cancellation);
        }

        return binding.Reason
            ?? new Envelope(_table, _kind, topicId: "").Add(0, sample.View, binding, new RowBuffer(_table.Schema));
    }

    private Task<string?> EvolveAsync(Func<TableMetadata, Evolution> decide)
    {
        if (decide(_table) is Evolution.Changed changed)
        {
            _table = TableChange.Of(_table).WithSchema(_table, changed.Columns).ApplyTo(_table, nowMs: 0);
            _binder.Follow(_table);
        }

        return Task.FromResult<string?>(null);
    }
}
