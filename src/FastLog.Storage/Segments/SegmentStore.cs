using System.Collections.Immutable;
using FastLog.Platform;
using FastLog.Storage.Segments;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>Makes, finds and removes the files of one log's segments; knows names, not contents.</summary>
public sealed class SegmentStore(DirectoryResources resources, string directory)
{
    private volatile string _directory = directory;

    /// <summary>Where the files lie. Another one once the folder was renamed, which leaves them where they
    /// are.</summary>
    public string Directory
    {
        get => _directory;
        set => _directory = value;
    }

    public SegmentList List => field ??= new SegmentList(this);

    public DirectoryResources Resources => resources;

    public DirectorySpace Space => resources.Space;

    public ILogger Logger => resources.Logger;

    public IFileSystem Files => resources.Files;

    public OpenSegmentFiles OpenFiles => resources.OpenFiles;

    /// <summary>Tells the open log of a file that another program has truncated, and to which length.</summary>
    public Action<SegmentFile, int>? OnTruncated { get; set; }

    /// <summary>An empty segment. What a failure left half made is taken away again.</summary>
    /// <param name="baseOffset">Its first offset.</param>
    /// <param name="preallocateBytes">Space to reserve.</param>
    /// <param name="nameEnd">What its files' names end with: nothing, or .cleaned: see <see cref="SegmentSwap"/>.</param>
    public LogSegment Create(long baseOffset, long preallocateBytes, string nameEnd = "")
    {
        List<IFile> made = new(3);
        try
        {
            foreach (string suffix in (ReadOnlySpan<string>)[SegmentNames.Log, SegmentNames.Index, SegmentNames.TimeIndex])
                made.Add(Files.Open(PathOf(baseOffset, suffix) + nameEnd, FileOpenMode.CreateOrTruncate));
            if (preallocateBytes > 0)
                made[0].Allocate(preallocateBytes);
            return Adopt(baseOffset, nameEnd, made);
        }
        catch
        {
            made.ForEach(file => file.Dispose());
            if (nameEnd.Length == 0 && made.Count > 0)
                Unmake(baseOffset);
            else
                DeleteFiles(baseOffset, nameEnd);
            throw;
        }
    }

    /// <summary>
    /// Takes back a segment that the log has not begun. Appends go on in the one before it, so its name must not return
    /// after a power cut: the start would end that segment there, and give up the records behind.
    /// </summary>
    /// <exception cref="DiskException">The directory must go offline.</exception>
    public void Unmake(long baseOffset)
    {
        try
        {
            DeleteFiles(baseOffset);
            SyncDirectory();
        }
        catch (DiskException failure) when (failure.IsOutOfSpace || failure.IsRefused)
        {
            throw failure.AsFinal();
        }
    }

    private LogSegment Adopt(long baseOffset, string nameEnd, List<IFile> made)
    {
        LogSegment segment = Make(baseOffset, nameEnd);
        using (segment.Log.Acquire())
        {
            // A cleaned segment's files stay open until they have their names. Of any other only the log file is needed soon.
            if (nameEnd.Length > 0)
                segment.Log.Adopt(made[0], made[1], made[2]);
            else
                segment.Log.Adopt(made[0]);
        }
        if (nameEnd.Length == 0)
            made[1..].ForEach(index => index.Dispose());
        segment.Index.NoteEmpty();
        segment.TimeIndex.NoteEmpty();
        segment.Appender.Publish(baseOffset, 0);
        segment.IsReady = true;
        return segment;
    }

    /// <summary>A segment whose files are there; nothing is opened. Next offset and size are still to be published.</summary>
    public LogSegment Find(long baseOffset) => Make(baseOffset, "");

    /// <summary>The length of the segment's log file, without opening it.</summary>
    public long SizeOf(long baseOffset) => Files.FileLength(PathOf(baseOffset, SegmentNames.Log));

