using System.Buffers;
using System.Collections.Immutable;
using FastLog.Records;
using FastLog.Storage.Producers;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>
/// What a log knows of its producers and their transactions: the table, its snapshots, and how it is rebuilt after a
/// cut and around holes.
/// </summary>
public sealed class LogProducers(SegmentSet set, ProducerStateTable loaded, AppendTimes times)
{
    // Ages that were told a moment ago are too low by that moment, which only keeps producers for longer.
    private const int ToldValidMs = 1000;

    private volatile ProducerStateTable _producers = loaded;
    private volatile Told? _told;
    private long _checkedEndOffset;

    // The aborts that the table does not count and that may not be committed; null when their index cannot be read.
    private List<AbortedTransactionEntry>? _earlierAborts;

    /// <summary>Read and changed under the log's lock.</summary>
    public ProducerStateTable Table => _producers;

    /// <summary>First offset of the oldest transaction still open in the log; -1 when none is.</summary>
    public long FirstOpenTransactionOffset
    {
        get
        {
            using (set.InMemory())
            {
                return _producers.FirstOpenTransactionOffset;
            }
        }
    }

    private long ExpirationMs => set.Resources.ProducerIdExpirationMs;

    /// <summary>
    /// The offset below which every transaction is decided: the high watermark, or the first offset of the earliest
    /// transaction that is open, or whose marker is not below the high watermark.
    /// Never below the log's start: what of a transaction was deleted holds nothing back.
    /// </summary>
    /// <param name="highWatermark">The partition's high watermark; must not go back from call to call.</param>
    public long LastStableOffset(long highWatermark)
    {
        // A transaction is counted before the high watermark passes it: if none is counted now, none lies below.
        if (_producers.Undecided is { IsEmpty: true } undecided && highWatermark >= undecided.KnownFrom)
        {
            return highWatermark;
        }

        using (set.InMemory())
        {
            var stable = Math.Min(_producers.Undecided.LastStableOffset(highWatermark), StableByIndex(highWatermark));
            return Math.Min(Math.Max(stable, set.LogStartOffset), highWatermark);
        }
    }

    /// <summary>
    /// What the first batch of a producer's transaction needs to be appended, once the coordinator has said that the
    /// transaction goes on here. Null when it is open in the log: then nobody need be asked.
    /// </summary>
    /// <param name="producerId">The producer.</param>
    /// <param name="producerEpoch">The epoch of its batch.</param>
    /// <param name="baseSequence">The batch's first sequence, -1 for none.</param>
    /// <param name="movesEpoch">Whether the producer takes a new epoch from every end of a transaction.</param>
    public TransactionGuard? GuardTransaction(
        long producerId, short producerEpoch, int baseSequence, bool movesEpoch = false)
    {
        using (set.InMemory())
        {
            return _producers.Guard(producerId, producerEpoch, baseSequence, movesEpoch, set.NowMs);
        }
    }

    public void AccountProducer(
        LogSegment active, in RecordBatchHeader header, in ReadOnlySequence<byte> payload, long nowMs)
    {
        times.Note(header.NextOffset, nowMs, ExpirationMs);
        var marker = header.IsControl ? EndMarker.Read(header, payload) : null;
        if (_producers.Append(header, marker) is { } aborted)
        {
            active.Transactions.Add(aborted);
        }
    }

    public Dictionary<long, LastOfProducer> LastOfProducers()
    {
        Dictionary<long, LastOfProducer> last = [];
        using (set.InMemory())
        {
            foreach (var producer in _producers.Producers)
            {
                var offset = producer.Batches.Count > 0 ? producer.Batches.Newest.LastOffset : -1;
                last[producer.ProducerId] = new LastOfProducer(offset, producer.Epoch);
            }
        }

        return last;
    }

    /// <summary>Rebuilds the table after a cut. The caller holds the log's lock.</summary>
    public void Rebuild() => Adopt(ReplayProducers(), keepsGuards: false);

    /// <summary>Reads what <see cref="LastStableOffset"/> needs of the disk, after a start or a repair.</summary>
    public void LoadAborts() => Adopt(_producers, keepsGuards: false);

    /// <summary>The producers that the log knows, for DescribeProducers.</summary>
    public List<ActiveProducer> ActiveProducers()
    {
        List<ActiveProducer> producers = [];
        using (set.InMemory())
        {
            foreach (var producer in _producers.Producers)
            {
                var lastSequence = producer.Batches.Count > 0 ? producer.Batches.Newest.LastSequence : -1;
                producers.Add(new ActiveProducer(
                    producer.ProducerId,
                    producer.Epoch,
                    lastSequence,
                    producer.LastTimestampMs,
                    producer.CoordinatorEpoch,
                    producer.TransactionFirstOffset));
            }
        }

        return producers;
    }

