using FastLog.Storage.Checkpoints;

namespace FastLog.Storage;

/// <summary>
/// What a directory notes about its logs for the next start, and the order in which the files are written.
/// <para>Concurrency: each file has its own lock, and logs are looked at under it. A cut takes that lock after it has
/// lowered the log's own offsets, so no checkpoint keeps what was cut.</para>
/// </summary>
public sealed class DirectoryCheckpoints(string path, DirectoryResources resources)
{
    public OffsetCheckpoints RecoveryPoints { get; } = new(resources, path, OffsetCheckpointFile.RecoveryPoint);

    public OffsetCheckpoints LogStarts { get; } = new(resources, path, OffsetCheckpointFile.LogStart);

    /// <summary>The last start of each log while it was not tiered, and so had deleted all before it.</summary>
    public OffsetCheckpoints UntieredStarts { get; } = new(resources, path, OffsetCheckpointFile.UntieredStart);

    public OffsetCheckpoints HighWatermarks { get; } = new(resources, path, OffsetCheckpointFile.HighWatermark);

    /// <summary>Where each log's last cleaning ended.</summary>
    public OffsetCheckpoints CleanedOffsets { get; } = new(resources, path, OffsetCheckpointFile.Cleaner);

    /// <summary>Each log's <see cref="CompactionState.TombstonesGoneBelow"/>.</summary>
    public OffsetCheckpoints TombstoneOffsets { get; } = new(resources, path, OffsetCheckpointFile.Tombstone);

    /// <summary>How far each log reached by the commit journal that was replayed last.</summary>
    public OffsetCheckpoints JournaledEnds { get; } = new(resources, path, OffsetCheckpointFile.JournaledEnd);

    public CommittedEpochs CommittedEpochs { get; } = new(resources, path);

    public StoredAppendTimes AppendTimes { get; } = new(resources, path);

    public StoredLogs StoredLogs { get; } = new(resources.Files, path, resources.Logger);

    public CleanShutdownFile CleanShutdown { get; } = new(resources.Files, path);

    public bool WasCleanShutdown { get; private set; }

    private List<OffsetCheckpoints> Ends =>
        [RecoveryPoints, HighWatermarks, CleanedOffsets, TombstoneOffsets, JournaledEnds, UntieredStarts];

    private List<OffsetCheckpoints> All => [.. Ends, LogStarts, CommittedEpochs.File];

    /// <summary>Reads all files, and drops the offsets of logs that have no folder.</summary>
    public void Load(Func<TopicPartition, bool> hasFolder)
    {
        RecoveryPoints.Load(hasFolder);
        LogStarts.Load(hasFolder, isNew: RecoveryPoints.IsEmpty);
        UntieredStarts.Load(hasFolder);
        HighWatermarks.Load(hasFolder);
        CleanedOffsets.Load(hasFolder);
        TombstoneOffsets.Load(hasFolder);
        CommittedEpochs.File.Load(hasFolder);
        StoredLogs.Load(RecoveryPoints.Absent.Keys.Union(HighWatermarks.Absent.Keys).Where(log => !log.IsMetadata));
        // A clean stop removes the guard first, so a marker beside it is from another time.
        WasCleanShutdown = CleanShutdown.Exists && !new JournalGuard(resources.Files, path).Exists;
        // After a clean stop the recovery points say as much, and another broker may have cut the logs.
        JournaledEnds.Load(partition => !WasCleanShutdown && hasFolder(partition));
        JournaledEnds.WriteDropped();
    }

    /// <summary>What a log is held against when it is opened.</summary>
    public LoadRequest RequestFor(TopicPartition partition, Guid topicId, LogConfig config, bool isClean)
    {
        // A clean stop noted the very end. A log that is not synced with each write may lose committed records.
        var usesHighWatermark = isClean ? RecoveryPoints[partition] == 0 : config.FlushMessages <= 1;
        return new LoadRequest(RecoveryPoints[partition], LogStarts[partition], isClean)
        {
            HighWatermark = Math.Max(usesHighWatermark ? HighWatermarks[partition] : 0, JournaledEnds[partition]),
            TopicId = topicId,
            CleanedOffset = CleanedOffsets[partition],
            AppendTimes = AppendTimes.Find(partition, topicId, RecoveryPoints[partition]),
            // Kafka and earlier releases do not note the start of every log each time it moves.
            NotedStart = StoredLogs.Contains(partition, topicId) ? LogStarts.FindLowest(partition) : null,
        };
    }

    /// <summary>Also writes what else a start needs to notice that a log has less than it had.</summary>
    public void WriteHighWatermarks(List<(SegmentSet Log, long Offset)> marks)
    {
        var logs = marks.ConvertAll(mark => mark.Log);
        // Beside an older list, a start takes the offset of a lost folder for that of a deleted log.
        StoredLogs.TryRestore();
        CommittedEpochs.Note(marks);
        HighWatermarks.SetAll(marks.Select(mark => Entry(mark.Log, Math.Min(mark.Offset, mark.Log.UncutEnd))));
        RaiseTombstoneOffsets(logs);
        WriteStored(logs.FindAll(log => log.DurableEndOffset > 0));
    }

    public void WriteRecoveryPoints(List<(SegmentSet Log, long Offset)> points, IEnumerable<TopicPartition> open)
    {
        // Without that list, a start takes the point of a deleted log for a sign of a lost folder.
        if (points.Exists(point => point.Offset > 0 && !point.Log.Partition.IsMetadata))
        {
            StoredLogs.TryRestore();
        }

        RecoveryPoints.SetAll(points.Select(one => Entry(one.Log, Math.Min(one.Offset, one.Log.RecoveryPoint))));
        JournaledEnds.Drop([.. open.Where(log => RecoveryPoints[log] >= JournaledEnds[log])]);
    }

