using System.Formats.Tar;
using System.IO.Compression;
using FastLog.Raft.Log;
using FastLog.Raft.Quorum;
using FastLog.Raft.Tests.Log;
using FastLog.Raft.Tests.Wire;
using FastLog.Storage;

namespace FastLog.Raft.Tests;

/// <summary>Nodes with threads, clocks and disks as in production; only the sockets between them are missing.</summary>
[Trait("Speed", "Slow")]
public sealed class SeveralNodesTests : IAsyncLifetime
{
    private const int FirstPort = 9093;

    private readonly ScratchDirectory _root = new(isInMemory: true);
    private readonly LocalTransport _transport = new();
    private readonly Dictionary<int, TestNode> _nodes = [];
    private int _votersCount = 3;

    private IEnumerable<TestNode> Leaders =>
        _nodes.Where(node => node.Value.Quorum.Leader.LeaderId == node.Key).Select(node => node.Value);

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        foreach (var id in _nodes.Keys.ToList())
        {
            await StopAsync(id);
        }

        _root.Dispose();
    }

    [Fact]
    public async Task Three_voters_elect_a_leader_and_another_one_when_it_leaves()
    {
        await StartAsync(1, 2, 3);
        var first = await LeaderAsync();
        await first.AppendAsync("a", "b");
        await Wait.UntilAsync(() => _nodes.Values.All(node => Records(node).SequenceEqual(["a", "b"])));

        // While it leaves it hears of the next one.
        var left = first.Quorum.Leader;
        await StopAsync(left.LeaderId);
        var second = await LeaderAsync();
        await second.AppendAsync("c");

        Assert.True(second.Quorum.Leader.Epoch > left.Epoch);
        await Wait.UntilAsync(() => _nodes.Values.All(node => Records(node).SequenceEqual(["a", "b", "c"])));
        await Assert.ThrowsAsync<RaftException>(async () => await first.AppendAsync("late"));
    }

    [Fact]
    public async Task A_node_that_was_left_behind_goes_on_from_the_leaders_snapshot()
    {
        await StartAsync(1, 2);
        var leader = await LeaderAsync();
        var offset = await leader.AppendAsync("a", "b");
        await leader.Quorum.SnapshotAsync(
            new OffsetAndEpoch(offset + 2, leader.Quorum.Leader.Epoch), [LogRecorder.Record("ab")]);
        await leader.AppendAsync("c");

        await StartAsync(3);

        await Wait.UntilAsync(() => Records(_nodes[3]).SequenceEqual(["ab", "c"]));
        Assert.Equal(offset + 2, _nodes[3].Log.LogStartOffset);
    }

    [Fact]
    public async Task Directories_that_three_nodes_of_Kafka_left_go_on()
    {
        using (var packed = File.OpenRead(Path.Combine(AppContext.BaseDirectory, "Log", "kafka-quorum.tgz")))
        using (var unpacked = new GZipStream(packed, CompressionMode.Decompress))
        {
            TarFile.ExtractToDirectory(unpacked, _root.Path, overwriteFiles: false);
        }

        // One alone has no majority: it waits, and shows nothing that may not be committed.
        await StartAsync(1);
        Assert.Empty(_nodes[1].Recorder.Events);
        Assert.Equal([1, 2, 3], _nodes[1].Quorum.Voters.Voters.Select(voter => voter.Id));

        // Only node 3 knows of Kafka's last epoch, so it has to take part in the election.
        await StartAsync(3);
        await LeaderAsync();
        await StartAsync(2);
        var leader = await LeaderAsync();
        await leader.AppendAsync("of FastLog");

        // Kafka's last epoch was 6, and its records are the same on all nodes.
        Assert.True(leader.Quorum.Leader.Epoch > 6);
        await Wait.UntilAsync(() => _nodes.Values.All(node => Records(node).LastOrDefault() == "of FastLog"));
        Assert.True(Records(leader).Count > 400);
        Assert.All(_nodes.Values, node => Assert.Equal(Records(leader), Records(node)));
    }

    [Theory]
    [InlineData(0, "has a log that diverges from this node's")]
    [InlineData(5, "has other records at offset")]
    public async Task A_broker_refuses_a_controller_from_an_older_copy_until_its_folder_is_removed(
        int appendsCount, string finding)
    {
        _votersCount = 1;
        await StartAsync(1);
        await _nodes[1].AppendAsync("early");
        await StopAsync(1);
        var copy = Directory.GetFiles(PathOf(1), "*", SearchOption.AllDirectories)
            .ToDictionary(path => path, File.ReadAllBytes);
        await StartAsync(1, 2);
        await _nodes[1].AppendAsync("late");
        await Wait.UntilAsync(() => Records(_nodes[2]).SequenceEqual(["early", "late"]));
        var endOffset = _nodes[2].Log.LogEndOffset;
        await StopAsync(2);
        await StopAsync(1);

        // The controller uses its second epoch once more.
        Directory.GetFiles(PathOf(1), "*", SearchOption.AllDirectories).ToList().ForEach(File.Delete);
        copy.ToList().ForEach(file => File.WriteAllBytes(file.Key, file.Value));
        await StartAsync(1);
        for (var i = 0; i < appendsCount; i++)
        {
            await _nodes[1].AppendAsync("other");
        }

        await StartAsync(2);
        await Wait.UntilAsync(() => _nodes[2].Quorum.Failed.IsCompleted);
        Assert.Contains(finding, (await _nodes[2].Quorum.Failed).Message, StringComparison.Ordinal);
        Assert.Equal(endOffset, _nodes[2].Log.LogEndOffset);

        await StopAsync(2);
        Directory.Delete(Path.Combine(PathOf(2), MetadataLog.Partition.ToString()), recursive: true);
        await StartAsync(2);
        await Wait.UntilAsync(() => Records(_nodes[2]).SequenceEqual(Records(_nodes[1])));
    }

    // Without offsets and epochs; a snapshot is the records that it stands for.
    private static List<string> Records(TestNode node) =>
        [.. node.Recorder.Events.Where(text => text != "caught up").SelectMany(RecordsOf)];

    private static string[] RecordsOf(string text) =>
        text.StartsWith("snapshot ", StringComparison.Ordinal)
            ? text.Split(' ')[2..]
            : [text[(text.IndexOf(' ', StringComparison.Ordinal) + 1)..]];

    private static QuorumEndPoint EndPointOf(int id) => new("CONTROLLER", "localhost", FirstPort + id);

    private string PathOf(int id) => Path.Combine(_root.Path, $"node-{id}");

    private async Task<TestNode> LeaderAsync()
    {
        await Wait.UntilAsync(() => Leaders.Any());
        return Leaders.MaxBy(node => node.Quorum.Leader.Epoch)!;
    }

    private async Task StartAsync(params int[] ids)
    {
        foreach (var id in ids)
        {
            var path = PathOf(id);
            var meta = Path.Combine(path, "meta.properties");
            var clusterId = File.Exists(meta)
                ? File.ReadLines(meta).First(line => line.StartsWith("cluster.id=", StringComparison.Ordinal))[11..]
                : TestNode.ClusterId;
            var options = new MetadataQuorumOptions
            {
                Node = new RaftNodeOptions
                {
                    Self = new ReplicaKey(id, Guid.Empty),
                    ClusterId = clusterId,
                    EndPoints = [EndPointOf(id)],
                    CanVote = id <= _votersCount,
                    StaticVoters = new VoterSet(Enumerable.Range(1, _votersCount)
                        .Select(voter => new Voter(new ReplicaKey(voter, Guid.Empty), [EndPointOf(voter)]))),
                    Random = Random.Shared.Next,
                },
            };
            var node = await TestNode.OpenAsync(new PosixFileSystem(), path, options, _transport, TimeProvider.System);
            _nodes[id] = node;
            _transport.Nodes[FirstPort + id] = node.Quorum;
        }
    }

    private async Task StopAsync(int id)
    {
        await _nodes[id].DisposeAsync();
        _transport.Nodes.TryRemove(FirstPort + id, out _);
        _nodes.Remove(id);
    }
}
