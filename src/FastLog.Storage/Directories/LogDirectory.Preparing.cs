using System.Collections.Concurrent;

namespace FastLog.Storage;

/// <content>Making many logs at once.</content>
public sealed partial class LogDirectory
{
    private readonly ConcurrentDictionary<TopicPartition, PreparedLog> _prepared = new();

    /// <summary>
    /// Makes the files of new logs and syncs them together: one by one, each waits for several syncs of its own.
    /// <see cref="CreateOrOpen"/> finds them ready. Logs that are there already are passed over, and so are few: what
    /// is not prepared is made when it is asked for.
    /// </summary>
    /// <param name="logs">The partitions, which nobody else asks for meanwhile.</param>
    public void Prepare(IReadOnlyCollection<NewLog> logs)
    {
        ArgumentNullException.ThrowIfNull(logs);
        if (!AreSyncedTogether(logs.Count) || IsOffline || !Space.Reserve.IsWhole)
        {
            return;
        }

        List<PreparedLog> made = [];
        try
        {
            foreach (var log in logs)
            {
                if (!_logs.ContainsKey(log.Partition) && !_files.DirectoryExists(PathOf(log.Partition)))
                {
                    made.Add(Make(log));
                }
            }

            if (!TrySyncAll())
            {
                made.ForEach(Unmake);
                return;
            }
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            // Whoever asks for one of them is told. What is half made would look like a log that was there before.
            made.ForEach(Unmake);
            return;
        }
        catch (DiskException failure)
        {
            Fail(failure);
            return;
        }

        foreach (var log in made)
        {
            _prepared[log.Partition] = log;
        }
    }

    private PreparedLog Make(in NewLog log)
    {
        var path = PathOf(log.Partition);
        Checkpoints.Remove(log.Partition);
        _files.CreateDirectory(path);
        try
        {
            new PartitionMetadataFile(_files, path).WriteUnsynced(log.TopicId);
            var store = new SegmentStore(_resources, path);
            var segment = store.Create(0, log.Config.Preallocate ? log.Config.SegmentBytes : 0);
            _resources.OpenFiles.Close(segment.Log);
            return new PreparedLog(log.Partition, log.TopicId, store, segment);
        }
        catch (DiskException)
        {
            _files.DeleteDirectory(path);
            throw;
        }
    }

    private void Unmake(PreparedLog log)
    {
        log.Segment.Log.Retire();
        _files.DeleteDirectory(PathOf(log.Partition));
    }

    private PartitionLog OpenPrepared(PreparedLog log, LogConfig config) => new(
        this,
        log.Partition,
        log.TopicId,
        log.Store,
        config,
        new LoadedLog
        {
            Segments = [log.Segment],
            Epochs = new LeaderEpochCache(),
            Producers = new ProducerStateTable(),
            LogStartOffset = 0,
            LogEndOffset = 0,
            IsStored = false,
            ScannedBytes = 0,
            CutBytes = 0,
        });

    private sealed record PreparedLog(TopicPartition Partition, Guid TopicId, SegmentStore Store, LogSegment Segment);
}

/// <summary>A log that is to be made.</summary>
/// <param name="Partition">Topic and number.</param>
/// <param name="TopicId">The topic's id.</param>
/// <param name="Config">The topic's settings.</param>
public readonly record struct NewLog(TopicPartition Partition, Guid TopicId, LogConfig Config);
