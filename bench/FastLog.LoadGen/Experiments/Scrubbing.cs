using System.Diagnostics;
using System.Runtime.InteropServices;
using FastLog.Load.Measuring;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Experiments;

/// <summary>Replayed produces without scrubbing, beside a pass with default settings, and beside a late pass.</summary>
/// <remarks>Runs on one disk differ by more than scrubbing costs. So the settings take many short turns under one
/// running load, each turn is compared with a neighbour, and the pass is also measured on the idle broker.</remarks>
internal static partial class Scrubbing
{
    private const int TurnsPerLoad = 16;
    private const string Load = "replay --partitions 64 --batch-records 125 --record-size-bytes 1000 --connections 16 "
        + "--request-partitions 4";

    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PassBeginTime = TimeSpan.FromSeconds(1);

    private static readonly Mode Off = new("without scrubbing", PeriodMs: -1);
    private static readonly Mode Default = new("default settings, as for up to 300 GB", PeriodMs: 604_800_000);

    // With so short a period a pass begins at once and cannot yield. It goes on under the default period.
    private static readonly Mode Late = new("a late pass, at 32 MiB/s", PeriodMs: 1_000);

    private static readonly Figure Without = new("MB/s without", "N1");
    private static readonly Figure Kept = new("ratio", "F3", IsMoreBetter: true);
    private static readonly Figure StandardError = new("standard error", "F3");
    private static readonly Figure IdleCpus = new("broker CPUs", "F4");

    public static Scenario Scenario { get; } =
        new("scrub", "64 partitions with 128 KB batches, with and without scrubbing", RunAsync)
        {
            Figures = [MegabytesPerSecond, Without, Kept, StandardError, DiskReadRate, IdleCpus],

            // A pass that reads nothing would cost nothing.
            Goals = [new(Kept, 0.97), new(DiskReadRate, 0.1)],
        };

    private static async Task RunAsync(Trial trial)
    {
        await using var stand = new Stand(trial);
        await stand.StartAsync(Off.Setting);
        await stand.WriteHistoryAsync(trial.BytesOf(gigabytes: 3));
        var turnTime = TimeSpan.FromSeconds(trial.SecondsOf(2));
        foreach (var (scrubbing, loadsPerRun) in new[] { (Default, 3), (Late, 1) })
        {
            List<Turn> turns = [];
            for (var i = 0; i < trial.Plan.Extent.RunsCount * loadsPerRun; i++)
            {
                turns.AddRange(await TakeTurnsAsync(stand, OrderOf(i, scrubbing), turnTime));
            }

            var byMode = turns.ToLookup(turn => turn.Mode);
            trial.Record(scrubbing.Title, Compare(byMode[scrubbing], byMode[Off]));
        }

        foreach (var one in new[] { Late, Default, Off })
        {
            await stand.SetAsync(one.Setting);
            trial.Record($"idle, {one.Title}", await WatchAsync(stand.Pid, trial));
        }
    }

    // Off, on, on, off, or the reverse: a disk that gets slower or faster favours neither.
    private static IEnumerable<Mode> OrderOf(int loadNumber, Mode scrubbing) => Enumerable
        .Range(2 * loadNumber, TurnsPerLoad)
        .Select(number => number % 4 is 1 or 2 ? scrubbing : Off);

    private static async Task<List<Turn>> TakeTurnsAsync(Stand stand, IEnumerable<Mode> order, TimeSpan turnTime)
    {
        await stand.SetAsync(Late.Setting);
        await Task.Delay(PassBeginTime, stand.Cancellation);
        await stand.SetAsync(Off.Setting);
        var loadTime = (2 * WarmUpTime) + (TurnsPerLoad * turnTime);
        var load = stand.RunOnceAsync($"{Load} --duration-seconds {loadTime.TotalSeconds}");
        var (probe, clock) = (new ProcessProbe(stand.Pid), Stopwatch.StartNew());
        await Task.Delay(WarmUpTime, stand.Cancellation);
        List<Turn> turns = [];
        foreach (var one in order)
        {
            var (storedBytes, readBytes, began) = (stand.LoadBytes, probe.Take().Io.ReadBytes, clock.Elapsed);
            await Task.WhenAll(stand.SetAsync(one.Setting), Task.Delay(turnTime, stand.Cancellation));
            var microseconds = (clock.Elapsed - began).TotalMicroseconds;
            turns.Add(new Turn(
                one,
                (stand.LoadBytes - storedBytes) / microseconds,
                (probe.Take().Io.ReadBytes - readBytes) / microseconds));
        }

        var hasOutlasted = clock.Elapsed > loadTime;
        await load;
        return hasOutlasted ? throw new BenchException("the turns took longer than their load") : turns;
    }

    // The geometric mean of the pairs' ratios, so that a lucky turn weighs as much as an unlucky one.
    private static Sample Compare(IEnumerable<Turn> turns, IEnumerable<Turn> without)
    {
        var logs = turns
            .Zip(without, (one, other) => Math.Log(one.StoredMegabytesPerSecond / other.StoredMegabytesPerSecond))
            .ToList();
        var mean = logs.Average();
        var variance = logs.Sum(log => (log - mean) * (log - mean)) / (logs.Count - 1);
        return new()
        {
            [MegabytesPerSecond] = Medians.Of([.. turns.Select(turn => turn.StoredMegabytesPerSecond)]),
            [Without] = Medians.Of([.. without.Select(turn => turn.StoredMegabytesPerSecond)]),
            [Kept] = Math.Exp(mean),
            [StandardError] = Math.Exp(mean) * Math.Sqrt(variance / logs.Count),
            [DiskReadRate] = turns.Average(turn => turn.ReadMegabytesPerSecond),
        };
    }

    private static async Task<Sample> WatchAsync(int pid, Trial trial)
    {
        // The broker takes a while to begin or end a pass.
        await Task.Delay(TimeSpan.FromSeconds(trial.SecondsOf(4)), trial.Cancellation);
        var probe = new ProcessProbe(pid);
        var (readBytes, cpuSeconds, clock) = (probe.Take().Io.ReadBytes, CpuSecondsOf(pid), Stopwatch.StartNew());
        await Task.Delay(TimeSpan.FromSeconds(trial.SecondsOf(6)), trial.Cancellation);
        var seconds = clock.Elapsed.TotalSeconds;
        return new Sample { [IdleCpus] = (CpuSecondsOf(pid) - cpuSeconds) / seconds }
            .With(DiskReadRate, (probe.Take().Io.ReadBytes - readBytes) / 1e6 / seconds);
    }

    // The hundredths of a second in /proc are too coarse for a slow pass.
    private static double CpuSecondsOf(int pid)
    {
        Span<long> time = stackalloc long[2];
        return FindCpuClock(pid, out var clock) == 0 && ReadClock(clock, time) == 0
            ? time[0] + (time[1] / 1e9)
            : throw new BenchException("the broker's CPU time cannot be read");
    }

    [LibraryImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static partial int FindCpuClock(int pid, out int clock);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int ReadClock(int clock, Span<long> time);

    private sealed record Mode(string Title, long PeriodMs)
    {
        public string Setting => $"log.scrub.period.ms={PeriodMs}";
    }

    private sealed record Turn(Mode Mode, double StoredMegabytesPerSecond, double ReadMegabytesPerSecond);
}
