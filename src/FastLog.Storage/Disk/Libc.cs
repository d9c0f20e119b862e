using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace FastLog.Storage;

/// <summary>The system calls that .NET has no allocation-free or exact counterpart for.</summary>
internal static unsafe partial class Libc
{
    public const int NotPermitted = 1;
    public const int Interrupted = 4;
    public const int WouldBlock = 11;
    public const int PermissionDenied = 13;
    public const int InvalidArgument = 22;
    public const int NoSuchCall = 38;
    public const int OperationNotSupported = 95;
    public const int KeepSize = 1;
    public const int IovMax = 1024;
    public const int MayRead = 1;
    public const int Shared = 1;
    public const nint MapFailed = -1;
    public const int NotNeeded = 4;
    public const int Free = 8;
    public const int HugePages = 14;
    public const uint StartWriting = 2;
    public const uint WaitForWrites = 4;
    public const long Ext4 = 0xEF53;
    public const long Xfs = 0x58465342;
    public const long Btrfs = 0x9123683E;
    public const long Tmpfs = 0x01021994;
    public const int SetStatusFlags = 4;
    public const int NoAccessTime = 0x40000;

    /// <summary>O_WRONLY | O_CLOEXEC | O_DIRECT; null on processors whose number for the last is not known here.</summary>
    public static int? DirectWriteFlags => RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 0x80001 | 0x4000,
        Architecture.Arm64 => 0x80001 | 0x10000,
        _ => null,
    };

    [StructLayout(LayoutKind.Sequential)]
    public struct IoVector
    {
        public void* Base;
        public nuint Length;
    }

    public const int FilesLimit = 7;

    [StructLayout(LayoutKind.Sequential)]
    public struct ResourceLimit
    {
        public ulong Soft;
        public ulong Hard;
    }

    // F_OFD_SETLK: excludes whoever asks for a POSIX record lock, and is not lost when another descriptor is closed.
    public const int SetRecordLock = 37;
    public const short WriteLock = 1;

    /// <summary>struct flock: from a start, for a length; 0 means the whole file.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct RecordLock
    {
        public short Type;
        public short Whence;
        public long Start;
        public long Length;
        public int Process;
    }

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    public static partial int Control(SafeFileHandle file, int command, RecordLock* recordLock);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    public static partial int Control(SafeFileHandle file, int command, int flags);

    [LibraryImport("libc", EntryPoint = "getrlimit", SetLastError = true)]
    public static partial int GetLimit(int resource, out ResourceLimit limit);

    [LibraryImport("libc", EntryPoint = "pwritev", SetLastError = true)]
    public static partial nint WriteGathered(SafeFileHandle file, IoVector* vectors, int count, long position);

    [LibraryImport("libc", EntryPoint = "pwrite", SetLastError = true)]
    public static partial nint Write(SafeFileHandle file, byte* bytes, nuint count, long position);

    [LibraryImport("libc", EntryPoint = "pread", SetLastError = true)]
    public static partial nint Read(SafeFileHandle file, byte* bytes, nuint count, long position);

    // SEEK_END.
    public const int FromEnd = 2;

    [LibraryImport("libc", EntryPoint = "lseek", SetLastError = true)]
    public static partial long Seek(SafeFileHandle file, long offset, int whence);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    public static partial int SyncData(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "sync_file_range", SetLastError = true)]
    public static partial int SyncRange(SafeFileHandle file, long position, long length, uint flags);

    [LibraryImport("libc", EntryPoint = "ftruncate", SetLastError = true)]
    public static partial int Truncate(SafeFileHandle file, long length);

    [LibraryImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    public static partial int Allocate(SafeFileHandle file, int mode, long offset, long length);

    /// <summary>The start of struct statfs on 64-bit Linux.</summary>
    [StructLayout(LayoutKind.Sequential, Size = 120)]
    public struct FileSystemFacts
    {
        public long Kind;
        public long BlockBytes;
        public long Blocks;
        public long FreeBlocks;
        public long AvailableBlocks;
    }

    [LibraryImport("libc", EntryPoint = "fstatfs")]
    public static partial int DescribeFileSystem(SafeFileHandle file, out FileSystemFacts facts);

    [LibraryImport("libc", EntryPoint = "madvise")]
    public static partial int AdviseMemory(byte* start, nuint length, int advice);

    [LibraryImport("libc", EntryPoint = "mmap")]
    public static partial nint Map(nint start, nuint length, int rights, int flags, SafeFileHandle file, long position);

    [LibraryImport("libc", EntryPoint = "munmap")]
    public static partial int Unmap(nint start, nuint length);

    [LibraryImport("libc", EntryPoint = "mincore")]
    public static partial int FindCachedPages(nint start, nuint length, Span<byte> pages);

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    public static partial int Advise(SafeFileHandle file, long position, long length, int advice);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Open(string path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    public static partial int Sync(int file);

    [LibraryImport("libc", EntryPoint = "syncfs", SetLastError = true)]
    public static partial int SyncFileSystem(int file);

    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    public static partial int Close(int file);

    [LibraryImport("libc", EntryPoint = "rename", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Rename(string source, string destination);
}
