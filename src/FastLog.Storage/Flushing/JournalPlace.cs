using FastLog.Platform;

namespace FastLog.Storage.Flushing;

/// <summary>
/// Where a log directory's commit journal lies: inside it, or on another device. There it has a new name in every run,
/// so that an old copy of the directory cannot take a later journal for its own. The directory notes the name
/// (<see cref="FormatFile"/>), so a start finds the journal whatever is configured by then.
/// </summary>
internal sealed class JournalPlace(IFileSystem files, string directory)
{
    private readonly string _inside = Path.Combine(directory, CommitJournal.FileName);
    private string? _outside = FormatFile.ReadJournal(files, directory);

    public string FilePath => _outside ?? _inside;

    public bool Exists => files.FileExists(FilePath);

    /// <summary>False in a copy of the directory, which names the same journal and leaves it to the original.</summary>
    public bool IsOwn => Path.GetFileName(_outside)?.StartsWith(OwnPrefix, StringComparison.Ordinal) != false;

    private string OwnPrefix => $"{CommitJournal.FileName}."
        + $"{ReceiptLine.CrcOf(Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory))):x8}.";

    /// <summary>A device that is not mounted is no reason to give its records up.</summary>
    /// <exception cref="LogDirectoryException">The journal lies outside and is not there.</exception>
    public void ThrowIfUnreachable()
    {
        if (_outside is not null && !Exists)
        {
            throw new LogDirectoryException(
                directory,
                $"its commit journal {_outside} is missing. Mount its device; if that is lost, delete the file "
                + "fastlog-format, and each log that may lack records is reported");
        }
    }

    /// <summary>Changes the place of a journal that is not needed any more.</summary>
    /// <param name="folder">Where the next one is made; null for inside.</param>
    public void MoveTo(string? folder)
    {
        if (folder is null && _outside is null)
        {
            return;
        }

        var next = folder is null ? null : NewPathIn(folder);
        Delete();
        FormatFile.WriteJournal(files, directory, next);
        _outside = next;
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
    public bool IsOnOwnDevice(string path) => path == _outside || path == Path.GetDirectoryName(_outside);

    /// <summary>Stops naming a journal that is not needed any more, without a call to its failed device.</summary>
    public void Leave()
    {
        FormatFile.WriteJournal(files, directory, journal: null);
        _outside = null;
    }

    public void SyncName() => files.SyncDirectory(_outside is null ? directory : Path.GetDirectoryName(_outside)!);

    // Only the first commit makes the file, and a refusal would take the directory offline then.
    private string NewPathIn(string folder)
    {
        var trial = Path.Combine(folder, OwnPrefix + "trial");
        try
        {
            files.Open(trial, FileOpenMode.OpenOrCreate).Dispose();
            files.DeleteFile(trial);
        }
        catch (DiskException failure) when (!failure.IsOutOfSpace)
        {
            throw new LogDirectoryException(directory, $"log.flush.journal.dir cannot be used: {failure.Message}");
        }
        catch (DiskException)
        {
            // Without room for a journal, commits sync the segments.
        }

        return Path.Combine(folder, $"{OwnPrefix}{NodeEnvironment.Current.NewId():N}");
    }
}
