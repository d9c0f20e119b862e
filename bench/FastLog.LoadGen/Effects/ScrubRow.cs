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

    // The scrubber sleeps for so long before it sees a new setting.
    private static readonly TimeSpan SwitchTime = TimeSpan.FromSeconds(0.5);

    private static readonly Case Off = new("without scrubbing", PeriodMs: -1);
    private static readonly Case Default = new("scrubbing with default settings", PeriodMs: 604_800_000);

    // With so short a period a pass begins at once and cannot yield. It goes on under the default period.
    private static readonly Case Late = new("a late pass, at the highest default rate", PeriodMs: 1_000);

    public static async Task RunAsync(EffectsOptions options, CancellationToken cancellation)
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
                turns.AddRange(await TakeTurnsAsync(stand, scrubbing, turnTime, cancellation));
            }

            Print(scrubbing, turns.ToLookup(turn => turn.Case));
        }

        foreach (var one in new[] { Late, Default, Off })
        {
            await stand.SetAsync(one.Setting);
            Figure.Print($"an idle broker, {one.Title}", await WatchAsync(stand.Pid, options, cancellation));
        }
    }

    private static async Task<List<Turn>> TakeTurnsAsync(
        Stand stand, Case scrubbing, TimeSpan turnTime, CancellationToken cancellation)
    {
        await stand.SetAsync(Late.Setting);
        await Task.Delay(2 * SwitchTime, cancellation);
        await stand.SetAsync(Off.Setting);
        var loadTime = (2 * WarmUpTime) + (TurnsPerLoad * (SwitchTime + turnTime));
        var load = stand.RunOnceAsync($"{Load} --duration-seconds {loadTime.TotalSeconds}");
        var (probe, clock) = (new ProcessProbe(stand.Pid), Stopwatch.StartNew());
        await Task.Delay(WarmUpTime, cancellation);
        List<Turn> turns = [];
        for (var i = 0; i < TurnsPerLoad; i++)
        {
            // Off, on, on, off: a disk that gets slower or faster favours neither.
            var one = i % 4 is 1 or 2 ? scrubbing : Off;
            await Task.WhenAll(stand.SetAsync(one.Setting), Task.Delay(SwitchTime, cancellation));
            var (before, began) = (probe.Take().Io, clock.Elapsed);
            await Task.Delay(turnTime, cancellation);
            var (after, microseconds) = (probe.Take().Io, (clock.Elapsed - began).TotalMicroseconds);
            turns.Add(new Turn(
                one,
                (after.WrittenBytes - before.WrittenBytes) / microseconds,
                (after.ReadBytes - before.ReadBytes) / microseconds));
        }

        var hasOutlasted = clock.Elapsed > loadTime;
        await load;
        return hasOutlasted ? throw new SuiteException("the turns took longer than their load") : turns;
    }

    private static void Print(Case scrubbing, ILookup<Case, Turn> turns)
    {
        string Written(Case one) => Figure.Of(turns[one], turn => turn.WrittenMegabytesPerSecond).Text("MB/s", "F0");

        var (ratio, error) = Compare(turns[scrubbing], turns[Off]);
        Figure.Print(
            $"64 partitions, 128 KB batches, {scrubbing.Title}",
            $"{Written(scrubbing)} against {Written(Off)} without, {ratio:F3} times with a standard error of "
            + $"{error:F3}; the broker reads {turns[scrubbing].Average(turn => turn.ReadMegabytesPerSecond):F1} MB/s",
            scrubbing == Default ? Figure.Goal($"at least {RatioMin} times", ratio >= RatioMin) : "");
    }

    // The geometric mean of the pairs' ratios, so that a lucky turn weighs as much as an unlucky one.
    private static (double Ratio, double Error) Compare(IEnumerable<Turn> turns, IEnumerable<Turn> without)
    {
        var logs = turns
            .Zip(without, (one, other) => Math.Log(one.WrittenMegabytesPerSecond / other.WrittenMegabytesPerSecond))
            .ToList();
        var mean = logs.Average();
        var variance = logs.Sum(log => (log - mean) * (log - mean)) / (logs.Count - 1);
        return (Math.Exp(mean), Math.Exp(mean) * Math.Sqrt(variance / logs.Count));
    }

    private static async Task<string> WatchAsync(int pid, EffectsOptions options, CancellationToken cancellation)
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

    private sealed record Turn(Case Case, double WrittenMegabytesPerSecond, double ReadMegabytesPerSecond);
}