    /// <summary>
    /// The regular check, which forgets only producers that have written nothing since the check before it. So a retry
    /// is recognized for one interval even if the marks are wrong, as after a jump of the clock or an upgrade.
    /// </summary>
    /// <returns>How many were forgotten.</returns>
    public int CheckProducers(long expirationMs) =>
        ExpireProducers(expirationMs, Interlocked.Exchange(ref _checkedEndOffset, set.LogEndOffset));

    /// <summary>Forgets idempotent producers that wrote nothing for so many ms (producer.id.expiration.ms).</summary>
    /// <param name="expirationMs">That time.</param>
    /// <param name="endOffset">Producers with a batch from this offset on stay.</param>
    /// <returns>How many were forgotten.</returns>
    public int ExpireProducers(long expirationMs, long endOffset = long.MaxValue)
    {
        using var memory = set.InMemory();
        return _producers.Expire(times.Expire(set.NowMs, expirationMs).Below(endOffset));
    }

    /// <summary>
    /// Tells a replica when the cluster took the batches that it copies. It is empty for batches that are not committed
    /// yet, which the replica rightly takes for new.
    /// </summary>
    /// <param name="fetchOffset">Where the replica reads.</param>
    /// <param name="highWatermark">The high watermark that it is told.</param>
    public byte[] TellAppendTimes(long fetchOffset, long highWatermark)
    {
        if (fetchOffset >= Math.Max(highWatermark, times.UntimedEndOffset))
        {
            return [];
        }

        if (_producers.Count == 0 || times.UntimedEndOffset >= set.LogEndOffset)
        {
            return AppendTimes.AllUntimed;
        }

        var nowMs = set.NowMs;
        if (_told is not { } told || Math.Abs(nowMs - told.AtMs) >= ToldValidMs)
        {
            using var memory = set.InMemory();
            _told = told = new Told(times.Encode(nowMs), nowMs);
        }

        return told.Bytes;
    }

    /// <summary>Gives batches that were just copied their true age, and forgets the producers that are too old.
    /// </summary>
    /// <param name="told">What <see cref="TellAppendTimes"/> gave at their source. Kafka and earlier releases tell
    /// nothing, and go by timestamps themselves.</param>
    /// <param name="committedEndOffset">Batches from here on are new, unless the source tells otherwise.</param>
    public void AgeCopies(ReadOnlySpan<byte> told, long committedEndOffset)
    {
        if (_producers.Count == 0)
        {
            return;
        }

        using var memory = set.InMemory();
        if (!times.TryAdopt(told, set.NowMs, set.LogEndOffset))
        {
            times.NoteUntimed(Math.Min(committedEndOffset, set.LogEndOffset));
        }

        _told = null;
        if (_producers.ExpireIfGrown(times.Expire(set.NowMs, ExpirationMs)) > 0)
        {
            // Else a start would take the copied batches for new, and bring their producers back.
            set.Home.Checkpoints?.AppendTimes.Hurry(set.Partition, times.EndOffset);
        }
    }

    /// <inheritdoc cref="AppendTimes.Before"/>
    public AppendTimes TimesBefore(long endOffset)
    {
        using var memory = set.InMemory();
        return times.Before(endOffset);
    }

    /// <inheritdoc cref="AppendTimes.CutTo"/>
    public void CutTimes(long endOffset)
    {
        using var memory = set.InMemory();
        times.CutTo(endOffset);
        _checkedEndOffset = Math.Min(_checkedEndOffset, endOffset);
        _told = null;
    }

    /// <summary>The producer snapshot at the start of a segment.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public byte[] ProducerSnapshotAt(long offset)
    {
        var snapshot = ReadProducerSnapshot(offset);
        if (snapshot is null)
        {
            set.RunLocked(() => snapshot = Encode(TableBefore(offset)));
        }

        return snapshot!;
    }

