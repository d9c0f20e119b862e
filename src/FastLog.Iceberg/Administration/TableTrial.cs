using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Inference;
using FastLog.Iceberg.Rows;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Values;
using FastLog.Records;
using FastLog.Schemas.Rest;

namespace FastLog.Iceberg.Administration;

/// <summary>Tries a definition with the writers' own code, on a table that is only in memory.</summary>
internal sealed class TableTrial
{
    private readonly RowKind _kind;
    private readonly RecordBinder _binder;
    private readonly List<string> _reasons = [];

    // For each key and value that has reached columns, whether it could be split into fields.
    private readonly List<(RecordPart Part, bool IsSplit)> _decoded = [];
    private TableMetadata _table;

    private TableTrial(TableDefinition definition, SchemaRegistryClient? registry, TimeProvider time)
    {
        _kind = RowKind.Of(definition);
        _table = Envelope.TableOf(_kind, definition.Topic, definition.Partitioning).ToMetadata(Guid.Empty, "", 0);
        _binder = new RecordBinder(definition, _table, isLowerCase: false, registry, time);
    }

    /// <summary>
    /// None if all records fit and fill useful columns. Without a registry, those that name a schema are taken to.
    /// </summary>
    public static async Task<List<string>> FindWarningsAsync(
        TableDefinition definition,
        IReadOnlyList<RecordSample> samples,
        SchemaRegistryClient? registry,
        TimeProvider time,
        CancellationToken cancellation)
    {
        var trial = await TryAsync(definition, samples);
        List<string?> warnings = [];
        if (trial._reasons is [var first, ..] reasons)
        {
            var asJson = await TryAsync(definition with { Values = ValueMode.Json, ValueSchema = null }, samples);
            warnings.Add(
                $"these options reject {reasons.Count} of {samples.Count} sampled record(s): {first.TrimEnd('.')}"
                + (asJson._reasons is [] ? "; --values json would take them all" : "")
                + $". Rejected records go to table {definition.RejectedName}, and are not tried again");
        }

        // Any record brings the columns of a named schema, even one that it rejects.
        var empty = new RecordSample(new RecordView { KeyIsNull = false, ValueIsNull = false });
        trial = samples is [] ? await TryAsync(definition, [empty]) : trial;
        warnings.Add(trial.WarnOfColumns(RecordPart.Value, "value", definition.Values));
        warnings.Add(trial.WarnOfColumns(RecordPart.Key, "key", definition.Keys));
        return [.. warnings.OfType<string>()];

        async Task<TableTrial> TryAsync(TableDefinition options, IReadOnlyList<RecordSample> records)
        {
            var tried = new TableTrial(options, registry, time);
            for (var index = 0; index < records.Count; index++)
            {
                try
                {
                    await tried.AddAsync(records[index], records.Skip(index), cancellation);
                }
                catch (InvalidDataException) when (registry is null)
                {
                    // Only the writers know their registry.
                }
            }

            return tried;
        }
    }

    private async Task AddAsync(RecordSample sample, IEnumerable<RecordSample> ahead, CancellationToken cancellation)
    {
        RowBinding binding;
        while (!_binder.TryBind(sample.View, out binding))
        {
            _ = ahead.All(later => _binder.LookAhead(later.View));
            await _binder.PrepareAsync(EvolveAsync, cancellation);
        }

        foreach (var (part, bound) in new[] { (RecordPart.Value, binding.Value), (RecordPart.Key, binding.Key) })
        {
            if (bound is { Decoder: { } decoder, Reason: null })
            {
                _decoded.Add((part, decoder is not PlainJsonDecoder { IsSplit: false }));
            }
        }

        var reason = binding.Reason
            ?? new Envelope(_table, _kind, topicId: "").Add(0, sample.View, binding, new RowBuffer(_table.Schema));
        if (reason is not null)
        {
            _reasons.Add(reason);
        }
    }

    private string? WarnOfColumns(RecordPart part, string word, ValueMode mode)
    {
        var decoded = _decoded.FindAll(one => one.Part == part);
        var wholeCount = decoded.Count(one => !one.IsSplit);
        if (2 * wholeCount > decoded.Count)
        {
            return $"{wholeCount} of {decoded.Count} sampled {word}(s) get no columns, because they are no JSON "
                + $"objects: they stay text in {JsonColumn.Whole.Name}. Produce one object in each record, or name a "
                + $"JSON Schema with --{word}-schema-file";
        }

        if (decoded is [] || part.ColumnsIn(_table.Schema).Fields.Any(IsUseful))
        {
            return null;
        }

        return mode == ValueMode.Json
            ? $"the sampled {word}s give no columns, because their properties are empty or have names that are data: "
                + $"they stay JSON text in {JsonColumn.Other.Name}"
            : $"the schema of the {word}s gives only columns of JSON text, as when it is a oneOf or has no "
                + $"properties: for {word}s without a schema id, --{word}s json infers columns";

        bool IsUseful(Field column) => !column.IsLike(JsonColumn.Other) && !column.IsLike(JsonColumn.Whole)
            && (mode == ValueMode.Json || !column.Name.EndsWith(JsonColumn.Whole.Name, StringComparison.Ordinal))
            && !column.Name.StartsWith(Planner.OwnPrefix, StringComparison.Ordinal);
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
