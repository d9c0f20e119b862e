using System.Diagnostics;
using System.Globalization;
using FastLog.Interop.Wire;

namespace FastLog.Interop.Cluster;

/// <summary>Times that are printed and never judged: to the test's output, and to the file that FASTLOG_CLUSTER_LINES
/// names.</summary>
internal sealed class FailoverFigures(ITestOutputHelper output)
{
    private readonly Dictionary<string, List<double>> _timesMs = [];

    /// <summary>How often each fault comes: once in a test run, and as <c>tools/faults/failover.sh</c> is told.
    /// </summary>
    public static int Rounds { get; } = int.Parse(
        Environment.GetEnvironmentVariable("FASTLOG_FAILOVER_ROUNDS") ?? "1", CultureInfo.InvariantCulture);

    /// <summary>Writes a line.</summary>
    public void Tell(string line)
    {
        output.WriteLine(line);
        if (Environment.GetEnvironmentVariable("FASTLOG_CLUSTER_LINES") is { } path)
        {
            File.AppendAllText(path, line + "\n");
        }
    }

    /// <summary>Takes down how long something took, and writes it.</summary>
    public void Add(string what, string fault, TimeSpan time)
    {
        if (!_timesMs.TryGetValue(what, out var times))
        {
            _timesMs[what] = times = [];
        }

        times.Add(time.TotalMilliseconds);
        Tell(string.Create(CultureInfo.InvariantCulture, $"{fault}: {what} {time.TotalMilliseconds:F0} ms"));
    }

    /// <summary>Writes the middle, the 99th of a hundred and the worst of each kind.</summary>
    public void TellAll()
    {
        foreach (var (what, times) in _timesMs)
        {
            times.Sort();
            Tell(string.Create(
                CultureInfo.InvariantCulture,
                $"{what}: p50 {At(times, 0.5):F0} ms, p99 {At(times, 0.99):F0} ms, "
                    + $"max {times[^1]:F0} ms, n {times.Count}"));
        }
    }

    /// <summary>
    /// The time without an active controller, as a user has it: a topic is asked for on a broker that lives, and the
    /// time runs until the broker says that it is there.
    /// </summary>
    /// <param name="client">A connection to a broker that is not touched by the fault.</param>
    /// <param name="topic">A topic that does not exist.</param>
    /// <param name="fault">What takes the active controller away.</param>
    public static async Task<TimeSpan> WithoutControllerAsync(WireClient client, string topic, Func<Task> fault)
    {
        var begunAt = Stopwatch.GetTimestamp();
        await fault();

        // Nobody else makes it, so it is there by an attempt whose answer went with the controller.
        Assert.Contains(
            await client.CreateTopicAsync(topic, 1), new[] { WireErrors.None, WireErrors.TopicAlreadyExists });
        return Stopwatch.GetElapsedTime(begunAt);
    }

    private static double At(List<double> sorted, double part) =>
        sorted[(int)Math.Ceiling(part * sorted.Count) - 1];
}
