using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Inference;
using FastLog.Records;

namespace FastLog.Iceberg.Rows;

/// <summary>
/// Infers the columns of plain JSON. It learns from the records after one that lacks a column too, so that one change
/// of the table serves them all, and a price of 10 does not make a column that the next price of 10.5 misses.
/// </summary>
internal sealed class JsonBinder(RecordPart part, TableMetadata first, ColumnRules rules) : IPartBinder
{
    private PlainJsonDecoder _decoder = new(part.ColumnsIn(first.Schema), ColumnRoom.In(first));
    private (byte[] Json, JsonSample Sample)? _unbound;
    private bool _isRefused;

    public bool IsUnsure => _unbound is (_, var sample) && _decoder.IsUnsureOf(sample);

    public void Follow(TableMetadata table) =>
        (_decoder, _isRefused) = (new PlainJsonDecoder(part.ColumnsIn(table.Schema), ColumnRoom.In(table)), false);

    public bool TryBind(in RecordView record, out Binding binding)
    {
        binding = part.IsNullIn(record) ? default : new Binding(_decoder, _decoder.Examine(part.BytesOf(record)));
        if (binding.Decoder is null || _isRefused || !_decoder.Lacks.AreNew(part.BytesOf(record).Length))
        {
            return true;
        }

        _unbound = (part.BytesOf(record).ToArray(), new JsonSample());
        return false;
    }

    public bool TryUnbind(in RecordView record, long fetch) => false;

    public bool LookAhead(in RecordView record)
    {
        if (_unbound is not (_, { IsFull: false } sample))
        {
            return false;
        }

        if (!part.IsNullIn(record))
        {
            sample.Add(part.BytesOf(record));
        }

        return !sample.IsFull;
    }

    public async Task PrepareAsync(EvolveTable evolveAsync, CancellationToken cancellationToken)
    {
        if (_unbound is not var (json, sample))
        {
            return;
        }

        if (sample.RecordsCount == 0)
        {
            sample.Add(json);
        }

        // Where the catalog takes no more columns, the properties are kept as text, and no record asks it again.
        _isRefused = await evolveAsync(table => Evolve(table, sample)) is not null;
        _ = _decoder.Examine(json);
        if (sample.IsTruncated)
        {
            // Inference has not seen all these fields, so a smaller record may still get columns for them.
            _decoder.Lacks.IgnoreTogether(json.Length);
        }
        else
        {
            _decoder.Lacks.Ignore();
        }

        _unbound = null;
    }

    private Evolution Evolve(TableMetadata table, JsonSample sample)
    {
        var columns = JsonInference.Extend(part.ColumnsIn(table.Schema), ColumnRoom.In(table), sample);
        return SchemaEvolution.Extend(table.Schema, table.LastColumnId, part.ReplaceIn(table.Schema, columns), rules);
    }
}
