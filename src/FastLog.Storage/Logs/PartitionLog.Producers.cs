using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <content>The producers' state: its snapshots, and how it is rebuilt after a cut and around holes.</content>
public sealed partial class PartitionLog
{
    /// <summary>The producers that the log knows, for DescribeProducers.</summary>
    public List<ActiveProducer> ActiveProducers()
    {
        List<ActiveProducer> producers = [];
        lock (_lock)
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

    /// <summary>Forgets idempotent producers that wrote nothing for so many ms (producer.id.expiration.ms).</summary>
    /// <returns>How many were forgotten.</returns>
    public int ExpireProducers(long expirationMs)
    {
        lock (_lock)
        {
            return _producers.Expire(NowMs, expirationMs);
        }
    }

    /// <summary>The producer snapshot at the start of a segment.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public byte[] ProducerSnapshotAt(long offset)
    {
        var snapshot = ReadProducerSnapshot(offset);
        if (snapshot is null)
        {
            RunLocked(() => snapshot = ProducerSnapshot.Encode(_producers.Before(offset)));
        }

        return snapshot!;
    }

    /// <summary>The markers that must take the place of lost offsets.</summary>
    internal MarkerSearch FindMarkers(DamagedRange lost)
    {
        lock (_shapeLock)
        {
            return IsUsable
                ? new MarkerSearch(this, NewReplay(Segments), lost).Run()
                : throw new LogUnavailableException(Partition);
        }
    }

    /// <summary>A damaged range, widened to the first transaction that may end in it.</summary>
    internal (long FirstOffset, long EndOffset) UndecidedAt(DamagedRange range)
    {
        // The shape lock keeps the segments, and holds up no append.
        lock (_shapeLock)
        {
            try
            {
                var replay = IsUsable ? NewReplay(Segments) : throw new LogUnavailableException(Partition);
                var producers = replay.TableAt(range.FirstOffset);
                if (range.FirstOffset == range.SegmentOffset && range.FirstOffset < LogEndOffset
                    && replay is { WalkedBytes: > 0, UnreplayedOffset: null }
                    && !(Damage.UnreplayedOffset < range.FirstOffset))
                {
                    // The next part of a long hole begins its replay here.
                    WriteProducerSnapshot(_store, range.FirstOffset, producers: producers);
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
    internal void CatchUpProducers()
    {
        if (Damage.UnreplayedOffset is not null)
        {
            RunLocked(() =>
            {
                var producers = ReplayProducers();
                producers.CopyGuardsOf(_producers);
                _producers = producers;
            });
        }
    }

    // A segment that was lost took its transaction index with it.
    internal void IndexAborts(LogSegment mended) => RunLocked(() =>
    {
        var replay = NewReplay([.. _segments.Where(segment => segment.BaseOffset < mended.BaseOffset), mended]);
        replay.Reindex(mended);
        if (replay.UnindexedOffset is { } offset)
        {
            Damage.UnreplayedOffset = Math.Min(offset, Damage.UnreplayedOffset ?? offset);
            replay.DropSnapshotsBeyond(offset);
        }
    });

    private ProducerStateTable ReplayProducers()
    {
        var sound = Array.FindAll(_segments, segment => !segment.IsDamaged);
        var unindexed = _segments.Where(segment => segment.NextOffset > Damage.UnreplayedOffset);
        var replay = NewReplay(_segments);
        var producers = replay.Rebuild(unindexed.Select(segment => segment.BaseOffset).ToHashSet());
        Damage.UnreplayedOffset = replay.UnreplayedOffset;
        Array.ForEach(Array.FindAll(sound, segment => segment.IsDamaged), Damage.NoteFoundAtStart);
        return producers;
    }

    private ProducerReplay NewReplay(LogSegment[] segments) =>
        new(_store, _store.Files.ListFiles(_store.Directory), segments, LogStartOffset, MayHaveGaps, MakeReady);

    // Once their records are gone, only the snapshot tells who wrote them: without it a batch that is sent again
    // after a power cut would be stored twice. So it is durable before the new start is.
    // The caller holds the shape lock; appends need not wait for the syncs.
    private void KeepProducers(int removedCount)
    {
        if (removedCount <= 0 || _producers.Count == 0)
        {
            return;
        }

        var startOffset = Segments[removedCount].BaseOffset;
        if (ReadProducerSnapshot(startOffset) is null)
        {
            lock (_lock)
            {
                WriteProducerSnapshot(_store, startOffset, producers: _producers.Before(startOffset));
            }
        }

        var snapshot = _store.PathOf(startOffset, SegmentNames.Snapshot);
        if (!_store.Files.FileExists(snapshot))
        {
            return;
        }

        using (var file = _store.Files.Open(snapshot, FileOpenMode.ReadWrite))
        {
            file.FlushData();
        }

        _store.SyncDirectory();
    }

    // A roll does not sync it, so a power cut may have torn it or taken it away.
    private byte[]? ReadProducerSnapshot(long offset) =>
        _store.Snapshot(offset).ReadBytes() is { } bytes
        && ProducerSnapshot.TryDecode(bytes, new ProducerStateTable())
            ? bytes
            : null;

    private void WriteProducerSnapshot(
        SegmentStore store, long offset, Action<Action>? writing = null, ProducerStateTable? producers = null)
    {
        if (producers is null && Damage.UnreplayedOffset is not null)
        {
            return;
        }

        void Write() => store.Snapshot(offset).WriteUnsynced(ProducerSnapshot.Encode(producers ?? _producers));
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
            _store.Logger.LogWarning(
                failure,
                "The disk has no space for the producer snapshot of {Partition}: a start will read the records instead",
                Partition);
        }
    }

    // All that was uploaded is decided, and the markers may never come to this log: no transaction stays open.
    private void PlaceProducerSnapshot(long offset, ReadOnlySpan<byte> snapshot)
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

        _store.Space.UseReserve(() => _store.Snapshot(offset).WriteBytes(ProducerSnapshot.Encode(producers)));
    }

    // Snapshots tell what producers wrote, and all of that is gone.
    private void RemoveSnapshots()
    {
        foreach (var name in _store.Files.ListFiles(_store.Directory))
        {
            if (SegmentNames.TryParse(name, SegmentNames.Snapshot, out _))
            {
                _store.Files.DeleteFile(Path.Combine(_store.Directory, name));
            }
        }
    }
}
