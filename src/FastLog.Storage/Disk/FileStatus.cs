namespace FastLog.Storage.Disk;

/// <summary>
/// Asks the system about a path. .NET's <see cref="File.Exists"/> says no after any error, and a file that a failing
/// disk hides would count as absent. Here only "no such file" means that, and every other error is thrown.
/// </summary>
internal static class FileStatus
{
    // What .NET gives after ENOENT and ENOTDIR.
    private const FileAttributes Absent = (FileAttributes)(-1);

    public static bool IsFile(string path) =>
        AttributesOf(path) is not Absent and var found && !found.HasFlag(FileAttributes.Directory);

    public static bool IsDirectory(string path) =>
        AttributesOf(path) is not Absent and var found && found.HasFlag(FileAttributes.Directory);

    private static FileAttributes AttributesOf(string path)
    {
        if (path.Length == 0)
        {
            return Absent;
        }

        var entry = new FileInfo(Path.TrimEndingDirectorySeparator(path));
        var found = entry.Attributes;
        if (found.HasFlag(FileAttributes.ReparsePoint) && !found.HasFlag(FileAttributes.Directory))
        {
            // .NET takes a link for a file when it cannot look at the target. Asking the target throws that error.
            _ = entry.ResolveLinkTarget(returnFinalTarget: true)?.Attributes;
        }

        return found;
    }
}
