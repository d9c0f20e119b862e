using System.CommandLine;
using FastLog.Load.Commands;
using FastLog.LoadGen.Suite;
using FastLog.LoadGen.Suite.Reports;
using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Targets;

namespace FastLog.LoadGen.Paced;

/// <summary>Latency at fixed shares of a disk's cap; <c>./runbench.sh --paced</c> calls this.</summary>
internal sealed class PacedCommand(Command command)
{
    private readonly Option<string[]> _scenarios = command.Optional<string[]>(
        "--scenario",
        "Run only this scenario; may be repeated. "
        + string.Join(' ', PacedScenario.All.Select(one => $"{one.Name}: {one.Title}.")))
        .AcceptOnlyFromAmong([.. PacedScenario.All.Select(one => one.Name)]);

    private readonly Option<int?> _cap = command.PositiveIfAny<int>(
        "--cap", "What the disk carries. Default: the cap of the stand's volumes.", "MB_S");

    private readonly Option<int[]> _percents = command.Optional<int[]>(
        "--percent", "Offer this share of the cap; may be repeated. Default: 40, and 8 to 100 for rates.");

    private readonly Option<int> _runs = command.Positive("--runs", "Runs of each row, in turns.", 1);
    private readonly Option<int> _seconds = command.Positive("--seconds", "How long a run is measured.", 60);
    private readonly Option<int> _lead = command.NotNegative("--lead-seconds", "Unmeasured load before a run.", 3);

    private readonly Option<int> _behind = command.Positive(
        "--behind-seconds", "How much load a late consumer or new replica has missed, and the lead of rolls.", 25);

    private readonly Option<int> _warmup = command.NotNegative(
        "--warmup-seconds", "How long each broker is offered the whole cap before its first run.", 30);

    private readonly Option<string[]> _settings = command.Optional<string[]>(
        "--override", "A setting of FastLog; may be repeated.", "KEY=VALUE");

    private readonly Option<string> _reportFolder = command.Value(
        "--report-dir", "Where report.md and p99.svg go.", "artifacts/bench/paced");

    public static Command Create()
    {
        var command = new Command("paced", "Measure latency at fixed shares of a disk's cap, calm and disturbed.")
        {
            SuiteCommand.Server, SuiteCommand.Earlier, SuiteCommand.DataDirectory, SuiteCommand.NodeDirectories,
            SuiteCommand.Peers, SuiteCommand.PeerClusters,
        };
        var paced = new PacedCommand(command);
        paced._percents.Validators.Add(given =>
        {
            if (!given.Tokens.All(token => int.TryParse(token.Value, out var percent) && percent is > 0 and <= 1000))
            {
                given.AddError("--percent must be a whole number from 1 to 1000");
            }
        });
        command.SetAction((parsed, cancellation) =>
            SuiteCommand.RunUntilStoppedAsync(stopping => paced.RunAsync(parsed, stopping), cancellation));
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var cap = parsed.GetValue(_cap) ?? Surroundings.VolumeMegabytesPerSecond()
            ?? throw new FormatException("give --cap, or run on --stand volume:MB_S:IOPS:LATENCY_MS");
        var options = new PacedOptions(cap, Time(_seconds), Time(_lead), Time(_behind));
        var peers = PeerOption.ParseAll(parsed.GetValue(SuiteCommand.Peers) ?? []);
        var clusters = PeerOption.ParseAll(parsed.GetValue(SuiteCommand.PeerClusters) ?? []);
        var folder = Directory.CreateDirectory(parsed.GetRequiredValue(_reportFolder)).FullName;
        var names = parsed.GetValue(_scenarios) ?? [];
        var chosen = PacedScenario.All.Where(one => names.Length == 0 || names.Contains(one.Name));
        var deleted = new DeletedTopics(new SuiteProgress(), DeletedTopics.TimeMaxPublished);
        List<PacedResult> results = [];
        foreach (var scenarios in chosen.GroupBy(one => one.NodesCount))
        {
            await using var builds = new StartedBuilds(DataFoldersOf(parsed), scenarios.Key, folder, cancellation);
            List<Target> targets = [.. await StartAsync(builds, parsed), .. scenarios.Key == 1 ? peers : clusters];
            foreach (var target in targets.Where(_ => parsed.GetValue(_warmup) > 0))
            {
                var extent = options with { Duration = Time(_warmup), Lead = TimeSpan.Zero };
                await RunOnceAsync(extent, new("warm-up", "warm-up", scenarios.Key), 100, new(target.Name, target));
            }

            foreach (var (scenario, percent, contender) in TurnsOf(parsed, scenarios, targets))
            {
                results.Add(await RunOnceAsync(options, scenario, percent, contender));
                PacedReport.Save(results, folder);
            }
        }

        Console.Write(PacedReport.Table(results));
        await Console.Error.WriteLineAsync($"The report is in {folder}");
        return results.Exists(result => result.Failure is not null) ? 1 : 0;

        TimeSpan Time(Option<int> seconds) => TimeSpan.FromSeconds(parsed.GetValue(seconds));

        async Task<PacedResult> RunOnceAsync(PacedOptions extent, PacedScenario scenario, int percent, Contender who)
        {
            var result = await new PacedRun(extent, scenario, percent, who, cancellation).RunAsync(deleted);
            await Console.Error.WriteLineAsync(PacedReport.Line(result));
            return result;
        }
    }

    private static string[] DataFoldersOf(ParseResult parsed) =>
        [parsed.GetRequiredValue(SuiteCommand.DataDirectory), .. parsed.GetValue(SuiteCommand.NodeDirectories) ?? []];

    private async Task<Target[]> StartAsync(StartedBuilds builds, ParseResult parsed)
    {
        var settings = parsed.GetValue(_settings) ?? [];
        var own = await builds.StartAsync(Target.OwnName, parsed.GetRequiredValue(SuiteCommand.Server), settings);
        return parsed.GetValue(SuiteCommand.Earlier) is { } earlier
            ? [own, await builds.StartAsync(Target.EarlierName, earlier, settings)]
            : [own];
    }

    private IEnumerable<(PacedScenario Scenario, int Percent, Contender Contender)> TurnsOf(
        ParseResult parsed, IEnumerable<PacedScenario> scenarios, List<Target> targets) =>
        from scenario in scenarios
        from percent in parsed.GetValue(_percents) is [_, ..] given ? given : scenario.Percents
        from run in Enumerable.Range(0, parsed.GetValue(_runs))
        from contender in targets.SelectMany(Contender.Of)
        select (scenario, percent, contender);
}
