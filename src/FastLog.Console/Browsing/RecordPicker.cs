using System.Text;
using FastLog.Operations;
using FastLog.Records;

namespace FastLog.WebConsole.Browsing;

/// <summary>Picks the records that a query asks for, in the form in which they are shown.</summary>
/// <param name="query">What is asked for.</param>
/// <param name="times">The times that it asks for.</param>
/// <param name="decoder">Null when the node has no schema registry.</param>
/// <param name="isWhole">Whether long keys, values and headers stay uncut, as in a download.</param>
internal sealed class RecordPicker(RecordQuery query, TimeRange times, RecordDecoder? decoder, bool isWhole)
{
    private readonly RecordFilter _filter = new(query);

    /// <summary>Hears of partition and time of every record that is read.</summary>
    public Action<int, long>? OnRead { get; set; }

    /// <summary>Gets the matches in the place of the result, where a whole fetch of them would be too many.</summary>
    public Action<ShownRecord>? OnMatch { get; set; }

    /// <summary>Why a search may have missed records.</summary>
    public string? Problem => query.Searches() ? decoder?.Problem : null;

    /// <summary>Reads one fetch. Its partition ends with the record that makes <paramref name="count"/>.</summary>
    public async Task<List<ShownRecord>> PickAsync(RangeReader reader, int count, CancellationToken cancellationToken)
    {
        List<ShownRecord> found = [];
        var keep = OnMatch ?? found.Add;
        await reader.ReadAsync(
            (partition, record) =>
            {
                OnRead?.Invoke(partition.Partition, record.TimestampMs);
                if (Pick(partition.Partition, record) is { } shown)
                {
                    keep(shown);
                }

                return found.Count < count;
            },
            decoder,
            cancellationToken);
        return found;
    }

    private static ReadOnlySpan<byte> Readable(ReadOnlySpan<byte> bytes, string? json) =>
        json is not null ? Encoding.UTF8.GetBytes(json) : bytes;

    private ShownRecord? Pick(int partition, in RecordView record)
    {
        if (!times.Contains(record.TimestampMs))
        {
            return null;
        }

        var (key, value) = (decoder?.Decode(record, isKey: true), decoder?.Decode(record, isKey: false));
        return _filter.Matches(Readable(record.Key, key?.Json), Readable(record.Value, value?.Json), record.Headers)
            || _filter.Matches(Readable([], key?.Readable), Readable([], value?.Readable), default)
            ? ShownRecord.Of(partition, record, key, value, isWhole)
            : null;
    }
}
