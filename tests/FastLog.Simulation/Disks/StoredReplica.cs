using FastLog.Simulation.Brokers;
using FastLog.Storage;

namespace FastLog.Simulation.Disks;

/// <summary>What one broker has of one partition: in its files, and gathered in its memory.</summary>
internal sealed class StoredReplica(NodeMachine broker, PartitionFolder folder)
{
    private readonly HashSet<StoredBatch> _held = [];
    private List<StoredBatch> _batches = [];
    private (PartitionLog? Log, LogSegment? Segment, int SizeInBytes, long EndOffset) _seen;
    private int _durableCount;
    private int _committedCount;

    public NodeMachine Broker => broker;

    /// <summary>Null while the broker does not serve the replica.</summary>
    public PartitionLog? Log => broker.Replicas?.FindReplica(folder.Partition)?.Log;

    /// <summary>Whether the files may have changed otherwise than by an append.</summary>
    public bool IsToBeRead { get; set; }

    /// <summary>The first offset that this run of the broker has written.</summary>
    public long FirstWrittenOffset { get; set; } = long.MaxValue;

    /// <summary>What damage and power cuts have taken since the broker last started.</summary>
    public List<StoredBatch> Harmed { get; } = [];

    /// <summary>The lost batches of which its start can know, until the broker serves.</summary>
    public List<StoredBatch> Unreported { get; } = [];

    /// <summary>Up to where the next start can know of records, beside what its checkpoints say.</summary>
    public long VouchedEnd { get; set; }

    /// <summary>From where on the last start could take damage for a write that a crash has torn.</summary>
    public long TornFrom { get; set; } = long.MaxValue;

    /// <summary>Its sound batches.</summary>
    public IReadOnlyList<StoredBatch> Batches => _batches;

    /// <summary>Those from its log's start on.</summary>
    public IEnumerable<StoredBatch> Served => _batches.Where(batch => batch.Offset >= Log?.LogStartOffset);

    /// <summary>Those that it has reported as stored, and that nothing has harmed since.</summary>
    public IReadOnlySet<StoredBatch> Held => _held;

    /// <summary>Reads what was appended since the last look. The log's own files show gathered bytes too.</summary>
    /// <returns>A batch with a wrong checksum, if one was appended.</returns>
    public StoredBatch? FollowAppends(PartitionLog log)
    {
        var (seen, newest) = (_seen, log.Set.Segments[^1]);
        _seen = (log, newest, newest.SizeInBytes, log.LogEndOffset);
        IsToBeRead |= seen.Log != log;
        if (seen.Log != log || log.LogEndOffset <= seen.EndOffset)
        {
            return null;
        }

        while (_batches is [.., var last] && last.Offset >= seen.EndOffset)
        {
            _batches.RemoveAt(_batches.Count - 1);
            _durableCount = Math.Min(_durableCount, _batches.Count);
            _committedCount = Math.Min(_committedCount, _batches.Count);
        }

        var appended = log.Set.Segments.Where(segment => segment.NextOffset > seen.EndOffset)
            .SelectMany(segment => ReadFrom(segment, segment == seen.Segment ? seen.SizeInBytes : 0))
            .Where(batch => batch.Offset >= seen.EndOffset)
            .ToList();
        _batches.AddRange(appended.Where(batch => batch.IsSound));
        FirstWrittenOffset = Math.Min(FirstWrittenOffset, seen.EndOffset);
        return appended.Find(batch => !batch.IsSound && !batch.IsEmpty);
    }

    /// <summary>The log reports records as stored.</summary>
    /// <param name="endOffset">Up to where.</param>
    /// <param name="isGarbled">Whether it writes to files that were changed under it, and may have no name.</param>
    public void OnDurable(long endOffset, bool isGarbled)
    {
        for (; _durableCount < _batches.Count && _batches[_durableCount].NextOffset <= endOffset; _durableCount++)
        {
            (isGarbled ? Harmed : (ICollection<StoredBatch>)_held).Add(_batches[_durableCount]);
        }
    }

    /// <summary>The next batch that its high watermark as the leader has passed; null when there is none.</summary>
    public StoredBatch? TakeCommitted(long highWatermark) =>
        _committedCount < _batches.Count && _batches[_committedCount].NextOffset <= highWatermark
            ? _batches[_committedCount++]
            : null;

    /// <summary>It has lost batches through no fault of the broker.</summary>
    public void Harm(IReadOnlyList<StoredBatch> batches)
    {
        _held.ExceptWith(batches);
        Harmed.AddRange(batches);
    }

    /// <summary>Reads all of it again.</summary>
    /// <param name="isReal">Tells batches from what a flipped offset has made of one.</param>
    /// <returns>The batches that it held and has no more.</returns>
    public List<StoredBatch> Read(Predicate<StoredBatch> isReal)
    {
        _batches = folder.ReadSound(broker.Disk).FindAll(isReal);
        if (Log?.Set.Segments[^1] is { Log.WrittenEnd: < long.MaxValue and var writtenEnd } gathering)
        {
            _batches.AddRange(ReadFrom(gathering, (int)writtenEnd));
        }

        var gone = _held.Except(_batches).OrderBy(batch => batch.Offset).ToList();
        _held.ExceptWith(gone);
        (_durableCount, _committedCount, IsToBeRead) = (0, 0, false);
        return gone;
    }

    /// <summary>Whether the log has, or once had, a batch's offsets, and nothing sound lies there.</summary>
    public bool HasHoleAt(StoredBatch batch) =>
        batch.Offset < Log?.LogEndOffset && !_batches.Exists(one => one.Overlaps(batch.Offset, batch.NextOffset));

    private static IEnumerable<StoredBatch> ReadFrom(LogSegment segment, int position)
    {
        using var access = segment.Log.Disk.Borrow();
        using var files = segment.Log.Acquire();
        var bytes = new byte[segment.SizeInBytes - position];
        return StoredBatch.Split(bytes.AsMemory(0, files.File.Read(position, bytes)));
    }
}
