using FastLog.Storage.Disk.Portable;
using Microsoft.Win32.SafeHandles;

namespace FastLog.Testing.Disk;

/// <summary>
/// The files of this machine under the rules of Windows, and of its strictest file systems: a name that is deleted
/// stays taken while its file is open. What Windows would refuse throws, and is kept in <see cref="Refusals"/>, since
/// the caller may swallow the exception.
/// </summary>
public sealed class WindowsRules : HostFiles
{
    private const int SharingViolation = unchecked((int)0x80070020);

    private readonly Lock _lock = new();
    private readonly List<Opening> _openings = [];
    private readonly List<string> _refusals = [];

    /// <summary>What was refused. A lock that is taken is an answer, and not among them.</summary>
    public IReadOnlyList<string> Refusals
    {
        get
        {
            lock (_lock)
            {
                return [.. _refusals];
            }
        }
    }

    /// <summary>The paths of the handles that are not closed.</summary>
    public IReadOnlyList<string> OpenPaths
    {
        get
        {
            lock (_lock)
            {
                return [.. OpenNow().Select(opening => opening.Path)];
            }
        }
    }

    public override SafeFileHandle Open(string path, FileMode mode, FileAccess access, FileShare share)
    {
        lock (_lock)
        {
            CheckName(path);
            RefuseIf(Directory.Exists(path), $"opening the directory {path}, as for a sync");
            var others = OpenAs(path);
            RefuseIf(others.Any(other => other.IsDeleted), $"opening {path}, which is deleted and still open");
            if (others.Any(other => !Allows(other.Share, access) || !Allows(share, other.Access)))
            {
                RefuseIf(share != FileShare.None, $"opening {path}, which is open and not shared so");
                throw new IOException($"{path} is locked", SharingViolation);
            }

            var handle = base.Open(path, mode, access, share);
            _openings.Add(new Opening(handle, access, share) { Path = path });
            return handle;
        }
    }

    public override void Move(string source, string destination)
    {
        lock (_lock)
        {
            CheckName(destination);
            RefuseIf(OpenBelow(source).Count > 0, $"renaming the directory {source}, which has open files");
            RefuseIf(!OpenAs(source).All(SharesDelete), $"renaming {source}, which is open and not shared so");
            RefuseIf(OpenAs(destination).Count > 0, $"replacing {destination}, which is open");
            base.Move(source, destination);
            OpenAs(source).ForEach(opening => opening.Path = destination);
        }
    }

    public override void Delete(string path)
    {
        lock (_lock)
        {
            RefuseIf(OpenBelow(path).Count > 0, $"deleting the directory {path}, which has open files");
            RefuseIf(!OpenAs(path).All(SharesDelete), $"deleting {path}, which is open and not shared so");
            base.Delete(path);
            OpenAs(path).ForEach(opening => opening.IsDeleted = true);
        }
    }

    /// <summary>Closes what is open in a directory, as the end of a process does.</summary>
    public void CloseAll(string directory)
    {
        lock (_lock)
        {
            OpenBelow(directory).ForEach(opening => opening.Handle.Dispose());
        }
    }

    private static bool SharesDelete(Opening opening) => opening.Share.HasFlag(FileShare.Delete);

    // Read and Write have the same numbers in both.
    private static bool Allows(FileShare share, FileAccess access) => share.HasFlag((FileShare)access);

    private List<Opening> OpenNow()
    {
        _openings.RemoveAll(opening => opening.Handle.IsClosed);
        return _openings;
    }

    private List<Opening> OpenAs(string path) => OpenNow().FindAll(opening => opening.Path == path);

    private List<Opening> OpenBelow(string path) =>
        OpenNow().FindAll(opening => opening.Path.StartsWith($"{path}/", StringComparison.Ordinal));

    private void CheckName(string path) => RefuseIf(
        path.Split('/').Any(name => name.AsSpan().ContainsAny("<>:\"\\|?*") || name is [.., '.' or ' ']),
        $"the name {path}");

    private void RefuseIf(bool isRefused, string what)
    {
        if (isRefused)
        {
            _refusals.Add(what);
            throw new UnauthorizedAccessException($"Windows refuses {what}");
        }
    }

    private sealed record Opening(SafeFileHandle Handle, FileAccess Access, FileShare Share)
    {
        public required string Path { get; set; }

        public bool IsDeleted { get; set; }
    }
}
