using Microsoft.Win32.SafeHandles;

namespace FastLog.Storage.Disk.Portable;

/// <summary>The calls of .NET that Windows refuses while files are open. A test overrides them to refuse the same.
/// </summary>
public class HostFiles
{
    private const int AttemptsMax = 20;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>Opens a file.</summary>
    public virtual SafeFileHandle Open(string path, FileMode mode, FileAccess access, FileShare share) =>
        File.OpenHandle(path, mode, access, share);

    /// <summary>Renames a directory, or a file in the place of another.</summary>
    public virtual void Move(string source, string destination) => Insist(() =>
    {
        if (FileStatus.IsDirectory(source))
        {
            Directory.Move(source, destination);
        }
        else
        {
            File.Move(source, destination, overwrite: true);
        }
    });

    /// <summary>Removes a file, or a directory with all it holds.</summary>
    public virtual void Delete(string path) => Insist(() =>
    {
        if (FileStatus.IsDirectory(path))
        {
            Directory.Delete(path, recursive: true);
        }
        else
        {
            File.Delete(path);
        }
    });

    internal static void DeleteIfEmpty(string directory)
    {
        try
        {
            Directory.Delete(directory, recursive: false);
        }
        catch (Exception failure) when (HostErrors.Includes(failure))
        {
            // It holds something, or is gone already.
        }
    }

    // Virus scanners and the search index of Windows open new files for a moment.
    private static void Insist(Action change)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                change();
                return;
            }
            catch (Exception failure) when (attempt < AttemptsMax && HostErrors.MayPass(failure))
            {
                Thread.Sleep(Pause);
            }
        }
    }
}
