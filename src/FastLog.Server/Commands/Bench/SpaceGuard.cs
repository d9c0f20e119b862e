using System.Diagnostics;

namespace FastLog.Server.Commands.Bench;

/// <summary>Holds the nodes of a benchmark to their <see cref="SpacePlan"/> where retention is too slow.</summary>
internal static class SpaceGuard
{
    private static readonly TimeSpan DeletingTimeMax = TimeSpan.FromMilliseconds(500);

    /// <exception cref="IOException">The segments take more than the plan allows.</exception>
    public static void Enforce(string folder, SpacePlan plan)
    {
        // Exists reads the length too, so a file that is deleted after it does no harm.
        var segments = new DirectoryInfo(folder).EnumerateFiles("*.log*", SearchOption.AllDirectories)
            .Where(file => file.Exists).Select(file => (file.FullName, file.Length)).ToList();
        var bytes = segments.Sum(segment => segment.Length);
        if (bytes > plan.RecordBytesMax)
        {
            throw new IOException(
                $"records arrived faster than old ones were deleted, and filled {plan.Gigabytes} GB: raise --space-gb");
        }

        // A busy node may take half a minute to remove the segments that retention has discarded.
        var deleting = new Stopwatch();
        foreach (var (path, length) in segments.Where(segment => Path.GetExtension(segment.FullName) == ".deleted"))
        {
            if (bytes <= plan.RecordBytesMax / 3 || deleting.Elapsed > DeletingTimeMax)
            {
                return;
            }

            deleting.Start();
            try
            {
                File.Delete(path);
            }
            catch (DirectoryNotFoundException)
            {
                // Its topic was deleted meanwhile.
            }

            bytes -= length;
        }
    }
}
