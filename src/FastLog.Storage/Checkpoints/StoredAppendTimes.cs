using FastLog.Storage.Producers;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage.Checkpoints;

/// <summary>
/// The <see cref="AppendTimes"/> of a directory's logs, for the next start. They end at the recovery points, so no
/// crash gives their offsets to other batches. Thread-safe.
/// <para>Without the file, another broker has written what lies below the recovery points, and only the timestamps tell
/// its age. So the file is written before a recovery point passes the first batch of a producer.</para>
/// </summary>
internal sealed class StoredAppendTimes(DirectoryResources resources, string directory)
{
    private readonly Lock _lock = new();
    private readonly AppendTimesFile _file = new(resources.Files, directory);
    private Dictionary<TopicPartition, (Guid TopicId, AppendTimes Times)> _logs = [];
    private bool _exists;
    private bool _isChanged;
    private long? _writtenMs;

    /// <summary>Reads the file.</summary>
    /// <param name="found">The logs that have a folder.</param>
    /// <param name="recoveryPoints">Their recovery points.</param>
    public void Load(IEnumerable<TopicPartition> found, OffsetCheckpoints recoveryPoints)
    {
        lock (_lock)
        {
            _exists = _file.TryRead(out var stored, out var damage) && _file.Exists;
            if (damage is not null)
            {
                resources.Logger.LogWarning("{Problem}. The broker continues without the file", damage.Message);
                _isChanged = true;
            }

            _logs = [];
            foreach (var partition in found)
            {
                if (stored.TryGetValue(partition, out var log))
                {
                    _logs[partition] = log;
                }
                else if (!_exists && recoveryPoints[partition] > 0)
                {
                    _logs[partition] = (Guid.Empty, new AppendTimes());
                    _logs[partition].Times.NoteUntimed(recoveryPoints[partition]);
                }
            }
        }
    }

    /// <summary>What is stored of a log. Kafka and earlier releases leave the file alone when a topic is made anew.
    /// </summary>
    public AppendTimes? Find(TopicPartition partition, Guid topicId)
    {
        lock (_lock)
        {
            return _logs.TryGetValue(partition, out var log) && (log.TopicId == topicId || log.TopicId == Guid.Empty)
                ? log.Times.Before(long.MaxValue)
                : null;
        }
    }

    /// <summary>Writes the times of the open logs if they have changed, at most once in the time between two marks.
    /// </summary>
    /// <param name="logs">Their times up to their recovery points. It is enumerated under the lock that a cut takes, so
    /// nothing is kept of what was cut.</param>
    /// <param name="isLast">The directory is being closed, so it is not too early.</param>
    public void Write(IEnumerable<(TopicPartition Partition, Guid TopicId, AppendTimes Times)> logs, bool isLast)
    {
        lock (_lock)
        {
            var stepMs = AppendTimes.StepMsOf(resources.ProducerIdExpirationMs);
            if (!isLast && _writtenMs is { } writtenMs && Math.Abs(resources.NowMs - writtenMs) < stepMs)
            {
                return;
            }

            foreach (var (partition, topicId, times) in logs)
            {
                var stored = Find(partition, topicId) ?? new AppendTimes();
                if (!times.Encode(nowMs: 0).AsSpan().SequenceEqual(stored.Encode(nowMs: 0)))
                {
                    _logs[partition] = (topicId, times);
                    _isChanged |= _exists || times.HasProducers;
                }
            }

            if (_isChanged && TryWrite())
            {
                _writtenMs = resources.NowMs;
            }
        }
    }

    /// <summary>Returns once no crash can bring back the times of batches from an offset on.</summary>
    public void Lower(TopicPartition partition, long endOffset)
    {
        lock (_lock)
        {
            if (_logs.TryGetValue(partition, out var log) && log.Times.EndOffset > endOffset)
            {
                log.Times.CutTo(endOffset);
                if (_exists && !TryWrite())
                {
                    _file.Delete();
                    (_exists, _isChanged, _writtenMs) = (false, true, null);
                }
            }
        }
    }

    /// <summary>Forgets logs that are gone. The file follows with its next change.</summary>
    public void Drop(IEnumerable<TopicPartition> partitions)
    {
        lock (_lock)
        {
            foreach (var partition in partitions)
            {
                _logs.Remove(partition);
            }
        }
    }

    // Recovery points and cuts must go on, also on a full disk.
    private bool TryWrite()
    {
        try
        {
            _isChanged = !_file.TryWrite(_logs);
        }
        catch (DiskException refusal) when (refusal.IsRefused)
        {
            resources.ReportFailedFile(refusal);
            _isChanged = true;
        }

        _exists |= !_isChanged;
        return !_isChanged;
    }
}
