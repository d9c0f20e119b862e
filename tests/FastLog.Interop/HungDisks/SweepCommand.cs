using System.Globalization;
using FastLog.Interop.Harness;

namespace FastLog.Interop.HungDisks;

/// <summary>What <c>tools/faults/hung-disks.sh</c> runs: a table with a row for each case.</summary>
internal sealed class SweepCommand(TimeSpan holdTime)
{
    /// <summary>The first argument of the program.</summary>
    public const string Name = "hung-disks";

    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);

    // Long enough to tell a slow failover from a client that waits for the device.
    private static readonly TimeSpan OvertimeMax = TimeSpan.FromSeconds(15);

    private readonly string _logsPath = Directory.CreateTempSubdirectory("fastlog-hung-disks-").FullName;
    private int _passedCount;

    /// <summary>Returns the exit code.</summary>
    public static async Task<int> RunAsync(string[] arguments)
    {
        var (hold, words) = arguments is ["--hold", var given, .. var rest] ? (given, rest) : ("6", arguments);
        var cases = HangCase.All.Where(one => words.All(one.Has)).ToList();
        if (cases.Count == 0 || !int.TryParse(hold, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds))
        {
            await Console.Error.WriteLineAsync("These arguments name no case. See tools/faults/hung-disks.sh --help.");
            return 2;
        }

        // Ending librdkafka and waiting for programs holds threads, and a late timer would count as a pause.
        ThreadPool.SetMinThreads(workerThreads: 32, completionPortThreads: 1);
        return await new SweepCommand(TimeSpan.FromSeconds(seconds)).SweepAsync(cases) ? 0 : 1;
    }

    private static void PrintRow(string head, IEnumerable<string> cells) =>
        Console.WriteLine($"{head,-43}{string.Concat(cells.Select(cell => $"{cell,13}"))}");

    private static IEnumerable<string> TooSlow(Traffic traffic, string when) =>
        traffic.Slowest().Where(lane => lane.LongestPause().Time > PauseMax).Select(lane => $"{when}: {lane}");

    private async Task<bool> SweepAsync(List<HangCase> cases)
    {
        Console.WriteLine($"{TestRunPaths.Server}: the longest pauses in seconds; '>' marks one that had not ended");
        var isWhole = true;

        // A node that flaps is taken back more slowly each time, so a second cluster is quicker.
        foreach (var part in cases.GroupBy(one => one.Hang))
        {
            try
            {
                await RunOnNewClusterAsync(part);
            }
            catch (Exception e)
            {
                Console.WriteLine($"Failed: {(e is Xunit.Sdk.XunitException ? e.Message : e)}");
                isWhole = false;
            }
        }

        Console.WriteLine($"In {_passedCount} of {cases.Count} cases all went on within {PauseMax.TotalSeconds} s.");
        Console.WriteLine($"The nodes' logs lie in {_logsPath}");
        return isWhole && _passedCount == cases.Count;
    }

    private async Task RunOnNewClusterAsync(IGrouping<Hang, HangCase> cases)
    {
        await using var devices = new LoopDevices();
        await using var stand = await DiskStand.StartAsync(devices);
        try
        {
            await using var traffic = await stand.StartTrafficAsync();
            PrintRow("", [.. traffic.Slowest().Select(lane => lane.Activity), "after thaw"]);
            foreach (var one in cases)
            {
                await MeasureAsync(stand, traffic, one);
            }

            await traffic.CheckAsync();
            Console.WriteLine("Nothing that was acknowledged is lost.");
        }
        finally
        {
            foreach (var node in stand.Cluster.Nodes)
            {
                File.Copy(node.LogPath, Path.Combine(_logsPath, $"{cases.Key}-node-{node.Id}.log"));
            }
        }
    }

    private async Task MeasureAsync(DiskStand stand, Traffic traffic, HangCase one)
    {
        var victim = await stand.CastAsync(one.Role, traffic);
        var head = $"{DateTime.UtcNow:HH:mm:ss} {one}, node {victim.Id}";
        List<string> cells = [], problems = [];
        traffic.BeginWatch();
        await stand.HangAsync(victim, one.Device, one.Hang, async () =>
        {
            await Task.Delay(holdTime);
            await traffic.GoesOnAsync(OvertimeMax);
            cells.AddRange(traffic.Slowest().Select(lane => lane.LongestPause().ToString()));
            problems.AddRange(TooSlow(traffic, "too long"));
            if (!await stand.IsFeltAsync(victim))
            {
                problems.Add("no replica left its ISR");
            }
        });

        traffic.BeginWatch();
        await stand.UntilInSyncAsync();
        await traffic.UntilGoneOnAsync();
        cells.Add(traffic.Lanes.Select(lane => lane.LongestPause()).MaxBy(pause => pause.Time).ToString());
        problems.AddRange(TooSlow(traffic, "too long after the thaw"));
        PrintRow(head, cells);
        problems.ForEach(problem => Console.WriteLine($"    {problem}"));
        _passedCount += problems.Count == 0 ? 1 : 0;
    }
}
