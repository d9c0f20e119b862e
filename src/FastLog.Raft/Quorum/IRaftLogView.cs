using FastLog.Records;

namespace FastLog.Raft.Quorum;

/// <summary>What the rules of the quorum ask of the log; they never change it themselves.</summary>
internal interface IRaftLogView
{
    /// <summary>Where the log starts; what is before it is in a snapshot.</summary>
    long StartOffset { get; }

    /// <summary>Where the log ends, written or synced, and the epoch of its last record (or of the snapshot before
    /// it).</summary>
    OffsetAndEpoch End { get; }

    /// <summary>Everything below it survives a crash.</summary>
    long DurableEndOffset { get; }

    /// <summary>The header of the last batch; null when there is none to read.</summary>
    RecordBatchHeader? LastBatch { get; }

    /// <summary>The newest snapshot, or null.</summary>
    OffsetAndEpoch? LatestSnapshot { get; }

    /// <summary>The voters that the log names last, committed or not; null when it names none (static
    /// voters).</summary>
    VoterSet? Voters { get; }

    /// <summary>The voters that the log named before those; null when it tells of none.</summary>
    VoterSet? VotersBefore { get; }

    /// <summary>Offset of the record that named them, or of the last record that a snapshot stands for when they come
    /// from it; so -1 for none, and for the snapshot at offset 0 that a cluster is formatted with.</summary>
    long VotersOffset { get; }

    /// <summary>The kraft.version that the log names last; 0 when it names none.</summary>
    short KRaftVersion { get; }

    /// <summary>Where the records of an epoch end: the largest epoch of the log that is not above the one asked, and
    /// the start of the next one, or the log's end. The epoch of the snapshot before the log's start counts as one of
    /// the log's; for an older one, or one before the first record, epoch 0 and the log's start.</summary>
    /// <param name="epoch">The epoch asked.</param>
    OffsetAndEpoch EndOfEpoch(int epoch);
}
