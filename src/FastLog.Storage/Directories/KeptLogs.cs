using FastLog.Storage.Checkpoints;

namespace FastLog.Storage.Directories;

/// <summary>
/// The logs of deleted topics that a directory keeps. Their folders are named like those that wait to be removed, so
/// Kafka and earlier releases remove them. Thread-safe; no disk is called under its lock.
/// </summary>
public sealed class KeptLogs
{
    // Health warns below 10 %.
    private const int FreePercentMin = 15;

    // So little makes no difference to a disk that is short of space for other reasons.
    private const int HarmlessPercentOfFree = 1;

    /// <summary>Long enough for the controller to decide on a restore, and for this broker to hear of it.</summary>
    public const long HoldMs = 60_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<Guid, KeptTopic> _topics = [];
    private readonly string _path;
    private readonly DirectoryResources _resources;
    private long _sizeInBytes;

    internal KeptLogs(string path, DirectoryResources resources) => (_path, _resources) = (path, resources);

    /// <summary>The topics of which something is kept.</summary>
    public List<Guid> TopicIds
    {
        get
        {
            lock (_lock)
            {
                return [.. _topics.Keys];
            }
        }
    }

    private long SteadyMs => (long)_resources.Time.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>The logs of a topic.</summary>
    public List<KeptLog> Of(Guid topicId)
    {
        lock (_lock)
        {
            return [.. _topics.GetValueOrDefault(topicId)?.Logs.Values.AsEnumerable() ?? []];
        }
    }

    /// <summary>The log of a partition under the first of these ids that has one; null for none.</summary>
    public KeptLog? Find(IEnumerable<Guid> topicIds, int index)
    {
        lock (_lock)
        {
            return topicIds.Select(id => _topics.GetValueOrDefault(id)?.Logs.GetValueOrDefault(index))
                .FirstOrDefault(log => log is not null);
        }
    }

    /// <summary>A topic is about to be restored, so its logs do not give way for a while.</summary>
    public void Hold(Guid topicId)
    {
        lock (_lock)
        {
            _topics.GetValueOrDefault(topicId)?.HeldUntilMs = SteadyMs + HoldMs;
        }
    }

    /// <summary>Whether a log still has all its segments. Waits for the disk.</summary>
    public bool IsComplete(KeptLog log) =>
        _resources.Files.DirectoryExists(PathOf(log)) && MeasureSegments(PathOf(log)) == log.SizeInBytes;

    /// <summary>Whether the disk needs the room that these logs take. Waits for the disk.</summary>
    public bool MustGiveWay()
    {
        // What is erased already goes first.
        return IsShort() && (_resources.Space.Removal.RemoveDue() == 0 || IsShort());

        bool IsShort() => _resources.Space.IsFull
            || (_resources.Space.LastMeasured is var (totalBytes, freeBytes)
                && freeBytes < totalBytes / 100 * FreePercentMin
                && Volatile.Read(ref _sizeInBytes) > freeBytes / 100 * HarmlessPercentOfFree);
    }

    /// <summary>Erases the logs of a topic to make room, unless it is held. Waits for the disk.</summary>
    public bool TryEvict(Guid topicId)
    {
        List<KeptLog> logs;
        lock (_lock)
        {
            var isHeld = _topics.GetValueOrDefault(topicId)?.HeldUntilMs > SteadyMs;
            logs = isHeld ? [] : Of(topicId).FindAll(TryTake);
        }

        logs.ForEach(RemoveFolder);
        return logs.Count > 0;
    }

    /// <summary>Erases a log that nobody needs any more. Waits for the disk.</summary>
    public void Erase(KeptLog log)
    {
        if (TryTake(log))
        {
            RemoveFolder(log);
        }
    }

    /// <summary>At a start: takes in a folder that waits to be removed, if it is a kept log.</summary>
    internal bool TryLoad(string folder) =>
        new KeptLogFile(_resources.Files, Path.Combine(_path, folder)).ReadOrEmpty() is { } log
        && log.Folder == folder
        && TryAdd(log);

    internal bool TryAdd(KeptLog log)
    {
        lock (_lock)
        {
            var topic = _topics.GetValueOrDefault(log.TopicId) ?? (_topics[log.TopicId] = new());
            var isNew = topic.Logs.TryAdd(log.Index, log);
            _sizeInBytes += isNew ? log.SizeInBytes : 0;
            return isNew;
        }
    }

    /// <summary>Whoever takes a log out is the only one to work on its folder.</summary>
    internal bool TryTake(KeptLog log)
    {
        lock (_lock)
        {
            if (!_topics.TryGetValue(log.TopicId, out var topic) || !topic.Logs.Remove(log.Index))
            {
                return false;
            }

            if (topic.Logs.Count == 0)
            {
                _topics.Remove(log.TopicId);
            }

            _sizeInBytes -= log.SizeInBytes;
            return true;
        }
    }

    internal string PathOf(KeptLog log) => Path.Combine(_path, log.Folder);

    internal long MeasureSegments(string path) => _resources.Files.ListFiles(path)
        .Where(name => SegmentNames.TryParse(name, SegmentNames.Log, out _))
        .Sum(name => _resources.Files.FileLength(Path.Combine(path, name)));

    // No sync: what a crash brings back is complete, or is found not to be.
    private void RemoveFolder(KeptLog log)
    {
        _resources.Space.Removal.Add(PathOf(log), delayMs: 0, log.SizeInBytes);
        new KeptLogFile(_resources.Files, PathOf(log)).DeleteUnsynced();
    }

    private sealed class KeptTopic
    {
        public Dictionary<int, KeptLog> Logs { get; } = [];

        public long HeldUntilMs { get; set; } = long.MinValue;
    }
}
