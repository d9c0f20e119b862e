using FastLog.Interop.Cluster;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Chaos;

/// <summary>Bytes flip under nodes that go on running, and the cluster has to put them right by itself.</summary>
internal static class Rot
{
    private const int FirstBytes = 8_192;

    /// <summary>In one replica of a partition, and in two at different places.</summary>
    public static IEnumerable<Fault> Faults(string topic, int partitions, Random random, Action<string> tell)
    {
        yield return new Fault("rot in one replica", (cluster, victims) => RunAsync(cluster, victims.Leader))
        {
            StrikesLate = true,
        };
        yield return new Fault(
            "rot in two replicas", (cluster, victims) => RunAsync(cluster, victims.Leader, victims.Other))
        {
            StrikesLate = true,
        };

        // The oldest bytes, since those that were just written are served unchecked from memory.
        async Task RunAsync(ServerCluster cluster, params ClusterNode[] nodes)
        {
            var partition = random.Next(partitions);
            byte[]? written = null;
            await cluster.UntilAsync($"{topic}-{partition} has bytes to rot", () => Task.FromResult(
                (written = TryReadFirst(nodes[0], topic, partition)) is not null && nodes.All(IsWhole)));
            foreach (var node in nodes)
            {
                var position = random.Next(FirstBytes);
                FileDamage.Flip(ReplicaFiles.Segments(node, topic, partition)[0], position);
                tell($"  node {node.Id}, running: byte {position} of {topic}-{partition} is flipped");
            }

            await ScrubAsync(cluster, topic);
            await cluster.UntilAsync($"{topic}-{partition} is repaired", () => Task.FromResult(nodes.All(IsWhole)));

            bool IsWhole(ClusterNode node) => TryReadFirst(node, topic, partition)?.SequenceEqual(written!) == true;
        }
    }

    /// <summary>Has the brokers do now what their scrubbers would do within a week.</summary>
    public static async Task ScrubAsync(ServerCluster cluster, string topic, bool mayBeLost = false)
    {
        var verified = await ExternalProgram.RunAsync(
            TestRunPaths.Server,
            ["cluster", "verify", "--topic", topic, "--bootstrap-server", cluster.BootstrapServers]);

        // 3 says that damage was found, and 1 that records are lost. Whether it is repaired, the caller sees.
        Assert.True(
            verified.ExitCode is 0 or 3 || (mayBeLost && verified.ExitCode == 1),
            $"`cluster verify` failed: {verified.Text}{verified.Errors}");
    }

    // Null while the first segment is shorter, or a repair is moving it.
    private static byte[]? TryReadFirst(ClusterNode node, string topic, int partition)
    {
        try
        {
            if (ReplicaFiles.Segments(node, topic, partition) is not [var first, ..])
            {
                return null;
            }

            // Twice as many must be there: the end of a segment that is being written may be padding.
            using var file = File.OpenHandle(first, share: FileShare.ReadWrite | FileShare.Delete);
            var bytes = new byte[2 * FirstBytes];
            return RandomAccess.Read(file, bytes, 0) == bytes.Length ? bytes[..FirstBytes] : null;
        }
        catch (IOException)
        {
            return null;
        }
    }
}