    /// <summary>Lowers none: retention and DeleteRecords may both have written a start that the log lacks.</summary>
    public void WriteLogStarts(IEnumerable<(SegmentSet Log, long Offset)> starts)
    {
        try
        {
            LogStarts.SetAll(starts.Select(one => Entry(
                one.Log, Math.Max(LogStarts[one.Log.Partition], Math.Max(one.Offset, one.Log.LogStartOffset)))));
            NoteUntieredStarts(starts);
        }
        catch (Exception failure) when (failure is not DiskException)
        {
            // The disk may have the new starts, while the logs go on with the old ones.
            starts.FirstOrDefault().Log?.Home.Halt(failure);
            throw;
        }
    }

    /// <summary>After a cut, which may also lower the start.</summary>
    public void SetLogStart(SegmentSet log, long offset)
    {
        LogStarts.Set(log.Partition, offset);
        NoteUntieredStarts([(log, offset)]);
    }

    /// <summary>False when not even the reserve had room. The names of the segments tell the starts then.</summary>
    public bool TryWriteLogStarts(IEnumerable<(SegmentSet Log, long Offset)> starts)
    {
        try
        {
            WriteLogStarts(starts);
            return true;
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            resources.Space.ReportRefusal(failure);
            // Else the next start would miss the segments that go now.
            StoredLogs.Delete();
            return false;
        }
    }

    public void RaiseTombstoneOffsets(IEnumerable<SegmentSet> logs) =>
        TombstoneOffsets.RaiseAll(logs.Select(log => Entry(log, log.Compaction.TombstonesGoneBelow)));

    /// <summary>Notes that a log is here and where it starts, unless that is known or the disk is full.</summary>
    public void NoteStored(SegmentSet log)
    {
        if (!StoredLogs.Contains(log.Partition, log.TopicId))
        {
            WriteStored([log]);
        }
    }

    /// <summary>Takes over the offsets of a log that moves here. The caller holds the log's locks.</summary>
    public void Adopt(SegmentSet log)
    {
        if (LogStarts[log.Partition] != log.LogStartOffset)
        {
            LogStarts.Set(log.Partition, log.LogStartOffset);
        }

        if (log.HasUntieredStart)
        {
            UntieredStarts.Set(log.Partition, log.LogStartOffset);
        }

        if (log.NotedCleanedOffset is > 0 and var cleaned)
        {
            CleanedOffsets.Set(log.Partition, cleaned);
        }

        RaiseTombstoneOffsets([log]);
        AppendTimes.Hurry(log.Partition);
    }

    /// <summary>Notes what the checkpoints said of logs when they were put away, before they get their folders back.
    /// </summary>
    public void Restore(List<(TopicPartition Partition, KeptLog Log)> logs)
    {
        logs.ForEach(one => Remove(one.Partition));
        Set(LogStarts, log => log.StartOffset);
        Set(UntieredStarts, log => log.UntieredStart);
        Set(CleanedOffsets, log => log.CleanedOffset);
        Set(TombstoneOffsets, log => log.TombstonesGoneBelow);
        Set(HighWatermarks, log => Math.Min(log.HighWatermark, log.EndOffset));
        Set(RecoveryPoints, log => log.EndOffset);

        void Set(OffsetCheckpoints file, Func<KeptLog, long> offsetOf) =>
            file.RaiseAll(logs.Select(one => KeyValuePair.Create(one.Partition, offsetOf(one.Log))));
    }

    /// <summary>Returns once no crash can bring back a checkpoint beyond a log's new end, except its start.</summary>
    public void Lower(TopicPartition partition, long endOffset)
    {
        AppendTimes.Lower(partition, endOffset);
        Ends.ForEach(file => file.Lower(partition, endOffset));
    }

    /// <summary>Forgets a log on disk, so that a new one of its name does not start from its offsets.</summary>
    public void Remove(TopicPartition partition)
    {
        AppendTimes.Drop([partition]);
        All.ForEach(file => file.Remove(partition));
    }

    /// <summary>Forgets logs whose folders are gone. The files follow with <see cref="WriteDropped"/>.</summary>
    public void Drop(IEnumerable<TopicPartition> partitions)
    {
        List<TopicPartition> gone = [.. partitions];
        AppendTimes.Drop(gone);
        All.ForEach(file => file.Drop(gone));
    }

    public void WriteDropped() => All.ForEach(file => file.WriteDropped());

    private static KeyValuePair<TopicPartition, long> Entry(SegmentSet log, long at) => new(log.Partition, at);

    // A start holds a log against its noted start only if it is among the stored ones, so that is written second.
    private void WriteStored(List<SegmentSet> logs)
    {
        // A start that is in doubt is not noted, or the next run would take it for right.
        var settled = logs.Where(log => !log.IsBeingCut && !log.Damage.HasLostStart);
        if (LogStarts.TryCatchUp(settled.Select(log => Entry(log, log.LogStartOffset))))
        {
            StoredLogs.TryAdd(logs.Select(log => (log.Partition, log.TopicId)));
        }
    }

    // Only when a start moves: under metadata from a backup, a tiered log may look untiered for a while.
    private void NoteUntieredStarts(IEnumerable<(SegmentSet Log, long Offset)> starts) => UntieredStarts.TryCatchUp(
        from start in starts
        where start.Offset > 0 && start.Log.Config.MayBecomeTiered
        select Entry(start.Log, start.Offset));
}
