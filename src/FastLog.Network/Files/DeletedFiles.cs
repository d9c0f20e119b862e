using System.Runtime.InteropServices;
using FastLog.Records;

namespace FastLog.Network.Files;

/// <summary>Finds open files that have lost their names, and still take their space.</summary>
internal static class DeletedFiles
{
    /// <summary>Whether a file is deleted; false where the system does not say. It asks no disk.</summary>
    public static bool IsDeleted(SafeHandle file)
    {
        try
        {
            return LinuxCalls.AreUsed
                && new FileInfo($"/proc/self/fd/{file.DangerousGetHandle()}").LinkTarget is { } path
                && path.EndsWith(" (deleted)", StringComparison.Ordinal)
                && !file.IsClosed;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
