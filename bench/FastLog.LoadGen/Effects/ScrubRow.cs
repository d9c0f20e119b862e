using System.Diagnostics;
using System.Runtime.InteropServices;
using FastLog.Load.Measuring;
using FastLog.LoadGen.Suite;

namespace FastLog.LoadGen.Effects;

/// <summary>Replayed produces without scrubbing, beside a pass with default settings, and beside a late pass.</summary>
/// <remarks>Runs on one disk differ by more than scrubbing costs. So the settings take many short turns under one
/// running load, each turn is compared with a neighbour, and the pass is also measured on the idle broker.</remarks>
internal static partial class ScrubRow
{
    private const double RatioMin = 0.97;
    private const int TurnsPerLoad = 16;
    private const string Load = "replay --partitions 64 --batch-records 125 --record-size-bytes 1000 --connections 16 "
        + "--request-partitions 4";

    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PassBeginTime = TimeSpan.FromSeconds(1);

    private static readonly Case Off = new("without scrubbing", PeriodMs: -1);
    private static readonly Case Default = new("default settings, as for up to 300 GB", PeriodMs: 604_800_000);

    // With so short a period a pass begins at once and cannot yield. It goes on under the default period.
    private static readonly Case Late = new("a late pass, at 32 MiB/s", PeriodMs: 1_000);

    public static async Task RunAsync(FiguresOptions options, CancellationToken cancellation)
    {
        await using var stand = new Stand(options.Server, options.DataFolder, cancellation);
        await stand.StartAsync(Off.Setting);
        await stand.WriteHistoryAsync(options.BytesOf(gigabytes: 3));
        var turnTime = TimeSpan.FromSeconds(options.SecondsOf(2));
        foreach (var (scrubbing, loadsPerRun) in new[] { (Default, 3), (Late, 1) })
        {
            List<Turn> turns = [];
            for (var i = 0; i < options.RunsCount * loadsPerRun; i++)
            {
                turns.AddRange(await TakeTurnsAsync(stand, OrderOf(i, scrubbing), turnTime, cancellation));
            }

            Print(scrubbing, turns.ToLookup(turn => turn.Case));
        }

        foreach (var one in new[] { Late, Default, Off })
        {
            await stand.SetAsync(one.Setting);
            Figure.Print($"an idle broker, {one.Title}", await WatchAsync(stand.Pid, options, cancellation));
        }
    }

    // Off, on, on, off, or the reverse: a disk that gets slower or faster favours neither.
    private static IEnumerable<Case> OrderOf(int loadNumber, Case scrubbing) => Enumerable
        .Range(2 * loadNumber, TurnsPerLoad)
        .Select(number => number % 4 is 1 or 2 ? scrubbing : Off);

    private static async Task<List<Turn>> TakeTurnsAsync(
        Stand stand, IEnumerable<Case> order, TimeSpan turnTime, CancellationToken cancellation)
    {
        await stand.SetAsync(Late.Setting);
        await Task.Delay(PassBeginTime, cancellation);
        await stand.SetAsync(Off.Setting);
        var loadTime = (2 * WarmUpTime) + (TurnsPerLoad * turnTime);
        var load = stand.RunOnceAsync($"{Load} --duration-seconds {loadTime.TotalSeconds}");
        var (probe, clock) = (new ProcessProbe(stand.Pid), Stopwatch.StartNew());
        await Task.Delay(WarmUpTime, cancellation);
        List<Turn> turns = [];
        foreach (var one in order)
        {
            var (storedBytes, readBytes, began) = (stand.LoadBytes, probe.Take().Io.ReadBytes, clock.Elapsed);
            await Task.WhenAll(stand.SetAsync(one.Setting), Task.Delay(turnTime, cancellation));
            var microseconds = (clock.Elapsed - began).TotalMicroseconds;
            turns.Add(new Turn(
                one,
                (stand.LoadBytes - storedBytes) / microseconds,
                (probe.Take().Io.ReadBytes - readBytes) / microseconds));
        }

        var hasOutlasted = clock.Elapsed > loadTime;
        await load;
        return hasOutlasted ? throw new SuiteException("the turns took longer than their load") : turns;
    }

    private static void Print(Case scrubbing, ILookup<Case, Turn> turns)
    {
        string Stored(Case one) => Figure.Of(turns[one], turn => turn.StoredMegabytesPerSecond).Text("MB/s", "F0");

        var (ratio, error) = Compare(turns[scrubbing], turns[Off]);
        var read = turns[scrubbing].Average(turn => turn.ReadMegabytesPerSecond);
        Figure.Print(
            $"64 partitions, 128 KB batches, {scrubbing.Title}",
            $"{Stored(scrubbing)} against {Stored(Off)} without, {ratio:F3} times with a standard error of "
            + $"{error:F3}; the broker reads {read:F1} MB/s",
            scrubbing == Default ? Figure.Goal($"at least {RatioMin} times", ratio >= RatioMin && read > 0) : "");
    }

    // The geometric mean of the pairs' ratios, so that a lucky turn weighs as much as an unlucky one.
    private static (double Ratio, double Error) Compare(IEnumerable<Turn> turns, IEnumerable<Turn> without)
    {
        var logs = turns
            .Zip(without, (one, other) => Math.Log(one.StoredMegabytesPerSecond / other.StoredMegabytesPerSecond))
            .ToList();
        var mean = logs.Average();
        var variance = logs.Sum(log => (log - mean) * (log - mean)) / (logs.Count - 1);
        return (Math.Exp(mean), Math.Exp(mean) * Math.Sqrt(variance / logs.Count));
    }

    private static async Task<string> WatchAsync(int pid, FiguresOptions options, CancellationToken cancellation)
    {
        // The broker takes a while to begin or end a pass.
        await Task.Delay(TimeSpan.FromSeconds(options.SecondsOf(4)), cancellation);
        var probe = new ProcessProbe(pid);
        var (readBytes, cpuSeconds, clock) = (probe.Take().Io.ReadBytes, CpuSecondsOf(pid), Stopwatch.StartNew());
        await Task.Delay(TimeSpan.FromSeconds(options.SecondsOf(6)), cancellation);
        var seconds = clock.Elapsed.TotalSeconds;
        return $"reads {(probe.Take().Io.ReadBytes - readBytes) / 1e6 / seconds:F1} MB/s, "
            + $"takes {(CpuSecondsOf(pid) - cpuSeconds) / seconds:F4} CPUs";
    }

    // The hundredths of a second in /proc are too coarse for a slow pass.
    private static double CpuSecondsOf(int pid)
    {
        Span<long> time = stackalloc long[2];
        return FindCpuClock(pid, out var clock) == 0 && ReadClock(clock, time) == 0
            ? time[0] + (time[1] / 1e9)
            : throw new SuiteException("the broker's CPU time cannot be read");
    }

    [LibraryImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static partial int FindCpuClock(int pid, out int clock);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int ReadClock(int clock, Span<long> time);

    private sealed record Case(string Title, long PeriodMs)
    {
        public string Setting => $"log.scrub.period.ms={PeriodMs}";
    }

    private sealed record Turn(Case Case, double StoredMegabytesPerSecond, double ReadMegabytesPerSecond);
}
