namespace FastLog.Storage.Disk.Portable;

/// <summary>Reads the failures of .NET's file calls. Their HResult is a Win32 error on Windows, and else the system's
/// errno.</summary>
internal static class HostErrors
{
    private const int WindowsAccessDenied = unchecked((int)0x80070005);
    private const int WindowsSharingViolation = unchecked((int)0x80070020);
    private const int WindowsLockViolation = unchecked((int)0x80070021);
    private const int WindowsHandleDiskFull = unchecked((int)0x80070027);
    private const int WindowsDiskFull = unchecked((int)0x80070070);
    private const int WindowsDirectoryNotEmpty = unchecked((int)0x80070091);
    private const int MacWouldBlock = 35;
    private const int MacQuotaExceeded = 69;

    // Up to here macOS and Linux number their errors alike.
    private const int SharedErrorMax = 34;

    /// <summary>Whether it is a failure of the disk, and no mistake of the caller.</summary>
    public static bool Includes(Exception failure) =>
        failure is (IOException and not DiskException) or UnauthorizedAccessException;

    /// <summary>Whether somebody else has the file open, and shares it with nobody.</summary>
    public static bool IsLocked(IOException failure) =>
        failure.HResult is WindowsSharingViolation or WindowsLockViolation or MacWouldBlock or Libc.WouldBlock;

    /// <summary>Whether Windows may have refused only because another program has a file open.</summary>
    public static bool MayPass(Exception failure) =>
        OperatingSystem.IsWindows()
        && failure.HResult is WindowsAccessDenied or WindowsSharingViolation or WindowsDirectoryNotEmpty;

    /// <summary>The failure with Linux's errno, by which storage decides.</summary>
    public static DiskException Of(string operation, string path, Exception failure) => new(
        operation,
        path,
        failure switch
        {
            FileNotFoundException or DirectoryNotFoundException => DiskException.NoSuchFile,
            UnauthorizedAccessException => Libc.PermissionDenied,
            { HResult: WindowsDiskFull or WindowsHandleDiskFull or MacQuotaExceeded } => DiskException.OutOfSpace,
            { HResult: > 0 and <= SharedErrorMax } => failure.HResult,
            _ => DiskException.InputOutputError,
        },
        failure);
}
