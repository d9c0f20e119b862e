using FastLog.Cluster.Failover;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication;
using FastLog.Replication.Partitions;
using FastLog.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Cluster.Tests.Failover;

/// <summary>Node 1 of two brokers, whose peer sends one pulse and no more.</summary>
public sealed class NodeWatchTests
{
    [Fact]
    public void The_wait_for_the_first_peer_does_not_make_a_node_more_patient() =>
        Assert.Equal(MsUntilPeerIsMissed(firstTickMs: 0), MsUntilPeerIsMissed(firstTickMs: 900));

    [Fact]
    public void A_pause_between_two_ticks_makes_it_more_patient() =>
        Assert.Equal(MsUntilPeerIsMissed(firstTickMs: 0) + 600, MsUntilPeerIsMissed(firstTickMs: 0, pauseMs: 900));

    [Fact]
    public void A_node_that_has_stood_still_may_be_replaced_from_before_its_next_tick_until_it_has_caught_up()
    {
        var clock = new ManualClock();
        var watch = new NodeWatch(new Node(), new DetectionTimes(), clock, NullLogger.Instance, new InlineWork());
        clock.Advance(5_000);
        Assert.Same(Rivals.None, watch.Rivals);
        watch.Tick();
        clock.Advance(900);
        Assert.Same(Rivals.None, watch.Rivals);

        clock.Advance(100);
        var backMs = clock.NowMs;
        while (watch.Rivals == Rivals.Unknown && clock.NowMs - backMs < 10_000)
        {
            watch.Tick();
            clock.Advance(FailureDetector.TickMs);
        }

        Assert.Equal(3_000, clock.NowMs - backMs);
    }

    [Theory]
    [InlineData("/data")]
    [InlineData("/journal")]
    public void A_directory_has_one_reading_which_names_the_device_that_hangs(string hanging)
    {
        var clock = new ManualClock();
        var node = new Node { Disks = [new Disk("/data", hanging), new Disk("/journal", hanging)] };
        var watch = new NodeWatch(node, new DetectionTimes(), clock, NullLogger.Instance, new InlineWork());
        for (var tick = 0; tick <= 15; tick++)
        {
            watch.Tick();
            clock.Advance(FailureDetector.TickMs);
        }

        var pulse = new NodePulse();
        pulse.DecodeFrom(watch.Answer(default), 0);

        var reading = Assert.Single(pulse.Disks);
        Assert.Equal((hanging, 1_500, true), (reading.Path, reading.SyncMs, pulse.WantsSyncProbes));
        Assert.False(pulse.IsStalled);
    }

    [Fact]
    public void The_stalls_of_a_node_that_is_no_broker_reach_its_peers()
    {
        Stall stall = new(2, "disk-stuck", "it hangs");
        var (here, peer) = (Ticked(new Node()), Ticked(new Node { NodeId = 2, Stalls = [stall] }));

        here.Answer(peer.Answer(default));

        Assert.Equal([stall], here.ControllerStalls);

        static NodeWatch Ticked(Node node)
        {
            var watch = new NodeWatch(node, new(), new ManualClock(), NullLogger.Instance, new InlineWork());
            watch.Tick();
            return watch;
        }
    }

    private static long MsUntilPeerIsMissed(long firstTickMs, long pauseMs = FailureDetector.TickMs)
    {
        var clock = new ManualClock();
        var watch = new NodeWatch(new Node(), new DetectionTimes(), clock, NullLogger.Instance, new InlineWork());
        clock.Advance(firstTickMs);
        watch.Tick();
        clock.Advance(pauseMs);
        watch.Tick();
        watch.Answer(new NodePulse { ClusterId = Node.ClusterId, NodeId = 2, Number = 1 }.ToArray(0));

        var heardMs = clock.NowMs;
        while (watch.Verdict.CutOffFrom.Count == 0)
        {
            Assert.InRange(clock.NowMs - heardMs, 0, 10_000);
            clock.Advance(FailureDetector.TickMs);
            watch.Tick();
        }

        Assert.True(watch.Rivals.Includes(2));
        return clock.NowMs - heardMs;
    }

    private sealed class InlineWork : BackgroundWork
    {
        public override Task Run(Func<Task> work) => work();
    }

    private sealed record Disk(string Path, string Hanging) : IWatchedDisk
    {
        public Guid DirectoryId => Guid.Empty;

        public bool HoldsMetadata => false;

        public bool IsOffline => false;

        public long WaitMs => 0;

        public long RefusalsCount => 0;

        public DeviceWork Work => default;

        public void Begin(DiskProbe probe, Action<bool> onProbed)
        {
            if (Path != Hanging)
            {
                onProbed(true);
            }
        }
    }

    private sealed class Node : IWatchedNode
    {
        public const string ClusterId = "c";

        public int NodeId { get; init; } = 1;

        public Guid IncarnationId => Guid.Empty;

        public MetadataImage Image { get; } = WithBrokers(1, 2);

        public int ControllerId => -1;

        public IEnumerable<int> VoterIds => [];

        public int InsyncReplicasMin => 1;

        public IReadOnlyList<IWatchedDisk> Disks { get; init; } = [];

        public long StuckMs => 0;

        public IReadOnlyList<Stall> Stalls { get; init; } = [];

        public Controller? Controller => null;

        public Replicator? Replicator => null;

        public Task<PulseAnswer> SendAsync(int nodeId, PulseRoute route, ReadOnlyMemory<byte> pulse) =>
            Task.FromResult(default(PulseAnswer));

        public void OnVoterAbsent(int nodeId) => Assert.Fail("There are no voters.");

        public void Resign() => Assert.Fail("This node is no controller.");

        public void SetStuck(bool isStuck) => Assert.False(isStuck);

        public void SetQuorumGrace(int graceMs) => Assert.Equal(0, graceMs);

        private static MetadataImage WithBrokers(params int[] ids)
        {
            var draft = new MetadataDraft(MetadataImage.Empty(ClusterId));
            foreach (var id in ids)
            {
                var record = new RegisterBrokerRecord { BrokerId = id, Fenced = false };
                record.Features.Add().Name = FeatureLevels.Pulses.Name;
                draft.Apply(record, offset: id, epoch: 1);
            }

            return draft.ToDelta().After;
        }
    }
}
