using FastLog.Cluster;
using FastLog.Metadata.Control;
using FastLog.Protocol;
using FastLog.Testing.Brokers;

namespace FastLog.Broker.Tests.Replication;

/// <summary>Three whole nodes with default timeouts. A thread of the active controller blocks.</summary>
[Trait("Speed", "Slow")]
public sealed class StuckControllerTests : IAsyncLifetime
{
    private readonly ManualResetEventSlim _cured = new();
    private readonly BrokerCluster _nodes = new(3, _ => []);
    private int _stuckId;

    private ClusterNode Stuck => _nodes[_stuckId].Node;

    private IEnumerable<ClusterNode> Running => _nodes.Running.Select(server => server.Node);

    public async ValueTask InitializeAsync()
    {
        await _nodes.InitializeAsync();
        await Wait.UntilAsync(() => (_stuckId = _nodes.ActiveId) != 0 && Stuck.Controller.IsActive);
    }

    public async ValueTask DisposeAsync()
    {
        _cured.Set();
        await _nodes.DisposeAsync();
        _cured.Dispose();
    }

    [Fact]
    public async Task A_controller_that_blocks_in_a_decision_resigns_and_still_votes_for_others()
    {
        var outcome = await Stuck.Controller.DecideAsync((_, _) =>
        {
            _cured.Wait();
            return new Decision<bool>([], true);
        }).AsTask().WaitAsync(Wait.Limit);

        Assert.Equal(ErrorCode.NotController, outcome.Error);
        await _nodes.StopAsync((await UntilReplacedAsync()).NodeId);
        await UntilReplacedAsync();
        await AssertReportsUntilCuredAsync("controller-stuck");
    }

    [Fact]
    public async Task A_controller_that_blocks_in_applying_metadata_resigns_and_catches_up_later()
    {
        Stuck.Metadata.Published += _ => _cured.Wait();
        _ = CreateAsync(Stuck, "blocked");

        Assert.Equal(ErrorCode.None, await CreateAsync(await UntilReplacedAsync(), "t"));

        await AssertReportsUntilCuredAsync("metadata-stuck");
        await Wait.UntilAsync(() => Stuck.Image.FindTopic("t") is not null);
    }

    private static async Task<ErrorCode> CreateAsync(ClusterNode node, string name) =>
        Assert.Single(await node.Controller.CreateTopicsAsync([new NewTopic { Name = name }], false)).Error;

    // Exactly one controller is active, and all nodes name it.
    private async Task<ClusterNode> UntilReplacedAsync()
    {
        List<ClusterNode> active = [];
        await Wait.UntilAsync(() => (active = [.. Running.Where(node => node.Controller.IsActive)]) is [var only]
            && only != Stuck
            && Running.All(node => node.Quorum.Leader.LeaderId == only.NodeId));
        return active[0];
    }

    private async Task AssertReportsUntilCuredAsync(string name)
    {
        await Wait.UntilAsync(() => Stuck.Stalls.Any(stall => stall.Name == name));
        _cured.Set();
        await Wait.UntilAsync(() => Stuck.Stalls.Count == 0);
    }
}
