using System.Globalization;
using FastLog.Records;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>
/// <c>stored-logs-checkpoint</c>: the logs of a directory that have had records, with their topics' ids. It tells a
/// folder that is gone from one that was never made. Kafka's checkpoints cannot: they go by name, and may still tell of
/// a deleted topic. Thread-safe.
/// </summary>
internal sealed class StoredLogs(IFileSystem files, string directory, ILogger logger)
{
    public const string Name = "stored-logs-checkpoint";

    private readonly Lock _lock = new();
    private readonly string _path = Path.Combine(directory, Name);
    private readonly string _unknownPath = Path.Combine(directory, Name + ".lost");
    private readonly Dictionary<TopicPartition, Guid> _topicIds = [];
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
    public bool AreUnknown => files.FileExists(_unknownPath);

    /// <summary>Makes <see cref="AreUnknown"/> hold across restarts: the metadata may be long in coming.</summary>
    public void MarkUnknown()
    {
        files.Open(_unknownPath, FileOpenMode.OpenOrCreate).Dispose();
        files.SyncDirectory(directory);
    }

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
                files.DeleteFile(_unknownPath);
                files.SyncDirectory(directory);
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
            try
            {
                Read();
            }
            catch (Exception damage) when (damage is CheckpointFormatException or DiskException { IsRefused: true })
            {
                logger.LogWarning("{Problem}. The broker continues without the file", damage.Message);
                _topicIds.Clear();
                _isChanged = true;
            }

            _isChanged |= !files.FileExists(_path);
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
            files.DeleteFile(_path);
            files.SyncDirectory(directory);
        }
    }

    /// <summary>Notes logs, and writes if the file says otherwise; on a full disk the next time.</summary>
    public void TryAdd(IEnumerable<PartitionLog> logs)
    {
        lock (_lock)
        {
            foreach (var log in logs)
            {
                Note(log.Partition, log.TopicId);
            }

            try
            {
                if (_isChanged)
                {
                    AtomicFile.WriteText(files, _path, CheckpointLines.Format([.. _topicIds.Select(LineOf)]));
                    _isChanged = false;
                }
            }
            catch (DiskException failure) when (failure.IsOutOfSpace)
            {
                logger.LogDebug(failure, "No space for {Path}", _path);
            }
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

    private static string LineOf(KeyValuePair<TopicPartition, Guid> log) => string.Create(
        CultureInfo.InvariantCulture, $"{log.Key.Topic} {log.Key.Partition} {UuidText.Format(log.Value)}");

    /// <exception cref="CheckpointFormatException">The file is damaged.</exception>
    public void Read()
    {
        if (AtomicFile.ReadText(files, _path) is not { } text)
        {
            return;
        }

        foreach (var fields in CheckpointLines.Parse(_path, text, fieldsPerEntry: 3))
        {
            if (!TopicPartition.TryParse($"{fields[0]}-{fields[1]}", out var partition)
                || !UuidText.TryParse(fields[2], out var topicId))
            {
                throw new CheckpointFormatException(_path, $"\"{string.Join(' ', fields)}\" names no log");
            }

            _topicIds[partition] = topicId;
        }
    }
}
