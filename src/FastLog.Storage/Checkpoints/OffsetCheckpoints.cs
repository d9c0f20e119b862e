using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>
/// One checkpoint file of a directory and what it says. Entries of logs that are not open are kept as they were, until
/// the log is deleted. Every change but a drop is on disk, be it in the directory's <see cref="SpaceReserve"/>. What a
/// damaged file said can be done without, but for the logs' starts, of which a copy is kept: without them records that were
/// deleted would be served again.
/// </summary>
public sealed class OffsetCheckpoints(DirectoryResources resources, string directory, string name)
{
    public const string CopySuffix = ".copy";

    private readonly Lock _lock = new();

    // Any thread may look an offset up, so that takes a lock which no write holds.
    private readonly Lock _lookupLock = new();
    private readonly OffsetCheckpointFile _file = new(resources.Files, Path.Combine(directory, name));
    private readonly OffsetCheckpointFile? _copy = name == OffsetCheckpointFile.LogStart
        ? new(resources.Files, Path.Combine(directory, name + CopySuffix))
        : null;

    private readonly HashSet<TopicPartition> _dropped = [];

    // What the copy says where the start found it lower than the file. Either may be the damaged one, so it stays there
    // until the offset is set anew.
    private readonly Dictionary<TopicPartition, long> _disputed = [];
    private Dictionary<TopicPartition, long> _offsets = [];

    // A write that failed at its very end has changed the file, which may then have higher offsets than these.
    private bool _mayDiffer;

    /// <summary>Whether the start found the file, could read it, and found every log that it tells of.</summary>
    public bool WasWhole { get; private set; }

    /// <summary>The logs that the start did not find, although their offsets were above 0.</summary>
    public Dictionary<TopicPartition, long> Absent { get; private set; } = [];

    /// <summary>Whether anything is told of any log.</summary>
    public bool IsEmpty
    {
        get
        {
            lock (_lock)
                return _offsets.Count == 0;
        }
    }

    /// <summary>Reads the file. A damaged one is made anew from what is known, with a warning.</summary>
    /// <param name="isKept">Whether a log is there; what is said of others is dropped.</param>
    /// <param name="isNew">Nothing was ever noted of the directory's logs, so that an empty file means no loss.</param>
    /// <exception cref="CheckpointFormatException">It is damaged and cannot be done without.</exception>
    public void Load(Func<TopicPartition, bool> isKept, bool isNew = false)
    {
        lock (_lock)
        {
            _offsets = ReadOrReplace(isNew);
            Absent = _offsets.Where(entry => entry.Value > 0 && !isKept(entry.Key)).ToDictionary();
            Drop([.. _offsets.Keys.Where(partition => !isKept(partition))]);
            WasWhole &= _dropped.Count == 0;
        }
    }

    /// <summary>0 when nothing is known.</summary>
    public long this[TopicPartition partition]
    {
        get
        {
            lock (_lookupLock)
                return _offsets.GetValueOrDefault(partition);
        }
    }

    /// <summary>The lower of what the file and its copy say; null when nothing is known.</summary>
    public long? FindLowest(TopicPartition partition)
    {
        lock (_lock)
            return _disputed.TryGetValue(partition, out long offset) || _offsets.TryGetValue(partition, out offset) ? offset : null;
    }

    /// <summary>Notes offsets where file or copy have a lower one or none. It can wait, so it leaves the reserve alone.</summary>
    /// <returns>False when the disk is full.</returns>
    public bool TryCatchUp(IEnumerable<KeyValuePair<TopicPartition, long>> offsets)
    {
        lock (_lock)
        {
            List<KeyValuePair<TopicPartition, long>> behind = [.. offsets.Where(entry => !(FindLowest(entry.Key) >= entry.Value))];
            if (behind.Count == 0)
                return true;
            Dictionary<TopicPartition, long> changed = new(_offsets);
            foreach ((TopicPartition partition, long offset) in behind)
            {
                changed[partition] = Math.Max(offset, changed.GetValueOrDefault(partition));
                _disputed.Remove(partition);
            }
            if ((_copy is not null && !_copy.TryWrite(CopyOf(changed))) || !_file.TryWrite(changed))
                return false;
            _dropped.Clear();
            _offsets = changed;
            return true;
        }
    }

    /// <summary>Sets the offsets that are higher than before, and writes if there is one.</summary>
    public void RaiseAll(IEnumerable<KeyValuePair<TopicPartition, long>> offsets)
    {
        lock (_lock)
        {
            List<KeyValuePair<TopicPartition, long>> raised = [.. offsets.Where(entry => entry.Value > _offsets.GetValueOrDefault(entry.Key))];
            if (raised.Count > 0)
                SetAll(raised);
        }
    }

    /// <summary>Sets one offset and writes; a failed write changes nothing.</summary>
    public void Set(TopicPartition partition, long offset) => SetAll([KeyValuePair.Create(partition, offset)]);

    /// <summary>Sets one offset and writes unless it is already as low.</summary>
    public void Lower(TopicPartition partition, long offset)
    {
        lock (_lock)
        {
            if (_offsets.TryGetValue(partition, out long present) && present > offset)
                Change(offsets => offsets[partition] = offset);
            // A dropped entry stays on the disk until the next write, and may be higher.
            if (_dropped.Contains(partition) || _mayDiffer)
                Change(_ => { });
        }
    }