    /// <summary>A damaged range, widened to the first transaction that may end in it.</summary>
    public (long FirstOffset, long EndOffset) UndecidedAt(DamagedRange range)
    {
        // The shape lock keeps the segments, and holds up no append.
        using (set.KeepSegments())
        {
            try
            {
                var replay = set.IsUsable ? NewReplay(set.Segments) : throw new LogUnavailableException(set.Partition);
                var producers = replay.TableAt(range.FirstOffset);
                if (range.FirstOffset == range.SegmentOffset && range.FirstOffset < set.LogEndOffset
                    && replay is { WalkedBytes: > 0, UnreplayedOffset: null }
                    && !(set.Damage.UnreplayedOffset < range.FirstOffset))
                {
                    // The next part of a long hole begins its replay here.
                    WriteProducerSnapshot(set.Store, range.FirstOffset, producers: producers);
                }

                var openOffset = producers.FirstOpenTransactionOffset;
                return (openOffset >= 0 ? openOffset : range.FirstOffset, range.EndOffset);
            }
            catch (DiskException failure) when (failure.IsUnreadable)
            {
                // The transaction indexes outlive a bad sector.
                return (range.FirstOffset, range.EndOffset);
            }
        }
    }

    /// <summary>Replays the producers if their state lacks a hole, which may be filled by now.</summary>
    public void CatchUpProducers()
    {
        if (set.Damage.UnreplayedOffset is not null)
        {
            set.RunLocked(() => Adopt(ReplayProducers(), keepsGuards: true));
        }
    }

    // A segment that was lost took its transaction index with it.
    public void IndexAborts(LogSegment mended) => set.RunLocked(() =>
    {
        var replay = NewReplay([.. set.Segments.Where(segment => segment.BaseOffset < mended.BaseOffset), mended]);
        replay.Reindex(mended);
        if (replay.UnindexedOffset is { } offset)
        {
            set.Damage.UnreplayedOffset = Math.Min(offset, set.Damage.UnreplayedOffset ?? offset);
            replay.DropSnapshotsBeyond(offset);
        }
    });

    private ProducerStateTable ReplayProducers()
    {
        var sound = set.Segments.Where(segment => !segment.IsDamaged).ToArray();
        var unindexed = set.Segments.Where(segment => segment.NextOffset > set.Damage.UnreplayedOffset);
        var replay = NewReplay(set.Segments);
        var producers = replay.Rebuild(unindexed.ToDictionary(one => one.BaseOffset, one => one.BaseOffset));
        set.Damage.UnreplayedOffset = replay.UnreplayedOffset;
        Array.ForEach(Array.FindAll(sound, segment => segment.IsDamaged), set.Damage.NoteFoundAtStart);
        return producers;
    }

    public ProducerReplay NewReplay(ImmutableArray<LogSegment> segments) =>
        new(set.Store, set.Store.Files.ListFiles(set.Store.Directory), segments,
            set.LogStartOffset, set.MayHaveGaps, set.MakeReady, FindExpiry());

    private ProducerExpiry FindExpiry()
    {
        using var memory = set.InMemory();
        return times.Expire(set.NowMs, ExpirationMs);
    }

    // Once their records are gone, only the snapshot tells who wrote them: without it a batch that is sent again
    // after a power cut would be stored twice. So it is durable before the new start is.
    // The caller holds the shape lock; appends need not wait for the syncs.
    public void KeepProducers(int removedCount)
    {
        if (removedCount <= 0 || _producers.Count == 0)
        {
            return;
        }

        var startOffset = set.Segments[removedCount].BaseOffset;
        if (ReadProducerSnapshot(startOffset) is null)
        {
            var replayed = ReplayTo(startOffset);
            using (set.PauseAppends())
            {
                var table = TableBefore(startOffset);
                replayed.FindAll(one => KnowsMore(one, table.Find(one.ProducerId))).ForEach(table.Restore);
                WriteProducerSnapshot(set.Store, startOffset, producers: table);
            }
        }

        var snapshot = set.Store.PathOf(startOffset, SegmentNames.Snapshot);
        if (!set.Store.Files.FileExists(snapshot))
        {
            return;
        }

        using (var file = set.Store.Files.Open(snapshot, FileOpenMode.ReadWrite))
        {
            file.FlushData();
        }

        set.Store.SyncDirectory();
    }

    private static bool KnowsMore(ProducerState replayed, ProducerState? known) =>
        known is not { TransactionFirstOffset: >= 0 }
        && (replayed.TransactionFirstOffset >= 0 || known is not { Batches.Count: > 0 });

    // The table has forgotten the transactions that ended since, and all but a producer's last batches. But a crash may
    // keep the older segments, and a truncation may then make that state the present one again.
    private List<ProducerState> ReplayTo(long offset)
    {
        try
        {
            var replay = NewReplay(set.Segments);
            var producers = replay.TableAt(offset).Producers;

            // A transaction whose marker lies in a hole would stay open for ever.
            return replay.UnreplayedOffset is null ? [.. producers] : [];
        }
        catch (DiskException failure) when (failure.IsUnreadable || failure.IsRefused)
        {
            // A segment that cannot be read must not stop its own deletion.
            return [];
        }
    }

