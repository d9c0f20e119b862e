using System.CommandLine;
using FastLog.Load.Measuring;
using FastLog.Load.Results;
using FastLog.LoadGen.Commands;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Limits;
using FastLog.LoadGen.Reports;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Tests;

/// <summary>Runs that never were, and command lines.</summary>
internal static class Samples
{
    public const string Own = Target.OwnName;

    public static Scenario Named(string name) => Suite.Tracked.SelectMany(suite => suite.Scenarios)
        .First(scenario => scenario.Name == name);

    public static Plan Read(string line)
    {
        var options = BenchCommands.All().Single(one => one.Command.Name == line.Split(' ')[0]);
        var parsed = new RootCommand { options.Command }.Parse(line);
        return parsed.Errors is [var error, ..] ? throw new FormatException(error.Message) : options.Read(parsed);
    }

    /// <summary>A million records of 100 bytes, with 0.25 s of the broker's CPU, on a disk of 200 MB/s.</summary>
    public static Sample Run(double seconds) => Sample.Of(new LoadResult
    {
        Command = "FastLog.LoadGen load",
        Kind = LoadKind.Produce,
        StartedAt = DateTimeOffset.UnixEpoch,
        PartitionsCount = 1,
        RecordSizeBytes = 100,
        RecordsCount = 1_000_000,
        BytesCount = 100_000_000,
        RequestsCount = 10_000,
        WarmupRecordsCount = 0,
        TopicFlushMessages = "1",
        AcknowledgementLatency = new() { MeanMs = 1, P50Ms = 0.25, P90Ms = 1, P99Ms = 4, P999Ms = 10, MaxMs = 30 },
        Timeline = [Moment(0.1), Moment(0.2)],
        Measured = new()
        {
            Seconds = seconds,
            Broker = Use(0.25),
            Generator = Use(0.5),
            GeneratorAllocatedBytes = 0,
            OthersCpuSeconds = 0.1,
            DeviceWrittenBytes = 120_000_000,
            DeviceWritesCount = 2_000,
            DeviceFlushesCount = 500,
            DeviceBusySeconds = 0.6,
        },
    }).With(CoresShare, 0.3).OnDisks(Named("usual-1n"), 200, disksCount: 1);

    public static CaseResult Row(string name, params Sample[] runs) => new(name) { Runs = [.. runs] };

    public static CaseResult Row(string name, Driver driver, params double[] seconds) =>
        new(name, driver) { Runs = [.. seconds.Select(Run)] };

    public static LimitFigures SomeLimits() => new()
    {
        Shape = new LimitShape(128 * 1024, 100, 120_000, 5, IsWritten: true, IsSynced: true),
        DiskMegabytesPerSecond = 1000,
        DiskSyncEachMs = 0.2,
        LoopbackMegabytesPerSecond = 2500,
        LoopbackRoundTripMs = 0.05,
    };

    public static ScenarioResult Result(string scenario, params CaseResult[] cases) =>
        new(Named(scenario)) { Cases = [.. cases], Limits = SomeLimits() };

    public static BenchResult Whole(params ScenarioResult[] results) =>
        new("./runbench.sh", Extent.Full, results) { Date = DateTimeOffset.UnixEpoch, DiskMegabytesPerSecond = 200 };

    /// <summary>The report without the padding of its tables.</summary>
    public static string TextOf(BenchResult whole) =>
        string.Join(' ', new Report(whole).Page(["cpu.svg"]).Split(' ', StringSplitOptions.RemoveEmptyEntries));

    private static TimelineSample Moment(double atSeconds) => new()
    {
        AtSeconds = atSeconds,
        Seconds = 0.1,
        ProducedRecordsCount = 20_000,
        ProducedBytesCount = 2_000_000,
        ConsumedRecordsCount = 0,
        ConsumedBytesCount = 0,
        BrokerCpuUserSeconds = 0.05,
        BrokerCpuSystemSeconds = 0.01,
        GeneratorCpuSeconds = 0.08,
    };

    private static ProcessUse Use(double seconds) => new()
    {
        CpuUserSeconds = seconds,
        CpuSystemSeconds = 0,
        PeakResidentBytes = 0,
        VoluntarySwitches = 0,
        InvoluntarySwitches = 0,
        WrittenBytes = 0,
        ReadBytes = 0,
    };
}
