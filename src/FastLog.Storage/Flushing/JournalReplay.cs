using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>
/// After an unclean stop: puts the bytes that the commit journal vouches for where they belong and syncs them, before
/// any log is opened. They may be there already, in part or all; writing them again is harmless. What belongs to a log that
/// may not be opened is kept in a journal of its own until a start finds the log well; no stop is a clean one before.
/// </summary>
internal sealed class JournalReplay(IFileSystem files, string directory, ILogger logger)
{
    private const string KeptPrefix = CommitJournal.FileName + "-";

    // Holds several of the largest entries. Most of a half is never used, so it is not read at once.
    private const int WindowBytes = 1024 * 1024;

    private readonly Dictionary<string, List<Found>> _found = [];
    private readonly List<Found> _refused = [];
    private byte[] _window = [];
    private long _writtenBytes;
    private int _entriesCount;

    // Its bytes stay in the file, which may have hundreds of megabytes.
    private readonly record struct Found(JournalEntry Entry, long Position, int SizeInBytes);

    /// <exception cref="LogCorruptException">The journal's header is damaged.</exception>
    /// <exception cref="DiskException">The disk failed or is full: the directory cannot be opened.</exception>
    public void Run()
    {
        string[] kept = [.. files.ListFiles(directory).Where(name => name.StartsWith(KeptPrefix, StringComparison.Ordinal))];
        foreach (string name in kept)
        {
            Replay(Path.Combine(directory, name));
            files.DeleteFile(Path.Combine(directory, name));
        }
        // Else it might be replayed once more, over what the logs have become by then.
        if (kept.Length > 0)
            files.SyncDirectory(directory);
        string path = Path.Combine(directory, CommitJournal.FileName);
        if (files.FileExists(path))
            Replay(path);
    }

    private void Replay(string path)
    {
        _found.Clear();
        _refused.Clear();
        using IFile journal = files.Open(path, FileOpenMode.Read);
        if (JournalHeader.Read(journal) is not { } header)
            return;
        _window = new byte[Math.Min(journal.Length, WindowBytes)];
        Collect(journal, header, JournalHeader.BlockBytes);
        Collect(journal, header, JournalHeader.BlockBytes + (long)header.HalfBytes);
        int logsCount = 0;
        foreach ((string name, List<Found> entries) in _found)
        {
            entries.Sort((left, right) => left.Entry.Sequence.CompareTo(right.Entry.Sequence));
            logsCount += TryApplyOrKeep(journal, name, entries) ? 1 : 0;
        }
        if (_refused.Count > 0)
            Keep(journal);
        if (logsCount > 0)
        {
            logger.LogInformation(
                "Replayed the commit journal of {Path}: {Entries} entries, {Bytes} bytes, {Logs} logs",
                directory, _entriesCount, _writtenBytes, logsCount);
        }
    }

    private bool TryApplyOrKeep(IFile journal, string name, List<Found> entries)
    {
        try
        {
            return TryApply(journal, name, entries);
        }
        catch (DiskException refusal) when (refusal.IsRefused)
        {
            logger.LogWarning("{Problem}. What the commit journal holds of {Log} is kept for a later start", refusal.Message, name);
            _refused.AddRange(entries);
            return false;
        }
    }

    private void Keep(IFile journal)
    {
        string path = Path.Combine(directory, $"{KeptPrefix}{Guid.NewGuid():N}");
        string temporary = path + AtomicFile.TemporarySuffix;
        using (IFile file = files.Open(temporary, FileOpenMode.CreateOrTruncate))
        {
            long position = JournalHeader.BlockBytes;
            foreach (Found found in _refused.OrderBy(found => found.Entry.Sequence))
            {
                file.Write(position, Read(journal, found, out _));
                position += found.SizeInBytes;
            }
            new JournalHeader(_refused[0].Entry.Generation, (int)(position - JournalHeader.BlockBytes)).Write(file);
        }
        files.Rename(temporary, path);
        files.SyncDirectory(directory);
    }

    // Entries follow each other with rising sequence numbers; what is left of an earlier time does not. The one that
    // starts a half names no log, so nothing is done about it.
    private void Collect(IFile file, in JournalHeader header, long position)
    {
        long end = Math.Min(file.Length, position + header.HalfBytes);
        long sequence = 0;
        for (int at = -1; at != 0 && position < end; position += at)
        {
            int length = file.Read(position, _window.AsSpan(0, (int)Math.Min(end - position, _window.Length)));
            at = 0;
            while (JournalEntry.TryRead(_window.AsSpan(at, length - at), out JournalEntry entry, out string name, out _, out int size)
                && entry.Generation == header.Generation
                && entry.Sequence > sequence)
            {
                if (!_found.TryGetValue(name, out List<Found>? entries))
                    _found[name] = entries = [];
                entries.Add(new Found(entry, position + at, size));
                sequence = entry.Sequence;
                at += size;
            }
        }
    }

    // Checked again: the page cache may have dropped it, and a bad disk may give other bytes now.
    private Span<byte> Read(IFile journal, in Found found, out ReadOnlySpan<byte> data)
    {
        Span<byte> bytes = _window.AsSpan(0, journal.Read(found.Position, _window.AsSpan(0, found.SizeInBytes)));
        return JournalEntry.TryRead(bytes, out JournalEntry entry, out _, out data, out _) && entry == found.Entry
            ? bytes
            : throw new DiskException("pread", journal.Path, DiskException.InputOutputError);
    }

    private bool TryApply(IFile journal, string name, List<Found> entries)
    {
        string path = Path.Combine(directory, name);
        if (!TopicPartition.TryParse(name, out _) || !files.DirectoryExists(path))
            return false;
        Guid topicId = ReadTopicId(path) ?? entries[^1].Entry.TopicId;
        long newest = NewestSegment(path);
        int from = entries.FindLastIndex(found => found.Entry.Kind == JournalEntryKind.Forget && found.Entry.TopicId == topicId) + 1;
        List<Found> wanted = entries[from..].FindAll(found =>
            found.Entry.Kind == JournalEntryKind.Data && found.Entry.TopicId == topicId && found.Entry.SegmentBaseOffset == newest);
        if (wanted.Count == 0)
            return false;
        using IFile file = files.Open(SegmentNames.PathOf(path, newest, SegmentNames.Log), FileOpenMode.ReadWrite);
        foreach (Found found in wanted)
        {
            Read(journal, found, out ReadOnlySpan<byte> data);
            if (JournaledRange.FindOthersBatch(file, found.Entry.Position, data) is { } position)
            {
                logger.LogWarning(
                    "{Log} was written by another broker after the commit journal, from position {Position} on: that "
                    + "data is kept, and the journal's entries for the same positions are not replayed",
                    file.Path,
                    position);
                break;
            }
            file.Write(found.Entry.Position, data);
            _writtenBytes += data.Length;
            _entriesCount++;
        }
        file.FlushData();
        return true;
    }

    // A damaged one is written anew when the log is opened. Until then the newest entry knows the id.
    private Guid? ReadTopicId(string path)
    {
        try
        {
            return new PartitionMetadataFile(files, path).Read();
        }
        catch (CheckpointFormatException)
        {
            return null;
        }
    }

    private long NewestSegment(string path)
    {
        long newest = -1;
        foreach (string name in files.ListFiles(path))
        {
            if (SegmentNames.TryParse(name, SegmentNames.Log, out long offset))
                newest = Math.Max(newest, offset);
        }
        return newest;
    }
}
