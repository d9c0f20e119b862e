using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace FastLog.LoadGen.Limits;

/// <summary>Makes a topic cold, and leaves the rest of the machine's cache alone.</summary>
internal static partial class PageCache
{
    private const int NotNeeded = 4;

    /// <summary>Drops the clean pages of the topic's segments, and returns how many segments there are.</summary>
    public static int Drop(string logFolder, string topic)
    {
        var paths = Directory.EnumerateDirectories(logFolder, $"{topic}-*")
            .SelectMany(partition => Directory.EnumerateFiles(partition, "*.log")).ToList();
        foreach (var path in paths)
        {
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite);
            _ = Advise(file, 0, 0, NotNeeded);
        }

        return paths.Count;
    }

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    private static partial int Advise(SafeFileHandle file, long position, long length, int advice);
}
