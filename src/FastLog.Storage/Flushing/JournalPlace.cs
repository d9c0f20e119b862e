using FastLog.Platform;

namespace FastLog.Storage.Flushing;

/// <summary>
/// Where a log directory's commit journal lies: inside it, or on another device. There it has a new name in every run,
/// so that an old copy of the directory cannot take a later journal for its own. The directory notes the name
/// (<see cref="FormatFile"/>), so a start finds the journal whatever is configured by then. A file of that name in the
/// directory itself comes first: that is how a backup carries its journal.
/// </summary>
internal sealed class JournalPlace(IFileSystem files, string directory)
{
    private readonly string _inside = Path.Combine(directory, CommitJournal.FileName);
    private volatile string? _named = Find(files, directory);

    public string FilePath => _named ?? _inside;

    /// <summary>The folder on the journal's own device; null while the journal lies in the directory.</summary>
    public string? Folder => _named is { } named && !IsCarried(named) ? Path.GetDirectoryName(named) : null;

    public bool Exists => files.FileExists(FilePath);

    /// <summary>False in a copy of the directory, which names the same journal and leaves it to the original.</summary>
    public bool IsOwn => Folder is null || Path.GetFileName(FilePath).StartsWith(OwnPrefix, StringComparison.Ordinal);

    private string OwnPrefix => $"{CommitJournal.FileName}."
        + $"{ReceiptLine.CrcOf(Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory))):x8}.";

    /// <summary>Refuses a start before it has changed anything.</summary>
    /// <param name="folder">Where the next journal is to be made; null for inside.</param>
    /// <exception cref="LogDirectoryException">The last journal is missing, or the next cannot be made.</exception>
    public void CheckStart(string? folder)
    {
        // A device that is not mounted is no reason to give its records up.
        if (_named is not null && new JournalGuard(files, directory).Exists && !Exists)
        {
            throw new LogDirectoryException(
                directory,
                $"its commit journal {_named} is missing. Mount its device, or put a copy of that file into the log "
                + "directory. If it is lost, delete the file fastlog-format; the broker then starts and reports each "
                + "log that may lack records");
        }

        // Either may be the wrong one: the original has gone on since a backup, and a copy may have been left here.
        if (FormatFile.ReadJournal(files, directory) is { } original && original != _named
            && Path.GetFileName(original).StartsWith(OwnPrefix, StringComparison.Ordinal) && files.FileExists(original))
        {
            throw new LogDirectoryException(
                directory,
                $"has two commit journals. If it was restored from a backup, delete {original}; otherwise delete the "
                + $"copy {_named}");
        }

        if (folder is not null)
        {
            CheckWritable(folder);
        }
    }

    /// <summary>Changes the place of a journal that is not needed any more.</summary>
    /// <param name="folder">Where the next one is made; null for inside.</param>
    public void MoveTo(string? folder)
    {
        if (folder is null && _named is null)
        {
            return;
        }

        Delete();
        Name(folder is null ? null : Path.Combine(folder, $"{OwnPrefix}{NodeEnvironment.Current.NewId():N}"));
    }

    /// <summary>Deletes a replayed journal for good: a second replay would bring back what was cut since.</summary>
    public void Delete()
    {
        if (Exists && IsOwn)
        {
            files.DeleteFile(FilePath);
            SyncName();
        }
    }

    /// <summary>Whether a path is the journal's or its folder's, on a device apart from the log directory.</summary>
    public bool IsOnOwnDevice(string path) => Folder is { } folder && (path == FilePath || path == folder);

    /// <summary>Stops naming a journal that is not needed any more, without a call to its failed device.</summary>
    public void Leave() => Name(null);

    /// <summary>Has the directory's format follow its <see cref="JournalGuard"/>.</summary>
    public void WriteFormat() => Name(_named);

    public void SyncName() => files.SyncDirectory(Folder ?? directory);

    private static string? Find(IFileSystem files, string directory)
    {
        var named = FormatFile.ReadJournal(files, directory);
        var carried = named is null ? null : Path.Combine(directory, Path.GetFileName(named));
        return carried is not null && files.FileExists(carried) ? carried : named;
    }

    private bool IsCarried(string path) => path == Path.Combine(directory, Path.GetFileName(path));

    private void Name(string? path)
    {
        FormatFile.WriteJournal(files, directory, path);
        _named = path;
    }

    // Only the first commit makes the file, and a mistake in the path would show only then.
    private void CheckWritable(string folder)
    {
        var trial = Path.Combine(folder, OwnPrefix + "trial");
        try
        {
            files.Open(trial, FileOpenMode.OpenOrCreate).Dispose();
            files.DeleteFile(trial);
        }
        catch (DiskException failure) when (!failure.IsOutOfSpace)
        {
            throw new LogDirectoryException(
                directory,
                $"log.flush.journal.dir cannot be used: {failure.Message}. Mount or repair its device, or remove the "
                + "key to keep the journal in the log directory");
        }
        catch (DiskException)
        {
            // Without room for a journal, commits sync the segments.
        }
    }
}
