using FastLog.Storage.Directories;
using static System.FormattableString;

namespace FastLog.Cluster.Capacity;

/// <summary>
/// What a GB costs in the two steps of a log directory that only a few threads run. They get no load: a step
/// that always runs can still take more, by growing.
/// </summary>
internal static class SerialSteps
{
    /// <summary>The steps that ran and had bytes to store.</summary>
    public static IEnumerable<Resource> AllIn(CapacityWindow window) =>
        window.After.Directories.Keys.SelectMany(path => new[]
        {
            Describe(window, path, Resource.JournalStep, load => load.Journal),

            // The segments also get what the journal has committed.
            Describe(
                window, path, Resource.SegmentStep, load => load.Segments with { SizeInBytes = load.CommittedBytes }),
        }).OfType<Resource>();

    private static Resource? Describe(
        CapacityWindow window, string path, string kind, Func<DirectoryLoad, DirectoryLoad.Steps> steps)
    {
        var bytes = window.Rate(path, load => steps(load).SizeInBytes);
        var cores = window.Rate(path, load => steps(load).CpuSeconds);
        var busy = window.Rate(path, load => steps(load).ElapsedSeconds);
        if (bytes == 0 || busy == 0)
        {
            return null;
        }

        var cpu = cores > 0 ? Invariant($"{1e9 * cores / bytes:0.000}") : "unknown";
        var detail = Invariant($"{cpu} CPU s/GB, {1e9 * busy / bytes:0.000} elapsed s/GB");
        return new(kind, path, Math.Min(1, busy), null, $"{detail} at {Resource.ShowRate(bytes)}");
    }
}
