using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// Finds out whether the headers from which producer state is rebuilt are as they were written, and reads few records
/// for that. Batches of a producer whose sequence numbers join vouch for each other, so of such a run only the first
/// and the last have their CRC checked.
/// </summary>
internal sealed class ProducerHeaderCheck(IReadableFile file)
{
    // A segment may have more producers than the broker ever held at once. Ending runs early only costs some checks.
    private const int RunsMax = 16 * 1024;

    // By producer id: the last batch of its run, and its position unless it was checked.
    private readonly Dictionary<long, (RecordBatchHeader Header, long? Position)> _runs = [];
    private bool _isDamaged;

    /// <summary>Takes the next batch of the file.</summary>
    public void Add(in RecordBatchHeader header, long position)
    {
        if (IsPlain(header))
        {
            return;
        }

        if (_runs.TryGetValue(header.ProducerId, out var last) && Continues(last.Header, header))
        {
            _runs[header.ProducerId] = (header, position);
            return;
        }

        Check(last.Header, last.Position);
        if (_runs.Count >= RunsMax)
        {
            Finish();
        }

        Check(header, position);
        _runs[header.ProducerId] = (header, null);
    }

    /// <summary>Ends all runs.</summary>
    /// <returns>Whether all headers can be believed.</returns>
    public bool Finish()
    {
        foreach (var (header, position) in _runs.Values)
        {
            Check(header, position);
        }

        _runs.Clear();
        return !_isDamaged;
    }

    // No single damaged field makes a producer's batch look so. An empty one may stand for records that are missing.
    private static bool IsPlain(in RecordBatchHeader header) =>
        header is { ProducerId: RecordBatchHeader.NoProducerId, ProducerEpoch: RecordBatchHeader.NoProducerEpoch }
            and { IsTransactional: false, RecordsCount: > 0 };

    private static bool Continues(in RecordBatchHeader before, in RecordBatchHeader header) =>
        header is { HasProducerId: true, IsControl: false }
        && !before.IsControl
        && header.ProducerEpoch == before.ProducerEpoch
        && header.IsTransactional == before.IsTransactional
        && header.BaseSequence == before.BaseSequence + before.LastOffsetDelta + 1L;

    private void Check(in RecordBatchHeader header, long? position)
    {
        if (position is { } at && !_isDamaged)
        {
            using var crc = new BatchCrc(file);
            _isDamaged = !crc.IsValid(header, at);
        }
    }
}
