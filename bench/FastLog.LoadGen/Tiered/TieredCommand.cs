using System.CommandLine;
using FastLog.LoadGen.Suite;

namespace FastLog.LoadGen.Tiered;

/// <summary><c>tiered</c>: what tiered storage costs; <c>./runbench.sh --tiered</c> calls this.</summary>
internal static class TieredCommand
{
    private static readonly (string Name, string Title, Func<TieredOptions, CancellationToken, Task> RunAsync)[] Rows =
    [
        ("upload", "the broker's CPU for a produced GB, with and without uploads", UploadRow.RunAsync),
        ("history", "reading history from a near and a far store; requests per GB", HistoryRow.RunAsync),
        ("tail", "the latency of new records while history is read", TailRow.RunAsync),
        ("move", "moving a large partition to another broker", MoveRow.RunAsync),
        ("segments", "start and memory with many remote segments", SegmentsRow.RunAsync),
    ];

    private static readonly Option<double> MoveGigabytes = new("--move-gigabytes")
    {
        Description = "Size of the partition that is moved. The disk needs up to twice as much.",
        DefaultValueFactory = _ => 20,
    };

    private static readonly Option<string> Minio = new("--minio")
    {
        Description = "The executable of MinIO; tools/test.sh installs it.",
        DefaultValueFactory = _ => "artifacts/minio/bin/minio",
    };

    public static Command Create()
    {
        var command = new Command("tiered", "Measure tiered storage against a MinIO that is started on loopback.")
        {
            MoveGigabytes, Minio,
        };
        return FiguresCommand.Complete(command, Rows, ReadOptions);
    }

    private static TieredOptions ReadOptions(ParseResult parsed)
    {
        var options = new TieredOptions(
            Path.GetFullPath(parsed.GetRequiredValue(SuiteCommand.Server)),
            Path.GetFullPath(parsed.GetRequiredValue(Minio)),
            Path.GetFullPath(parsed.GetRequiredValue(SuiteCommand.DataDirectory)),
            parsed.GetValue(FiguresCommand.RunsCount),
            parsed.GetValue(FiguresCommand.Scale),
            parsed.GetValue(MoveGigabytes));
        if (options is not { RunsCount: > 0, Scale: > 0, MoveGigabytes: > 0 })
        {
            throw new FormatException("--runs, --records-scale and --move-gigabytes must be above 0");
        }

        if (!File.Exists(options.Minio))
        {
            throw new SuiteException($"{options.Minio} is missing: run tools/test.sh with micromamba, or give --minio");
        }

        return options;
    }
}
