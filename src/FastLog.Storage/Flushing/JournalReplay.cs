using FastLog.Platform;
using FastLog.Storage.Flushing;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>
/// After an unclean stop: puts the bytes that the commit journal vouches for where they belong and syncs them, before
/// any log is opened. They may be there already; writing them again is harmless. It notes how far each log had got, so
/// that recovery takes nothing below for a torn write. The entries of a log that may not be opened are kept in a
/// journal of their own, until a start can open it.
/// </summary>
internal sealed class JournalReplay(
    IFileSystem files, string directory, DirectoryCheckpoints checkpoints, ILogger logger)
{
    private readonly JournalGuard _guard = new(files, directory);
    private readonly Dictionary<TopicPartition, long> _ends = [];
    private bool _isGuarded;
    private bool _hasLoss;
    private bool _hasKept;
    private long _writtenBytes;
    private int _entriesCount;
    private int _logsCount;

    /// <summary>The logs whose entries were kept, each with the refusal of its file.</summary>
    public Dictionary<TopicPartition, DiskException> Refusals { get; } = [];

    /// <summary>Whether a guard exists that no journal explains, nor the clean stop of an earlier release.</summary>
    public static bool IsJournalMissing(IFileSystem files, string directory) =>
        new JournalGuard(files, directory).Exists
        && !new JournalPlace(files, directory).Exists
        && !files.ListFiles(directory).Any(name => name is CleanShutdownFile.Name || JournalNames.IsKept(name));

    /// <exception cref="DiskException">The disk failed or is full: the directory cannot be opened.</exception>
    public void Run(ICollection<TopicPartition> partitions)
    {
        _isGuarded = _guard.Exists;
        var place = new JournalPlace(files, directory);
        var spent = files.ListFiles(directory).Where(JournalNames.IsKept).Select(name => Path.Combine(directory, name)).ToList();
        spent.ForEach(kept => ReplayKept(kept, partitions));
        var path = place.FilePath;
        if (IsJournalMissing(files, directory))
        {
            ReportLoss(path, "is missing");
            foreach (var partition in partitions.Where(partition => !partition.IsMetadata))
            {
                _ends[partition] = JournaledLog.UnknownEnd;
            }
        }
        else if (files.FileExists(path))
        {
            Replay(path, partitions, isGuarded: _isGuarded && spent.Count == 0);
        }

        Finish(spent);
        if (!place.IsOwn && place.Exists)
        {
            logger.LogWarning(
                "{Path} was copied or renamed, so its replayed commit journal {Journal} is left in place. Delete that "
                + "file unless the original directory still exists. If the original has been running since the copy "
                + "was made, the copy may lack records",
                directory, path);
        }

        if (_logsCount > 0)
        {
            logger.LogInformation(
                "Replayed the commit journal of {Path}: {Entries} entries, {Bytes} bytes, {Logs} logs",
                directory, _entriesCount, _writtenBytes, _logsCount);
        }
    }

    // A loss is on the disk before its evidence goes, and the guard goes before the journals that explain it.
    private void Finish(List<string> spent)
    {
        var ends = _ends.Where(end => end.Value > checkpoints.RecoveryPoints[end.Key]).ToList();
        if (!checkpoints.JournaledEnds.TryCatchUp(ends) && (_hasLoss || _hasKept))
        {
            checkpoints.JournaledEnds.RaiseAll(ends);
        }

        checkpoints.StoredLogs.TryAdd([]);
        if (new CleanShutdownFile(files, directory) is { Exists: true } outdated)
        {
            outdated.Delete();
        }

        if (_hasKept)
        {
            _guard.Create();
        }
        else if (_isGuarded)
        {
            _guard.Delete();
        }

        // Else they might be replayed once more, over what the logs have become by then.
        spent.ForEach(files.DeleteFile);
        if (spent.Count > 0)
        {
            files.SyncDirectory(directory);
        }
    }

    private void Replay(string path, ICollection<TopicPartition> partitions, bool isGuarded)
    {
        CachedPages.Drop(files, path);
        using var file = files.Open(path, FileOpenMode.Read);
        var journal = new JournalReader(file).Scan();
        var survey = new JournalSurvey(journal, isGuarded);
        if (survey.HasLoss)
        {
            ReportLoss(path, survey.EndProblem ?? "has damaged entries");
        }

        foreach (var entry in survey.Entries.Where(entry => entry.Corrected is not null))
        {
            logger.LogWarning("Corrected a flipped bit in {Path}, in the entry at position {At}", path, entry.Start);
        }

        var found = survey.Entries.ToLookup(entry => entry.Name);
        var lost = survey.Lost.ToLookup(entry => entry.Line.NameCrc);
        List<FoundEntry> refused = [];
        foreach (var partition in partitions.OrderBy(partition => partition.ToString(), StringComparer.Ordinal))
        {
            var name = partition.ToString();
            // Only earlier releases journal the metadata log.
            var isExempt = partition.IsMetadata && (survey.HasReceipts || _isGuarded);
            if (found.Contains(name) || (survey.HasLoss && !isExempt))
            {
                var log = JournaledLog.Of(
                    ReadTopicId(name), found[name], lost[ReceiptLine.CrcOf(name)], survey.Unknown);
                _ends[partition] = Math.Max(_ends.GetValueOrDefault(partition), log.EndOffset);
                ApplyOrRefuse(journal, partition, log.Entries, refused);
            }
        }

        NoteMissingFolders(found);
        Keep(journal, refused);
        file.Uncache(position: 0, length: 0);
    }

    // The ends of its logs were noted when it was made, except by an earlier release.
    private void ReplayKept(string path, ICollection<TopicPartition> partitions)
    {
        using var file = files.Open(path, FileOpenMode.Read);
        var journal = new JournalReader(file).Scan();
        if (!journal.IsFull)
        {
            ReportLoss(path, "has damaged entries");
        }

        List<FoundEntry> refused = [];
        foreach (var found in journal.Entries.GroupBy(entry => entry.Name))
        {
            if (!TopicPartition.TryParse(found.Key, out var partition) || !partitions.Contains(partition))
            {
                continue;
            }

            var notedEnd = checkpoints.JournaledEnds[partition];
            if (notedEnd == 0 && journal.Header.IsRandom)
            {
                // The log was deleted or set aside, and this is another one.
                continue;
            }

            var log = JournaledLog.Of(ReadTopicId(found.Key), found, lost: [], unknown: []);
            if (notedEnd < log.EndOffset && journal.Header.IsRandom)
            {
                // An earlier release opened the log after all, and truncated it. A replay would undo that.
                continue;
            }

            if (notedEnd == 0)
            {
                _ends[partition] = journal.IsFull ? log.EndOffset : JournaledLog.UnknownEnd;
            }

            ApplyOrRefuse(journal, partition, log.Entries, refused);
        }

        Keep(journal, refused);
    }

    private void ReportLoss(string path, string problem)
    {
        _hasLoss = true;
        logger.LogError(
            "{Path} {Problem}. Each log that may lack acknowledged records is reported when it is opened",
            path,
            problem);
    }

    // A log that got its first records just before the crash is in no checkpoint yet.
    private void NoteMissingFolders(ILookup<string, FoundEntry> found)
    {
        foreach (var last in found.Select(entries => entries.Last()))
        {
            if (last.Head.Kind == JournalEntryKind.Data
                && TopicPartition.TryParse(last.Name, out var partition)
                && !partition.IsMetadata
                && !files.DirectoryExists(Path.Combine(directory, last.Name)))
            {
                checkpoints.StoredLogs.Note(partition, last.Head.TopicId);
            }
        }
    }

    private void ApplyOrRefuse(
        JournalReader journal, TopicPartition partition, List<FoundEntry> entries, List<FoundEntry> refused)
    {
        try
        {
            Apply(journal, partition, entries);
        }
        catch (DiskException refusal) when (refusal.IsRefused)
        {
            logger.LogWarning(
                "{Problem}. The commit journal's records for {Log} could not be replayed, "
                + "and are kept for a later start",
                refusal.Message,
                partition);
            refused.AddRange(entries);
            Refusals[partition] = refusal;
        }
    }

    private void Apply(JournalReader journal, TopicPartition partition, List<FoundEntry> entries)
    {
        var folder = Path.Combine(directory, partition.ToString());
        var newest = SegmentInventory.BasesOf(files.ListFiles(folder)).LastOrDefault(-1);
        var wanted = entries.FindAll(entry => entry.Head.SegmentBaseOffset == newest);
        if (wanted.Count == 0)
        {
            return;
        }

        using var file = files.Open(SegmentNames.PathOf(folder, newest, SegmentNames.Log), FileOpenMode.ReadWrite);
        foreach (var entry in wanted)
        {
            journal.Read(entry, out var data);
            var start = entry.Head.Position;
            // The guard keeps other brokers out, so with it a short segment is a damaged one. Recovery finds the hole.
            var isShort = start > file.Length && (_hasLoss || _isGuarded);
            if (!isShort && JournaledRange.FindOthersBatch(file, start, data, _isGuarded) is { } position)
            {
                YieldToOthers(partition, file, position);
                break;
            }

            JournaledRange.Write(file, start, data);
            _writtenBytes += data.Length;
            _entriesCount++;
        }

        file.FlushData();
        _logsCount++;
    }

    private void YieldToOthers(TopicPartition partition, IFile file, long position)
    {
        logger.LogWarning(
            "{Log} was written by another broker from position {Position} on, after the commit journal was last "
            + "written. That newer data is kept, and the journal's entries for the same positions are not replayed",
            file.Path,
            position);
        if (!_hasLoss && !_isGuarded)
        {
            _ends.Remove(partition);
        }
    }

    private void Keep(JournalReader journal, List<FoundEntry> refused)
    {
        if (refused.Count == 0)
        {
            return;
        }

        var path = Path.Combine(directory, $"{JournalNames.KeptPrefix}{NodeEnvironment.Current.NewId():N}");
        var temporary = path + SideFile.TemporarySuffix;
        using (var file = files.Open(temporary, FileOpenMode.CreateOrTruncate))
        {
            var sizeInBytes = 0;
            foreach (var found in refused.OrderBy(found => found.Sequence))
            {
                var bytes = journal.Read(found, out _);
                file.Write(JournalHeader.BlockBytes + sizeInBytes, bytes);
                sizeInBytes += bytes.Length;
            }

            new JournalHeader(journal.Header.Generation, sizeInBytes).Write(file);
            file.FlushData();
        }

        files.Rename(temporary, path);
        files.SyncDirectory(directory);
        _hasKept = true;
    }

    // A damaged one is written again when the log is opened. Until then the newest entry knows the id.
    private Guid? ReadTopicId(string name) =>
        new PartitionMetadataFile(files, Path.Combine(directory, name)).ReadOrEmpty();
}
