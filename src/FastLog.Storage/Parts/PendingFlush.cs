using System.Collections.Immutable;

namespace FastLog.Storage;

/// <summary>What one log had written and not yet committed when the flusher came by.</summary>
public struct PendingFlush
{
    public required LogCommits Log { get; init; }

    /// <summary>The log's segments at that moment; the last one is where the bytes are.</summary>
    public required ImmutableArray<LogSegment> Segments { get; init; }

    /// <summary>The log's recovery point at that moment: all below was synced in the segments' own files.</summary>
    public required long RecoveryPoint { get; init; }

    /// <summary>All below will be committed.</summary>
    public required long TargetOffset { get; init; }

    /// <summary>Where in the last segment the uncommitted bytes start.</summary>
    public required int FromPosition { get; init; }

    /// <summary>Where they end.</summary>
    public required int ToPosition { get; init; }

    /// <summary>How often the log had been cut; another number later means that these bytes may be others now.</summary>
    public required long CutsCount { get; init; }

    /// <summary>A segment was made or removed, whose name is to be synced too.</summary>
    public required bool DirectoryIsDirty { get; init; }

    /// <summary>The bytes are on the disk, in the journal or in their file.</summary>
    public bool IsCommitted { get; set; }

    public readonly int SizeInBytes => ToPosition - FromPosition;

    /// <summary>Whether a roll has left a name or an older segment to be synced.</summary>
    public readonly bool HasRolled => DirectoryIsDirty || Segments is [.., { IsSealedAndSynced: false }, _];

    /// <summary>The older segments that were not synced since they were sealed.</summary>
    public readonly ImmutableArray<LogSegment> UnsyncedOlderSegments
    {
        get
        {
            var first = Segments.Length - 1;
            while (first > 0 && !Segments[first - 1].IsSealedAndSynced)
            {
                first--;
            }

            return Segments[first..^1];
        }
    }

    public readonly bool HasUnsyncedRecordsIn(LogSegment segment) =>
        segment.NextOffset > RecoveryPoint && TargetOffset > RecoveryPoint;

    public readonly void MarkOlderSegmentsSynced()
    {
        foreach (var segment in UnsyncedOlderSegments)
        {
            segment.IsSealedAndSynced = true;
        }
    }

    /// <summary>
    /// Whether an entry of the journal can stand for a sync: all that is new lies in the newest segment, whose name is
    /// known to survive a crash. Never for the metadata log: a node needs it to report a damaged journal, and Kafka
    /// appends to it before it sees the <see cref="JournalGuard"/>.
    /// </summary>
    public readonly bool FitsJournal(int dataBytesMax) =>
        !HasRolled && !Log.Set.Partition.IsMetadata && SizeInBytes > 0 && SizeInBytes <= dataBytesMax;
}
