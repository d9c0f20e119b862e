using System.Collections.Concurrent;
using FastLog.Storage.Producers;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage.Checkpoints;

/// <summary>
/// The <see cref="AppendTimes"/> of a directory's logs, for the next start. They end at the recovery points, so no
/// crash gives their offsets to other batches. Thread-safe.
/// <para>Without the file, another broker has written what lies below the recovery points, and only the timestamps tell
/// its age. So the file is written before a recovery point passes the first batch of a producer.</para>
/// </summary>
public sealed class StoredAppendTimes(DirectoryResources resources, string directory)
{
    private readonly Lock _lock = new();
    private readonly AppendTimesFile _file = new(resources.Files, directory);

    // The logs whose times must not wait for the next mark, each until it is stored up to an offset.
    private readonly ConcurrentDictionary<TopicPartition, long> _hurried = [];
    private Dictionary<TopicPartition, (Guid TopicId, AppendTimes Times)> _logs = [];
    private bool _exists;
    private bool _isChanged;
    private long? _writtenMs;

    private long StepMs => AppendTimes.StepMsOf(resources.ProducerIdExpirationMs);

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

            // Batches that the file lacks came within a step after it was written, or a checkpoint would have written
            // it again. If another broker has written them since, this mark is too early, and their timestamps count.
            var latestMs = Math.Min(stored.WrittenMs + StepMs, resources.NowMs);
            var isRecent = _exists && resources.NowMs - latestMs < resources.ProducerIdExpirationMs;
            _logs = [];
            foreach (var partition in found)
            {
                var (topicId, times) = stored.Logs.GetValueOrDefault(partition, (Guid.Empty, new AppendTimes()));
                if (isRecent)
                {
                    times.Note(recoveryPoints[partition], latestMs, resources.ProducerIdExpirationMs);
                }
                else if (recoveryPoints[partition] > times.EndOffset)
                {
                    times.NoteUntimed(recoveryPoints[partition]);
                }

                if (times.EndOffset > 0)
                {
                    _logs[partition] = (topicId, times);
                }
            }
        }
    }

    /// <summary>What is stored of a log; null for nothing.</summary>
    public AppendTimes? Find(TopicPartition partition, Guid topicId, long recoveryPoint)
    {
        lock (_lock)
        {
            if (!_logs.TryGetValue(partition, out var log))
            {
                return null;
            }

            if (log.TopicId == topicId || log.TopicId == Guid.Empty)
            {
                return log.Times.Before(long.MaxValue);
            }

            // Kafka and earlier releases leave the file alone when a topic is made anew.
            var times = new AppendTimes();
            times.NoteUntimed(recoveryPoint);
            return times;
        }
    }

    /// <summary>Has checkpoints write the file until it has a log's times up to an offset. It waits for no disk.
    /// </summary>
    public void Hurry(TopicPartition partition, long endOffset = 0) => _hurried[partition] = endOffset;

    /// <summary>Writes the times of the open logs if they have changed, at most once in the time between two marks.
    /// </summary>
    /// <param name="logs">Their times up to their recovery points. It is enumerated under the lock that a cut takes, so
    /// nothing is kept of what was cut.</param>
    /// <param name="isLast">The directory is being closed, so it is not too early.</param>
    public void Write(IEnumerable<(TopicPartition Partition, Guid TopicId, AppendTimes Times)> logs, bool isLast)
    {
        lock (_lock)
        {
            if (!isLast && _hurried.IsEmpty && _writtenMs is { } lastMs && Math.Abs(resources.NowMs - lastMs) < StepMs)
            {
                return;
            }

            foreach (var (partition, topicId, times) in logs)
            {
                if (_logs.TryGetValue(partition, out var stored)
                    ? stored.TopicId != topicId || !times.Encode(0).AsSpan().SequenceEqual(stored.Times.Encode(0))
                    : times.EndOffset > 0)
                {
                    _logs[partition] = (topicId, times);
                    _isChanged |= _exists || times.HasProducers;
                }

                if (_hurried.TryGetValue(partition, out var endOffset) && times.EndOffset >= endOffset)
                {
                    _hurried.TryRemove(new(partition, endOffset));
                }
            }

            if (_isChanged && TryWrite())
            {
                _writtenMs = resources.NowMs;
            }
        }
    }

    /// <summary>Forgets the times of a log's batches from an offset on, because others will take their place.</summary>
    public void Lower(TopicPartition partition, long endOffset)
    {
        lock (_lock)
        {
            _hurried.TryRemove(partition, out _);
            if (_logs.TryGetValue(partition, out var log) && log.Times.EndOffset > endOffset)
            {
                // A recent mark that a crash brings back keeps the new batches' producers long enough for any retry.
                // So the usual cut, of which there can be thousands at once, leaves the file to the next checkpoint.
                var soon = log.Times.Before(long.MaxValue)
                    .Expire(resources.NowMs, resources.ProducerIdExpirationMs / 2);
                log.Times.CutTo(endOffset);
                WriteAtNextCheckpoint();
                if (_exists && soon.OldEndOffset > endOffset)
                {
                    TryWrite();
                }
            }
        }
    }

    /// <summary>Forgets logs that are gone. The file follows before the next recovery point.</summary>
    public void Drop(IEnumerable<TopicPartition> partitions)
    {
        lock (_lock)
        {
            foreach (var partition in partitions)
            {
                _hurried.TryRemove(partition, out _);
                if (_logs.Remove(partition))
                {
                    WriteAtNextCheckpoint();
                }
            }
        }
    }

    private void WriteAtNextCheckpoint() => (_isChanged, _writtenMs) = (_isChanged || _exists, null);

    // Recovery points and cuts must go on, also on a full disk.
    private bool TryWrite()
    {
        try
        {
            _isChanged = !_file.TryWrite(new(resources.NowMs, _logs));
        }
        catch (DiskException refusal) when (refusal.IsRefused)
        {
            resources.ReportFailedFile(refusal);
            _isChanged = true;
        }

        _writtenMs = _isChanged ? null : _writtenMs;
        _exists |= !_isChanged;
        return !_isChanged;
    }
}
