using FastLog.Raft.Quorum;
using FastLog.Records;
using FastLog.Storage;

namespace FastLog.Raft.Log;

/// <summary>The log, its snapshots and its voters as the rules of the quorum see them.</summary>
internal sealed class QuorumLogView(PartitionLog log, SnapshotFiles snapshots, VoterHistory voters) : IRaftLogView
{
    // A node that looks for its leader asks for it with every try.
    private (OffsetAndEpoch End, RecordBatchHeader? Header) _lastBatch;

    public long StartOffset => log.LogStartOffset;

    public OffsetAndEpoch End => new(
        log.LogEndOffset,
        log.LogEndOffset > log.LogStartOffset && log.LatestEpoch >= 0
            ? log.LatestEpoch
            : Math.Max(log.LatestEpoch, EpochOfStart));

    public long DurableEndOffset => log.DurableEndOffset;

    public RecordBatchHeader? LastBatch
    {
        get
        {
            var end = End;
            if (_lastBatch.End != end && end.Offset > StartOffset)
            {
                using var batches = log.ReadBatches(end.Offset - 1, end.Offset);
                _lastBatch = (end, batches.MoveNext() ? batches.Header : null);
            }

            return end.Offset > StartOffset ? _lastBatch.Header : null;
        }
    }

    public OffsetAndEpoch? LatestSnapshot => snapshots.Latest;

    public VoterSet? Voters => voters.Voters;

    public VoterSet? VotersBefore => voters.VotersBefore;

    public long VotersOffset => voters.VotersOffset;

    public short KRaftVersion => voters.KRaftVersion;

    // A log that was cut down to its start has no epochs left, or old ones: the last record before it counts.
    private int EpochOfStart => snapshots.All.LastOrDefault(snapshot => snapshot.Offset == log.LogStartOffset).Epoch;

    /// <summary>Where the log would end without the records from an offset on.</summary>
    public OffsetAndEpoch EndAt(long offset) => snapshots.Latest is { } latest && latest.Offset == offset
        ? latest
        : new OffsetAndEpoch(offset, Math.Max(0, log.EpochOf(offset - 1)));

    public OffsetAndEpoch EndOfEpoch(int epoch)
    {
        var end = End;
        if (epoch >= end.Epoch)
        {
            return end;
        }

        // Of the records before the log's start only the last one matters, which a snapshot tells.
        var start = StartOffset;
        var found = snapshots.All.LastOrDefault(snapshot => snapshot.Offset == start && snapshot.Epoch <= epoch).Epoch;
        var entries = log.EpochEntries();
        for (var i = 0; i < entries.Length; i++)
        {
            if (entries[i].Epoch > epoch)
            {
                return new OffsetAndEpoch(Math.Max(entries[i].StartOffset, start), found);
            }

            if (i + 1 == entries.Length || entries[i + 1].StartOffset > start)
            {
                found = Math.Max(found, entries[i].Epoch);
            }
        }

        return end;
    }
}
