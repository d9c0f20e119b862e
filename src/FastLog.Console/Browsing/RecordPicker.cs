using FastLog.Records;

namespace FastLog.WebConsole.Browsing;

/// <summary>Picks the records that a query asks for, in the form in which they are shown.</summary>
/// <param name="query">What is asked for.</param>
/// <param name="isWhole">Whether long keys, values and headers stay uncut, as in a download.</param>
internal sealed class RecordPicker(RecordQuery query, bool isWhole = false)
{
    private readonly RecordFilter _filter = new(query);

    /// <summary>Hears of partition and time of every record that is read.</summary>
    public Action<int, long>? OnRead { get; set; }

    /// <summary>Reads one fetch. Its partition ends with the record that makes <paramref name="count"/>.</summary>
    public async Task<List<ShownRecord>> PickAsync(RangeReader reader, int count, CancellationToken cancellationToken)
    {
        List<ShownRecord> found = [];
        await reader.ReadAsync(
            (partition, record) =>
            {
                OnRead?.Invoke(partition.Partition, record.TimestampMs);
                if (Pick(partition.Partition, record) is { } shown)
                {
                    found.Add(shown);
                }

                return found.Count < count;
            },
            cancellationToken);
        return found;
    }

    private ShownRecord? Pick(int partition, in RecordView record) =>
        _filter.Matches(record.Key, record.Value, record.Headers) ? ShownRecord.Of(partition, record, isWhole) : null;
}
