using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Inference;
using FastLog.Records;

namespace FastLog.Iceberg.Rows;

/// <summary>
/// Infers the columns of plain JSON. It learns from the records after one with a new property too, so that one change
/// of the table serves them all, and a price of 10 does not make a column that the next price of 10.5 misses.
/// </summary>
internal sealed class JsonBinder(RecordPart part, TableMetadata first, ColumnRules rules) : IPartBinder
{
    private const int SamplesMax = 1_000;
    private const int SampleBytesMax = 1 << 20;

    private readonly List<byte[]> _samples = [];
    private PlainJsonDecoder _decoder = new(part.ColumnsIn(first.Schema));
    private bool _mayGrow = JsonInference.RoomIn(first) > 0;
    private long _sampleBytes;

    private bool WantsSamples => _samples.Count is > 0 and < SamplesMax && _sampleBytes < SampleBytesMax;

    public void Follow(TableMetadata table) =>
        (_decoder, _mayGrow) = (new PlainJsonDecoder(part.ColumnsIn(table.Schema)), JsonInference.RoomIn(table) > 0);

    public bool TryBind(in RecordView record, out Binding binding)
    {
        binding = part.IsNullIn(record) ? default : new Binding(_decoder, _decoder.Examine(part.BytesOf(record)));
        if (binding.Decoder is null || !_mayGrow || !_decoder.LacksColumns)
        {
            return true;
        }

        Keep(record);
        return false;
    }

    public bool TryUnbind(in RecordView record, long fetch) => false;

    public bool LookAhead(in RecordView record)
    {
        if (WantsSamples && !part.IsNullIn(record))
        {
            Keep(record);
        }

        return WantsSamples;
    }

    public async Task PrepareAsync(EvolveTable evolveAsync, CancellationToken cancellationToken)
    {
        if (_samples is not [var unbound, ..])
        {
            return;
        }

        await evolveAsync(Evolve);

        // Where the catalog takes no more columns, the properties are kept as text, and no record asks it again.
        _mayGrow &= _decoder.Examine(unbound) is null && !_decoder.LacksColumns;
        _samples.Clear();
        _sampleBytes = 0;
    }

    private void Keep(in RecordView record)
    {
        _samples.Add(part.BytesOf(record).ToArray());
        _sampleBytes += _samples[^1].Length;
    }

    private Evolution Evolve(TableMetadata table)
    {
        var inference = new JsonInference(part.ColumnsIn(table.Schema), JsonInference.RoomIn(table));
        _samples.ForEach(sample => inference.Learn(sample));
        var extended = part.ReplaceIn(table.Schema, inference.Columns);
        return SchemaEvolution.Extend(table.Schema, table.LastColumnId, extended, rules);
    }
}
