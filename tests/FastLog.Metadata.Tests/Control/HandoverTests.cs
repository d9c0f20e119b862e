using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Tests.Control;

/// <summary>A reassignment takes "t" away from its leader, broker 1.</summary>
public sealed class HandoverTests
{
    private readonly TestCluster _cluster = new(brokers: 0);
    private readonly BrokerSessions _sessions = new(9000);
    private readonly Handover _handover = new(startedMs: 0);

    private PartitionImage T => _cluster.Image.FindPartition("t", 0)!;

    [Fact]
    public void The_leader_is_asked_once_and_replaced_when_it_is_ready_for_this_handover()
    {
        Create(FeatureLevels.Handovers);
        Assert.Equal(1, Decide(nowMs: 0));
        var askedEpoch = T.HandoverEpoch;
        ReportReady(askedEpoch - 1);
        Assert.Equal((1, askedEpoch), (Decide(nowMs: 10), T.PartitionEpoch));

        ReportReady(askedEpoch);

        Assert.Equal((2, -1), (Decide(nowMs: 20), T.HandoverEpoch));
    }

    [Fact]
    public void A_leader_that_never_gets_ready_is_replaced_in_the_end()
    {
        Create(FeatureLevels.Handovers);

        Assert.Equal((1, 2), (Decide(Handover.WaitMsMax - 1), Decide(Handover.WaitMsMax)));
    }

    [Fact]
    public void A_leader_that_knows_no_handovers_is_not_waited_for()
    {
        Create(FeatureLevels.Pulses);

        Assert.Equal(2, Decide(nowMs: 0));
    }

    private void Create(SupportedFeature feature)
    {
        var leader = TestCluster.Registration(1);
        _cluster.Register(leader with { Features = [.. leader.Features, feature] });
        _cluster.Register(TestCluster.Registration(2));
        _cluster.Create(new NewTopic { Name = "t", Assignments = [new(0, [1, 2])] });
        _sessions.BeginAll(_cluster.Image, nowMs: 0);
    }

    private void ReportReady(int handoverEpoch)
    {
        var request = new BrokerHeartbeatRequest();
        var report = request.Replicas.Add();
        (report.TopicId, report.HandoverEpoch) = (_cluster.Image.FindTopic("t")!.Id, handoverEpoch);
        _sessions.TakeReports(_cluster.Image.FindBroker(1)!, request.Replicas);
    }

    // Who leads afterwards.
    private int Decide(long nowMs)
    {
        var decision = _cluster.State.AlterReassignments(_cluster.Image, [new("t", 0, [2])]);
        _cluster.Apply(_handover.Prepare(decision, _cluster.Image, _sessions, nowMs).Records);
        return T.Leader;
    }
}