    /// <summary>
    /// Forgets partitions whose folders are gone, and leaves the file to the next write: that costs as much as all logs
    /// that stay. Until then it does no harm, as a start passes over entries without a folder.
    /// </summary>
    public void Drop(IEnumerable<TopicPartition> partitions)
    {
        lock (_lock)
        {
            lock (_lookupLock)
                _dropped.UnionWith(partitions.Where(_offsets.Remove));
        }
    }

    /// <summary>Writes if the file has entries that were dropped.</summary>
    public void WriteDropped()
    {
        lock (_lock)
        {
            if (_dropped.Count > 0)
                Change(_ => { });
        }
    }

    /// <summary>Forgets a partition on disk too; no write where the file says nothing of it.</summary>
    public void Remove(TopicPartition partition)
    {
        lock (_lock)
        {
            _disputed.Remove(partition);
            if (_offsets.ContainsKey(partition) || _dropped.Contains(partition) || _mayDiffer)
                Change(offsets => offsets.Remove(partition));
        }
    }

    /// <summary>Sets offsets and writes, also when none has changed: that is how an idle broker learns of a dead disk.</summary>
    public void SetAll(IEnumerable<KeyValuePair<TopicPartition, long>> changes) => Change(offsets =>
    {
        foreach ((TopicPartition partition, long offset) in changes)
        {
            offsets[partition] = offset;
            _disputed.Remove(partition);
        }
    });

    private void Change(Action<Dictionary<TopicPartition, long>> change)
    {
        lock (_lock)
        {
            Dictionary<TopicPartition, long> changed = new(_offsets);
            change(changed);
            _mayDiffer = true;
            // A copy that is lower than the file tells of damage, so a crash between the two must leave it higher.
            var falls = _copy is not null && changed.Any(entry => entry.Value < _offsets.GetValueOrDefault(entry.Key));
            if (!falls)
                WriteCopy(changed);
            try
            {
                resources.Space.UseReserve(() => _file.Write(changed));
            }
            catch (DiskException failure) when (failure.IsRefused)
            {
                // The logs keep their starts, and a start that is refused the file too goes by the copy.
                WriteCopy(_offsets);
                throw;
            }

            if (falls)
                WriteCopy(changed);
            _dropped.Clear();
            (_offsets, _mayDiffer) = (changed, false);
        }
    }

    private Dictionary<TopicPartition, long> ReadOrReplace(bool isNew)
    {
        try
        {
            Dictionary<TopicPartition, long> offsets = _file.Read();
            WasWhole = _file.Exists;
            var copied = ReadCopy();
            if (copied is not null && HaveSameLogs(offsets, copied))
            {
                foreach ((TopicPartition partition, long offset) in copied.Where(entry => entry.Value < offsets[entry.Key]))
                    _disputed[partition] = offset;
            }
            // Whoever wrote the file last may know of no copy. That there is nothing to tell is worth one too.
            if (_copy is not null && (copied is null || !IsSame(offsets, copied)))
                WriteCopy(offsets);
            return offsets;
        }
        catch (Exception damage) when (SideFile.IsDamage(damage))
        {
            var copied = ReadCopy();
            // Kafka makes the file empty, and fills it half a minute later.
            if (_copy is not null && copied is null && !isNew)
            {
                throw new CheckpointFormatException(
                    _file.FilePath,
                    $"{(damage as CheckpointFormatException)?.Problem ?? damage.Message}. Without this checkpoint "
                    + "file, deleted records would be served again: put a copy of it back, or remove it to let every "
                    + "log start at its first segment",
                    damage);
            }
            resources.Logger.LogWarning(
                "{Problem}. The broker continues {How}",
                damage.Message,
                copied is null ? "without the file" : "with its backup copy");
            _file.TryWrite(copied ?? []);
            return copied ?? [];
        }
    }

    private Dictionary<TopicPartition, long>? ReadCopy() =>
        _copy is { Exists: true } && _copy.TryRead(out var offsets, out _) ? offsets : null;

    private void WriteCopy(Dictionary<TopicPartition, long> offsets)
    {
        if (_copy is null)
            return;
        // An old one would bring deleted records back.
        if (!_copy.TryWrite(CopyOf(offsets)))
            _copy.DeleteUnsynced();
    }

    private Dictionary<TopicPartition, long> CopyOf(Dictionary<TopicPartition, long> offsets) =>
        offsets.ToDictionary(entry => entry.Key, entry => _disputed.GetValueOrDefault(entry.Key, entry.Value));

    private static bool HaveSameLogs(Dictionary<TopicPartition, long> offsets, Dictionary<TopicPartition, long> copy) =>
        offsets.Count == copy.Count && offsets.Keys.All(copy.ContainsKey);

    private static bool IsSame(Dictionary<TopicPartition, long> offsets, Dictionary<TopicPartition, long> copy) =>
        offsets.Count == copy.Count
        && offsets.All(entry => copy.TryGetValue(entry.Key, out long offset) && offset == entry.Value);
}