    /// <summary>Takes the segment's files out of the log at once and off the disk later; readers may still hold them.</summary>
    public void Remove(LogSegment segment, long delayMs)
    {
        segment.Log.Retire();
        // The log file goes first: without it, leftovers of the others are nobody's.
        foreach (string suffix in SegmentNames.PerSegment)
        {
            string path = PathOf(segment.BaseOffset, suffix);
            if (!Files.FileExists(path))
                continue;
            string deleted = path + SegmentNames.Deleted;
            Space.UseReserve(() => Files.Rename(path, deleted));
            Space.Removal.Add(deleted, delayMs, suffix == SegmentNames.Log ? segment.SizeInBytes : 0);
        }
    }

    public void DeleteFiles(long baseOffset, string nameEnd = "")
    {
        foreach (string suffix in SegmentNames.PerSegment)
            Files.DeleteFile(PathOf(baseOffset, suffix) + nameEnd);
    }

    /// <summary>Tells the log, and leaves a marker for a start that comes before the repair.</summary>
    public void ReportTruncated(SegmentFile file, int foundBytes)
    {
        try
        {
            new SideFile(Files, file.PathOf(SegmentNames.Truncated)).Mark();
        }
        catch (DiskException failure) when (failure.IsOutOfSpace || failure.IsRefused || failure.IsNotFound || failure.IsOutOfDescriptors)
        {
            // No reason to give up the directory: scrubbing finds what a crash makes the log forget.
        }
        OnTruncated?.Invoke(file, foundBytes);
    }

    /// <summary>The marker that makes every start look for a segment's damage.</summary>
    public SideFile TruncationMarker(long baseOffset) => new(Files, PathOf(baseOffset, SegmentNames.Truncated));

    /// <summary>The snapshot of the producers below an offset.</summary>
    public SideFile Snapshot(long offset) => new(Files, PathOf(offset, SegmentNames.Snapshot));

    public SideFile FileOf(IndexMark mark) => new(Files, Path.Combine(_directory, mark.Name));

    /// <summary>The marks in the folder, oldest first.</summary>
    public List<IndexMark> ListMarks() => IndexMark.Among(Files.ListFiles(_directory));

    /// <summary>Deletes marks, and those of their snapshots at which none of the log's segments begins.</summary>
    public void DeleteMarks(List<IndexMark> marks, ImmutableArray<LogSegment> segments)
    {
        foreach (var mark in marks)
        {
            // Only the mark leads to the snapshot, so it goes last.
            if (!segments.Any(segment => segment.BaseOffset == mark.Offset))
            {
                Snapshot(mark.Offset).DeleteUnsynced();
            }

            FileOf(mark).DeleteUnsynced();
        }
    }

    /// <summary>The caller is about to take a lock whose holder may wait for the disk.</summary>
    public void BeforeLock() => DiskAccess.BeforeWait(resources.Disk, "a lock", _directory);

    public void SyncDirectory() => Files.SyncDirectory(_directory);

    public string PathOf(long offset, string suffix) => SegmentNames.PathOf(_directory, offset, suffix);

    /// <summary>Opens one of a segment's files; a missing index is made empty.</summary>
    public IFile OpenFile(string path, bool isIndex) =>
        Files.Open(path, isIndex ? FileOpenMode.OpenOrCreate : FileOpenMode.ReadWrite);

    /// <summary>
    /// An empty index in the place of one that may not be opened. Whoever looks at it first finds it too short and fills it
    /// from the log.
    /// </summary>
    public IFile ReplaceIndex(string path, DiskException refusal)
    {
        string deleted = path + SegmentNames.Deleted;
        try
        {
            Files.Rename(path, deleted);
        }
        catch (DiskException)
        {
            // The directory is not ours either.
            throw refusal;
        }
        // A directory that lay there is somebody's, and stays.
        if (Files.FileExists(deleted))
            Space.Removal.Add(deleted, 0);
        Logger.LogWarning("{Problem}. The index is rebuilt", refusal.Message);
        return Files.Open(path, FileOpenMode.CreateOrTruncate);
    }

    private LogSegment Make(long baseOffset, string nameEnd) =>
        new(baseOffset, new SegmentFile(this, baseOffset, nameEnd), resources.NowMs);
}
