using System.CommandLine;
using FastLog.LoadGen.Suite;

namespace FastLog.LoadGen.Effects;

/// <summary><c>effects</c>: what one circumstance does to a load; <c>./runbench.sh --effects</c> calls this.</summary>
internal static class EffectsCommand
{
    private static readonly (string Name, string Title, Func<EffectsOptions, CancellationToken, Task> RunAsync)[] Rows =
    [
        ("cores", "throughput on one core and on more, with the log on a tmpfs", CoresRow.RunAsync),
        ("old-reads", "the latency of new records while old ones are read from the disk", OldReadsRow.RunAsync),
        ("scrub", "throughput with and without scrubbing", ScrubRow.RunAsync),
        ("mirror", "a mirror catches up, beside a new follower and from far away", MirrorRows.CatchUpAsync),
        ("mirror-idle", "the processor time for 10,000 mirrored partitions without traffic", MirrorRows.IdleAsync),
    ];

    private static readonly Option<string> MemoryDirectory = new("--memory-dir")
    {
        Description = "A folder on a tmpfs with 4 GB of free space, for the scenarios cores and mirror-idle.",
        DefaultValueFactory = _ => "/dev/shm",
    };

    public static Command Create()
    {
        var command = new Command("effects", "Measure what more cores, old reads, scrubbing and mirroring do.")
        {
            MemoryDirectory,
        };
        return FiguresCommand.Complete(command, Rows, ReadOptions);
    }

    private static EffectsOptions ReadOptions(ParseResult parsed)
    {
        var options = new EffectsOptions(
            Path.GetFullPath(parsed.GetRequiredValue(SuiteCommand.Server)),
            Path.GetFullPath(parsed.GetRequiredValue(SuiteCommand.DataDirectory)),
            Path.GetFullPath(parsed.GetRequiredValue(MemoryDirectory)),
            parsed.GetValue(FiguresCommand.RunsCount),
            parsed.GetValue(FiguresCommand.Scale));
        if (options is not { RunsCount: > 0, Scale: > 0 })
        {
            throw new FormatException("--runs and --records-scale must be above 0");
        }

        if (!File.Exists(options.Server))
        {
            throw new SuiteException($"{options.Server} is missing: give the executable with --server");
        }

        return options;
    }
}