    // A roll does not sync it, so a power cut may have torn it or taken it away.
    private byte[]? ReadProducerSnapshot(long offset) =>
        set.Store.Snapshot(offset).ReadBytes() is { } bytes
        && ProducerSnapshot.TryDecode(bytes, new ProducerStateTable())
            ? bytes
            : null;

    public void WriteProducerSnapshot(
        SegmentStore store, long offset, Action<Action>? writing = null, ProducerStateTable? producers = null)
    {
        if (producers is null && set.Damage.UnreplayedOffset is not null)
        {
            return;
        }

        void Write() => store.Snapshot(offset).WriteUnsynced(Encode(producers ?? _producers));
        try
        {
            if (writing is null)
            {
                Write();
            }
            else
            {
                writing(Write);
            }
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            set.Store.Logger.LogWarning(
                failure,
                "The disk has no space for the producer snapshot of {Partition}: the next start rebuilds the producer "
                + "state from the log instead",
                set.Partition);
        }
    }

    // All that was uploaded is decided, and the markers may never come to this log: no transaction stays open.
    public void PlaceProducerSnapshot(long offset, ReadOnlySpan<byte> snapshot)
    {
        ProducerStateTable producers = new();
        if (!ProducerSnapshot.TryDecode(snapshot, producers))
        {
            return;
        }

        foreach (var producer in producers.Producers)
        {
            producer.TransactionFirstOffset = ProducerState.NoTransaction;
        }

        set.Store.Space.UseReserve(() => set.Store.Snapshot(offset).WriteBytes(ProducerSnapshot.Encode(producers)));
    }

    // Snapshots tell what producers wrote, and all of that is gone.
    public void RemoveSnapshots()
    {
        foreach (var name in set.Store.Files.ListFiles(set.Store.Directory))
        {
            if (SegmentNames.TryParse(name, SegmentNames.Snapshot, out _))
            {
                set.Store.Files.DeleteFile(Path.Combine(set.Store.Directory, name));
            }
        }
    }

    // A snapshot forgets ended transactions. But an abort that is not committed may be cut off, with its entry in the
    // index, and the records would pass for committed. A commit that is cut off is only written again.
    private long StableByIndex(long highWatermark) =>
        highWatermark >= _producers.Undecided.KnownFrom ? highWatermark
        : _earlierAborts is null ? set.LogStartOffset
        : FirstOffsetOf(_earlierAborts, endingFrom: highWatermark);

    private static long FirstOffsetOf(List<AbortedTransactionEntry> aborts, long endingFrom) =>
        aborts.Where(abort => abort.LastOffset >= endingFrom).Min(abort => (long?)abort.FirstOffset) ?? endingFrom;

    private void Adopt(ProducerStateTable producers, bool keepsGuards)
    {
        var aborts = ReadAbortsBefore(producers.Undecided.KnownFrom);
        using var memory = set.InMemory();
        if (keepsGuards)
        {
            producers.CopyGuardsOf(_producers);
        }

        if (producers.Count > 0)
        {
            // A crash has lost the last marks, or the producers come from a snapshot of the object store.
            times.Note(set.LogEndOffset, set.NowMs, ExpirationMs);
        }

        (_earlierAborts, _producers) = (aborts, producers);
    }

    // What lies below the checkpointed high watermark is committed, and no cut takes it.
    private List<AbortedTransactionEntry>? ReadAbortsBefore(long endOffset)
    {
        var committedEnd = Math.Max(set.LogStartOffset, set.Home.Checkpoints?.HighWatermarks[set.Partition] ?? 0);
        List<AbortedTransactionEntry> aborts = [];
        try
        {
            if (committedEnd < endOffset)
            {
                new AbortSearch(set).FindAborted(committedEnd, endOffset, aborts);
            }

            return aborts;
        }
        catch (LogUnavailableException)
        {
            return null;
        }
    }

    private ProducerStateTable TableBefore(long offset)
    {
        using var memory = set.InMemory();
        return _producers.Before(offset);
    }

    private byte[] Encode(ProducerStateTable producers)
    {
        using var memory = set.InMemory();
        return ProducerSnapshot.Encode(producers);
    }

    private sealed record Told(byte[] Bytes, long AtMs);
}
