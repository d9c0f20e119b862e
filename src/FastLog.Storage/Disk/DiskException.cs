using System.Runtime.InteropServices;

namespace FastLog.Storage;

/// <summary>A disk operation failed. The one exception that <see cref="IFileSystem"/> and <see cref="IFile"/> throw.</summary>
public sealed class DiskException : IOException
{
    /// <summary>errno: the device failed.</summary>
    public const int InputOutputError = 5;

    /// <summary>errno: no space left on the device.</summary>
    public const int OutOfSpace = 28;

    /// <summary>errno: no such file.</summary>
    internal const int NoSuchFile = 2;

    private const int NoDirectory = 20;
    private const int IsDirectory = 21;
    private const int TooManyFilesInSystem = 23;
    private const int TooManyFilesInProcess = 24;
    private const int BadChecksum = 74;
    private const int BadStructure = 117;
    private const int QuotaExceeded = 122;

    /// <summary>Names the operation, the path and the errno.</summary>
    public DiskException(string operation, string path, int errorNumber, Exception? inner = null)
        : base($"{operation} of {path} failed with errno {errorNumber} ({TextOf(errorNumber, inner)})", inner)
    {
        Operation = operation;
        Path = path;
        ErrorNumber = errorNumber;
        IsFinal = inner is DiskException { IsFinal: true };
    }

    /// <summary>The operation that failed, by its system call's name.</summary>
    public string Operation { get; }

    /// <summary>The file or directory it was about.</summary>
    public string Path { get; }

    /// <summary>errno.</summary>
    public int ErrorNumber { get; }

    /// <summary>The file or directory does not exist.</summary>
    public bool IsNotFound => !IsFinal && ErrorNumber == NoSuchFile;

    /// <summary>
    /// The disk or the quota is full: the one failure that may pass by itself. Never said of a sync: with delayed
    /// allocation a full disk (ENOSPC) or quota (EDQUOT) may show only there, and the kernel then drops the pages it could
    /// not write and marks them clean. A second sync would succeed without them, so a failed one is final whatever its reason.
    /// </summary>
    public bool IsOutOfSpace => !IsFinal
        && ErrorNumber is OutOfSpace or QuotaExceeded
        && Operation is not ("fdatasync" or "fsync" or "syncfs" or "sync_file_range");

    /// <summary>
    /// The one file may not be touched, or is none: another user's, as after a start as root, or a directory in its place.
    /// That says nothing about the disk, and all else on it is served on.
    /// </summary>
    public bool IsRefused =>
        !IsFinal
        && ErrorNumber is Libc.NotPermitted or Libc.PermissionDenied or NoDirectory or IsDirectory
        && Operation is "open" or "stat" or "readdir" or "unlink" or "rmdir";

    /// <summary>The device cannot read these bytes, its file system finds them wrong, or the file is gone.</summary>
    internal bool IsUnreadable => (Operation, ErrorNumber)
        is ("pread", InputOutputError or BadChecksum or BadStructure) or ("open", NoSuchFile);

    /// <summary>No descriptor was left for the file.</summary>
    internal bool IsOutOfDescriptors => !IsFinal && ErrorNumber is TooManyFilesInSystem or TooManyFilesInProcess;

    private bool IsFinal { get; init; }

    /// <summary>The same cause, met in a step that cannot be taken back. It takes the directory offline.</summary>
    internal DiskException AsFinal() => new(Operation, Path, ErrorNumber, this) { IsFinal = true };

    // The number is Linux's, and means something else to another system.
    private static string? TextOf(int errorNumber, Exception? inner) =>
        OperatingSystem.IsLinux() ? Marshal.GetPInvokeErrorMessage(errorNumber) : inner?.Message;
}
