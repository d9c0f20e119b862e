using System.Runtime.InteropServices;
using FastLog.Records;
using FastLog.Storage.Disk;
using Microsoft.Win32.SafeHandles;

namespace FastLog.Storage;

/// <summary>The kernel's file system.</summary>
public sealed class PosixFileSystem : IFileSystem, ISyncAllDoubts
{
    private const int OpenDirectoryFlags = 0x80000; // O_RDONLY | O_CLOEXEC

    /// <inheritdoc/>
    public IFile Open(string path, FileOpenMode mode)
    {
        FileMode fileMode = mode switch
        {
            FileOpenMode.OpenOrCreate => FileMode.OpenOrCreate,
            FileOpenMode.CreateOrTruncate => FileMode.Create,
            _ => FileMode.Open,
        };
        FileAccess access = mode == FileOpenMode.Read ? FileAccess.Read : FileAccess.ReadWrite;
        if (fileMode != FileMode.Open && SecretFiles.Includes(path))
            SecretFiles.Create(path);
        return Run("open", path, () =>
        {
            // One plain read would leave a mark in the page cache, from which the kernel reads ahead of every later
            // reader, in any process. So each file has that switched off, and a ReadAheadWindow in its place.
            SafeFileHandle handle = File.OpenHandle(
                path, fileMode, access, FileShare.ReadWrite | FileShare.Delete, FileOptions.RandomAccess);
            KeepAccessTime(handle);
            return new PosixFile(path, handle);
        });
    }

    /// <inheritdoc/>
    public bool FileExists(string path) => Run("stat", path, () => FileStatus.IsFile(path));

    /// <inheritdoc/>
    public long FileLength(string path) => Run("stat", path, () => new FileInfo(path).Length);

    /// <inheritdoc/>
    public long FileModifiedMs(string path) =>
        Run("stat", path, () => new DateTimeOffset(File.GetLastWriteTimeUtc(path)).ToUnixTimeMilliseconds());

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => Run("stat", path, () => FileStatus.IsDirectory(path));

    /// <inheritdoc/>
    public void CreateDirectory(string path) => Run("mkdir", path, () => ClosedDirectory.Create(path));

    /// <inheritdoc/>
    public void Rename(string source, string destination)
    {
        if (Libc.Rename(source, destination) != 0)
            throw new DiskException("rename", source, Marshal.GetLastPInvokeError());
    }

    /// <inheritdoc/>
    public void DeleteFile(string path) => Run("unlink", path, () =>
    {
        try
        {
            File.Delete(path);
        }
        catch (DirectoryNotFoundException)
        {
            // It went with its folder, as a deleted segment does when its topic is deleted before the delay is over.
        }
        return true;
    });

    /// <inheritdoc/>
    public void DeleteDirectory(string path) => Run("rmdir", path, () =>
    {
        if (FileStatus.IsDirectory(path))
            Directory.Delete(path, recursive: true);
        return true;
    });

    /// <inheritdoc/>
    public void DeleteDirectoryIfEmpty(string path) => Disk.Portable.HostFiles.DeleteIfEmpty(path);

    /// <inheritdoc/>
    public IReadOnlyList<string> ListFiles(string path) =>
        Run("readdir", path, () => Directory.GetFiles(path).Select(file => Path.GetFileName(file)!).ToArray());

    /// <inheritdoc/>
    public IReadOnlyList<string> ListDirectories(string path) =>
        Run("readdir", path, () => Directory.GetDirectories(path).Select(file => Path.GetFileName(file)!).ToArray());

    /// <inheritdoc/>
    public void SyncDirectory(string path) => WithDirectory("fsync", path, Libc.Sync);

    /// <inheritdoc/>
    public void SyncAll(string path) => WithDirectory("syncfs", path, Libc.SyncFileSystem);

    // FUSE and 9p do not pass syncfs on, gVisor syncs only open files, and ZFS has reported success for a pool that
    // was suspended. So it counts only where it is known to work.
    bool ISyncAllDoubts.CanSyncAll(string path)
    {
        using var directory = new SafeFileHandle(Libc.Open(path, OpenDirectoryFlags, 0), ownsHandle: true);
        return Environment.Is64BitProcess
            && !directory.IsInvalid
            && Libc.DescribeFileSystem(directory, out var facts) == 0
            && facts.Kind is Libc.Ext4 or Libc.Xfs or Libc.Btrfs;
    }

    /// <inheritdoc/>
    public DiskSpace SpaceOf(string path)
    {
        try
        {
            DriveInfo drive = new(path);
            return new DiskSpace(drive.TotalSize, drive.AvailableFreeSpace);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new DiskException("statfs", path, DiskException.InputOutputError, failure);
        }
    }

    /// <inheritdoc/>
    public IDisposable? TryLock(string path)
    {
        try
        {
            FileStream file = new(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            if (TryLockRecords(file.SafeFileHandle))
                return file;
            file.Dispose();
            return null;
        }
        catch (IOException failure) when (failure.HResult == Libc.WouldBlock)
        {
            return null;
        }
        catch (UnauthorizedAccessException failure)
        {
            throw new DiskException("lock", path, Libc.PermissionDenied, failure);
        }
        catch (IOException failure)
        {
            throw new DiskException("lock", path, failure.HResult, failure);
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> HideSecrets(string directory) =>
        Run("readdir", directory, () => SecretFiles.Hide(directory));

    // Socket threads read cached pages. Noting the access, which RWF_NOWAIT and sendfile do too, waits for the file
    // system's journal while its disk stalls. Only the file's owner may switch that off; a refusal changes nothing.
    private static void KeepAccessTime(SafeFileHandle file)
    {
        if (LinuxCalls.AreUsed)
            _ = Libc.Control(file, Libc.SetStatusFlags, Libc.NoAccessTime);
    }

    // FileShare.None is flock, which another FastLog respects and Kafka does not see: Java locks records. A file system
    // that knows no such locks leaves us the first one.
    private static unsafe bool TryLockRecords(SafeFileHandle file)
    {
        Libc.RecordLock all = new() { Type = Libc.WriteLock };
        return Libc.Control(file, Libc.SetRecordLock, &all) == 0
            || Marshal.GetLastPInvokeError() is not (Libc.WouldBlock or Libc.PermissionDenied);
    }

    private static void WithDirectory(string operation, string path, Func<int, int> call)
    {
        int directory = Libc.Open(path, OpenDirectoryFlags, 0);
        if (directory < 0)
            throw new DiskException("open", path, Marshal.GetLastPInvokeError());
        int failure = call(directory) == 0 ? 0 : Marshal.GetLastPInvokeError();
        _ = Libc.Close(directory);
        if (failure != 0)
            throw new DiskException(operation, path, failure);
    }

    // .NET reports errno in HResult on Unix; missing files and refused access come as their own types.
    private static T Run<T>(string operation, string path, Func<T> action)
    {
        try
        {
            return action();
        }
        catch (Exception failure) when (failure is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new DiskException(operation, path, 2, failure);
        }
        catch (UnauthorizedAccessException failure)
        {
            throw new DiskException(operation, path, 13, failure);
        }
        catch (IOException failure)
        {
            throw new DiskException(operation, path, failure.HResult, failure);
        }
    }
}
