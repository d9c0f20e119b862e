using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>
/// <c>stored-logs-checkpoint</c>: the logs of a directory that have had records, with their topics' ids. It tells a
/// folder that is gone from one that was never made. Kafka's checkpoints cannot: they go by name, and may still tell of
/// a deleted topic. Thread-safe.
/// </summary>
public sealed class StoredLogs(IFileSystem files, string directory, ILogger logger)
{
    public const string Name = "stored-logs-checkpoint";

    private readonly Lock _lock = new();
    private readonly StoredLogsFile _file = new(files, directory);
    private readonly SideFile _unknown = new(files, Path.Combine(directory, Name + ".lost"));
    private Dictionary<TopicPartition, Guid> _topicIds = [];
    private bool _isChanged;

    /// <summary>The logs, whether they are there or not.</summary>
    public List<ExistingPartition> All
    {
        get
        {
            lock (_lock)
            {
                return [.. _topicIds.Select(log => new ExistingPartition(log.Key, KnownOrNull(log.Value)))];
            }
        }
    }

    /// <summary>Whether the file was lost together with all logs, so that only the metadata can name them.</summary>
    public bool AreUnknown => _unknown.Exists;

    /// <summary>Makes <see cref="AreUnknown"/> hold across restarts: the metadata may be long in coming.</summary>
    public void MarkUnknown() => _unknown.Mark();

    /// <summary>Notes logs that are not there, and writes.</summary>
    public void Expect(IEnumerable<ExistingPartition> logs)
    {
        lock (_lock)
        {
            foreach (var (partition, topicId) in logs)
            {
                Note(partition, topicId ?? Guid.Empty);
            }

            TryAdd([]);
            if (!_isChanged && AreUnknown)
            {
                _unknown.Delete();
            }
        }
    }

    /// <summary>Reads the file.</summary>
    /// <param name="checkpointed">Logs without a folder that have had records by Kafka's checkpoints. They stand in
    /// for a file that is damaged or missing, without their topics' ids.</param>
    public void Load(IEnumerable<TopicPartition> checkpointed)
    {
        lock (_lock)
        {
            if (!_file.TryRead(out _topicIds, out var damage))
            {
                logger.LogWarning("{Problem}. The broker continues without the file", damage.Message);
                _isChanged = true;
            }

            _isChanged |= !_file.Exists;
            foreach (var partition in _isChanged ? checkpointed : [])
            {
                Note(partition, Guid.Empty);
            }
        }
    }

    /// <summary>Whether this log of a partition is noted.</summary>
    public bool Contains(TopicPartition partition, Guid topicId)
    {
        lock (_lock)
        {
            return _topicIds.TryGetValue(partition, out var known) && known == topicId;
        }
    }

    /// <summary>Forgets all logs until they are noted again, which needs no space.</summary>
    public void Delete()
    {
        lock (_lock)
        {
            _topicIds.Clear();
            _file.Delete();
        }
    }

    /// <summary>Notes logs, and writes if the file says otherwise; on a full disk the next time.</summary>
    public void TryAdd(IEnumerable<(TopicPartition Partition, Guid TopicId)> logs)
    {
        lock (_lock)
        {
            foreach (var log in logs)
            {
                Note(log.Partition, log.TopicId);
            }

            _isChanged = _isChanged && !_file.TryWrite(_topicIds);
        }
    }

    /// <summary>Writes the file again if it has changed on the disk.</summary>
    public void TryRestore()
    {
        lock (_lock)
        {
            _isChanged |= _topicIds.Except(_file.ReadOrEmpty()).Any();
            TryAdd([]);
        }
    }

    /// <summary>A log has had records. The file says so after the next <see cref="TryAdd"/>.</summary>
    public void Note(TopicPartition partition, Guid topicId)
    {
        lock (_lock)
        {
            _isChanged |= !Contains(partition, topicId);
            _topicIds[partition] = topicId;
        }
    }

    /// <summary>A log is gone on purpose. The file says so after the next <see cref="TryAdd"/>.</summary>
    public void Forget(TopicPartition partition)
    {
        lock (_lock)
        {
            _isChanged |= _topicIds.Remove(partition);
        }
    }

    private static Guid? KnownOrNull(Guid topicId) => topicId == Guid.Empty ? null : topicId;
}
