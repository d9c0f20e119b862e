using FastLog.Records;

namespace FastLog.Storage;

/// <content>Leader epochs: who may append, and which offsets each epoch wrote.</content>
public sealed partial class PartitionLog
{
    private int _fencedBelowEpoch;
    private int _begunEpoch = -1;
    private int _electionsCount;
    private long _epochBegunMs;
    private bool _hasCopied;

    /// <summary>The latest leader epoch that the log knows, -1 for none.</summary>
    public int LatestEpoch => Set.Epochs.LatestEpoch;

    /// <summary>The first leader epoch after its topic was deleted and restored; 0 if it never was.</summary>
    public int RestoredEpoch { get; set; }

    private long RestoredEndOffset => RestoredEpoch > 0 ? EndOffsetForEpoch(RestoredEpoch - 1).EndOffset : 0;

    /// <inheritdoc cref="ProducerStateTable.TakesAnySequence"/>
    public bool TakesAnySequence(in RecordBatchHeader header)
    {
        using (Set.InMemory())
        {
            return Producers.Table.TakesAnySequence(header, RestoredEndOffset);
        }
    }

    /// <summary>The leader epoch that an offset belongs to, -1 when not known.</summary>
    public int EpochOf(long offset) => Set.Epochs.EpochOf(offset);

    /// <summary>Where a leader epoch ended, for OffsetForLeaderEpoch and diverging fetches (KIP-101, 595).</summary>
    public EpochEndOffset EndOffsetForEpoch(int epoch) => Set.Epochs.EndOffsetFor(epoch, LogEndOffset);

    /// <summary>Notes where a leader epoch starts, while nobody appends; see <see cref="BeginEpoch"/>.</summary>
    public void AssignEpoch(int epoch, long startOffset)
    {
        using (Set.InMemory())
        {
            Set.Epochs.Assign(epoch, startOffset);
        }
    }

    /// <summary>The known epochs, in order.</summary>
    public EpochEntry[] EpochEntries() => Set.Epochs.ToArray();

    /// <summary>
    /// This broker leads from here on in a new epoch, also while it appends. A batch lies before the epoch's start or
    /// carries the epoch: followers would cut any other as diverging, and copy it again, for ever.
    /// </summary>
    public void BeginEpoch(int epoch)
    {
        using (Set.InMemory())
        {
            Set.Epochs.Assign(epoch, LogEndOffset);
            _begunEpoch = epoch;
            _electionsCount++;
            Damage.NoteConfirmed();
            Volatile.Write(ref _epochBegunMs, Set.NowMs);
        }
    }

    /// <summary>Whether this broker began to lead a moment ago, and another one may have led before.</summary>
    /// <param name="withinMs">How long a moment is.</param>
    /// <param name="hasOtherReplicas">Whether other brokers have the partition now.</param>
    public bool HasTakenOver(int withinMs, bool hasOtherReplicas) =>
        _begunEpoch > 0
        // An only replica that has read its records from its own disk was merely restarted.
        && (hasOtherReplicas || _hasCopied || LogEndOffset == 0)
        && Set.NowMs - Volatile.Read(ref _epochBegunMs) < withinMs;

    /// <summary>
    /// Another broker leads from an epoch on: an append of an earlier epoch is refused, however late it comes.
    /// </summary>
    public void Fence(int epoch)
    {
        using (Set.InMemory())
        {
            _electionsCount += epoch > _fencedBelowEpoch ? 1 : 0;
            _fencedBelowEpoch = Math.Max(_fencedBelowEpoch, epoch);
        }
    }
}
