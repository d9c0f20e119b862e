using System.Diagnostics;
using System.Runtime.InteropServices;
using FastLog.Load.Measuring;
using FastLog.Load.Results;
using FastLog.LoadGen.Suite;

namespace FastLog.LoadGen.Effects;

/// <summary>Replayed produces without scrubbing, and beside a pass at the lowest and the highest default rate.
/// </summary>
/// <remarks>Runs on one disk differ by more than scrubbing costs. So one warm broker takes many short turns, each is
/// compared with its neighbour, and the pass is also measured on the idle broker.</remarks>
internal static partial class ScrubRow
{
    private const double RatioMin = 0.97;
    private const int RoundsPerRun = 10;
    private const int Mebibyte = 1024 * 1024;
    private const string Load = "replay --partitions 64 --batch-records 125 --record-size-bytes 1000 --connections 16 "
        + "--request-partitions 4 --warmup-records 400000";

    // With a short period a pass begins at once, and reads at the highest rate that it may.
    private static readonly (string Title, string[] Settings)[] Cases =
    [
        ("without scrubbing", ["log.scrub.period.ms=-1"]),
        ("scrubbing at 1 MiB/s, the default up to 300 GB", Scrubbing(Mebibyte)),
        ("scrubbing at 32 MiB/s, the default from 10 TB on", Scrubbing(32 * Mebibyte)),
    ];

    public static async Task RunAsync(EffectsOptions options, CancellationToken cancellation)
    {
        await using var stand = new Stand(options.Server, options.DataFolder, cancellation);
        await stand.StartAsync(Cases[0].Settings);
        await stand.WriteHistoryAsync(options.BytesOf(gigabytes: 3));
        var results = Array.ConvertAll(Cases, _ => new List<LoadResult>());
        for (var round = 0; round < options.RunsCount * RoundsPerRun; round++)
        {
            // Each round begins with another case, as a disk gives more after a rest.
            foreach (var index in Enumerable.Range(round, Cases.Length).Select(number => number % Cases.Length))
            {
                await stand.SetAsync(Cases[index].Settings);

                // The scrubber sleeps for up to a second before it sees a new rate.
                await Task.Delay(TimeSpan.FromSeconds(1), cancellation);
                results[index].Add(await stand.RunOnceAsync($"{Load} --duration-seconds {options.SecondsOf(2)}"));
            }
        }

        foreach (var ((title, _), runs) in Cases.Zip(results))
        {
            var rate = Figure.Of(runs, run => run.MegabytesPerSecond);
            var read = Figure.Of(runs, run => run.Measured.Broker!.ReadBytes / 1e6 / run.Measured.Seconds);
            var (ratio, error) = Compare(runs, results[0]);
            Figure.Print(
                $"64 partitions, 128 KB batches, {title}",
                $"{rate.Text("MB/s", "F0")}, {ratio:F3} times with a standard error of {error:F3}; "
                + $"the broker reads {read.Median:F1} MB/s",
                runs == results[0] ? "" : Figure.Goal($"at least {RatioMin} times", ratio >= RatioMin));
        }

        foreach (var (title, settings) in Cases)
        {
            await stand.SetAsync(settings);
            Figure.Print($"an idle broker, {title}", await WatchAsync(stand.Pid, options, cancellation));
        }
    }

    // The geometric mean of the rounds' ratios, so that a lucky turn weighs as much as an unlucky one.
    private static (double Ratio, double Error) Compare(List<LoadResult> runs, List<LoadResult> without)
    {
        var logs = runs.Zip(without, (one, other) => Math.Log(one.MegabytesPerSecond / other.MegabytesPerSecond))
            .ToList();
        var mean = logs.Average();
        var variance = logs.Sum(log => (log - mean) * (log - mean)) / (logs.Count - 1);
        return (Math.Exp(mean), Math.Exp(mean) * Math.Sqrt(variance / logs.Count));
    }

    private static string[] Scrubbing(int bytesPerSecond) =>
        ["log.scrub.period.ms=1000", $"log.scrub.io.max.bytes.per.second={bytesPerSecond}"];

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
}
