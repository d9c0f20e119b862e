namespace FastLog.Storage.Disk;

/// <summary>Makes directories that other users of the machine cannot enter, since they come to hold records. The group
/// keeps what the umask gives it: volumes in Kubernetes and backups depend on that.</summary>
internal static class ClosedDirectory
{
    private const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
        | UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute;

    /// <summary>Makes a directory and those above it. One that exists keeps its mode.</summary>
    public static DirectoryInfo Create(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            return Directory.CreateDirectory(path);
        }

        // .NET gives the mode only to the last directory of a path.
        if (Path.GetDirectoryName(path) is { Length: > 0 } parent && !Path.Exists(parent))
        {
            Create(parent);
        }

        return Directory.CreateDirectory(path, Mode);
    }
}
