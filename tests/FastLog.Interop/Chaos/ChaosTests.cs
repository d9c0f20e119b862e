using System.Diagnostics;
using System.Globalization;
using FastLog.Interop.Cluster;
using Xunit.Abstractions;

namespace FastLog.Interop.Chaos;

/// <summary>
/// Everything that can happen to the nodes of a cluster, while our client, kafkajs and kcat write to it and a group
/// reads. In a test run each fault comes once; <c>tools/chaos.sh</c> adds disks that lie, and goes on for as long as it
/// is told to.
/// </summary>
public sealed class ChaosTests(ITestOutputHelper output)
{
    private const int Partitions = 3;
    private const int GroupSessionTimeoutMs = 6_000;
    private const int BadDisksPerTopic = 15;

    private static readonly string[] Properties =
    [
        "min.insync.replicas=2",
        $"broker.session.timeout.ms={Fault.SessionTimeoutMs}",
        "broker.heartbeat.interval.ms=300",
        $"replica.lag.time.max.ms={Fault.SessionTimeoutMs}",
    ];

    [Fact]
    public async Task Nothing_acknowledged_is_lost_or_there_twice_whatever_happens_to_the_nodes()
    {
        var lines = new FailoverFigures(output);
        var minutes = Environment.GetEnvironmentVariable("FASTLOG_CHAOS_MINUTES");
        var time = TimeSpan.FromMinutes(minutes is null ? 0 : double.Parse(minutes, CultureInfo.InvariantCulture));
        var random = TestSeed.Begin(output);
        var begunAt = Stopwatch.GetTimestamp();
        var wanted = Environment.GetEnvironmentVariable("FASTLOG_CHAOS_FAULTS") ?? "";
        var isLong = minutes is not null;
        await using var cluster = await ServerCluster.StartLinkedAsync(
            3, isLong ? [.. Properties, .. BadDisk.Properties] : Properties);
        for (var topic = 1; topic == 1 || Stopwatch.GetElapsedTime(begunAt) < time; topic++)
        {
            await using var load = await ClusterLoad.StartAsync(cluster, $"chaos-{topic}", Partitions);
            await load.AddKafkaJsAsync("js");
            await load.AddKcatAsync();
            await load.AddGroupAsync(members: 2, GroupSessionTimeoutMs);
            var faults = Fault.All
                .Concat(Enumerable.Range(0, isLong ? BadDisksPerTopic : 0)
                    .Select(_ => BadDisk.Draw(load, random, lines.Tell)))
                .Where(fault => fault.Name.Contains(wanted, StringComparison.Ordinal))
                .ToArray();
            random.Shuffle(faults);
            foreach (var fault in faults.TakeWhile(_ => !isLong || Stopwatch.GetElapsedTime(begunAt) < time))
            {
                lines.Tell(await RunAsync(fault, cluster, load, random));
            }

            var verdict = await load.JudgeAsync();

            // When all nodes are down for long, a client may give up: what it sent then may be there or not.
            lines.Tell($"topic {topic}: {verdict}; {load.History.Failures.Count} given up by clients");
            verdict.AssertNothingWrong();
            await cluster.Admin.DeleteTopicAsync($"chaos-{topic}");
        }
    }

    // A line that tells how it went.
    private static async Task<string> RunAsync(Fault fault, ServerCluster cluster, ClusterLoad load, Random random)
    {
        await cluster.UntilSeenAsync(cluster.Nodes.Count);
        await cluster.UntilInSyncAsync(load.Topic);
        await cluster.UntilInSyncAsync("__consumer_offsets");
        var leader = await cluster.LeaderAsync(load.Topic, random.Next(Partitions));
        var other = cluster.Nodes.Where(node => node != leader).ElementAt(random.Next(cluster.Nodes.Count - 1));
        var victims = new Victims(leader, other, await cluster.ActiveControllerAsync());
        var outage = load.BeginOutage();
        var begunAt = Stopwatch.GetTimestamp();
        try
        {
            await fault.RunAsync(cluster, victims);
        }
        catch (FaultNotPossibleException e)
        {
            return $"{fault.Name}: not on this machine: {e.Message}";
        }

        var time = Stopwatch.GetElapsedTime(begunAt);
        var silence = await (fault.StrikesLate ? load.BeginOutage() : outage).Over.WaitAsync(ServerCluster.WaitTimeMax);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{DateTime.UtcNow:HH:mm:ss} {fault.Name}: leader {victims.Leader.Id}, active controller "
                + $"{victims.ActiveController.Id}, lasted {time.TotalSeconds:F1} s; "
                + $"every partition acknowledged a write after {silence.TotalSeconds:F1} s"
                + $"{(fault.StrikesLate ? " more" : "")}");
    }
}
