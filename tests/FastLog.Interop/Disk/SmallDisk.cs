using System.Globalization;
using FastLog.Interop.Harness;
using FastLog.Testing.Programs;

namespace FastLog.Interop.Disk;

/// <summary>A file system of a few MiB in memory. Only root may make one.</summary>
internal sealed class SmallDisk : IAsyncDisposable
{
    private SmallDisk(string path) => Path = path;

    /// <summary>Where it is mounted.</summary>
    public string Path { get; }

    /// <summary>Mounts one, or skips the test where that is not allowed.</summary>
    public static async Task<SmallDisk> MountAsync(int mebibytes)
    {
        var (disk, reason) = await TryMountAsync(mebibytes);
        Needs.That(disk is not null, $"The right to mount is missing. Run as root with CAP_SYS_ADMIN. {reason.Trim()}");
        return disk;
    }

    /// <summary>Mounts one; null, with the reason, where that is not allowed.</summary>
    public static async Task<(SmallDisk? Disk, string Reason)> TryMountAsync(int mebibytes)
    {
        string path = Directory.CreateTempSubdirectory("fastlog-disk-").FullName;
        ProgramResult result = await ExternalProgram.RunAsync(
            "mount", ["-t", "tmpfs", "-o", string.Create(CultureInfo.InvariantCulture, $"size={mebibytes}m"), "tmpfs", path]);
        if (result.ExitCode == 0)
        {
            return (new SmallDisk(path), "");
        }

        Directory.Delete(path);
        return (null, result.Errors);
    }

    /// <summary>Takes all space there is, with a file of this name: in large pieces, and then in the smallest.</summary>
    public void FillUp(string name)
    {
        using var file = new FileStream(
            System.IO.Path.Combine(Path, name), FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0);
        foreach (var piece in new[] { new byte[1024 * 1024], new byte[4096] })
        {
            try
            {
                while (true)
                {
                    file.Write(piece);
                }
            }
            catch (IOException)
            {
                // Full.
            }
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await ExternalProgram.RunAsync("umount", ["-l", Path]);
        Directory.Delete(Path);
    }
}
