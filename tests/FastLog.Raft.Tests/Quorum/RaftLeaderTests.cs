using FastLog.Protocol;
using FastLog.Raft.Quorum;

namespace FastLog.Raft.Tests.Quorum;

public sealed class RaftLeaderTests
{
    [Fact]
    public void A_leader_begins_its_epoch_with_a_record_and_tells_the_voters()
    {
        var node = MemoryNode.Leading(1, 2, 3);

        Assert.Equal(["leader 1"], node.Log.History.Select(entry => entry.Value));
        Assert.Equal(-1, node.Node.HighWatermark);
        Assert.IsType<RaftRequest.BeginQuorumEpoch>(node.Last<RaftRequest.BeginQuorumEpoch>(to: 2).Request);
        Assert.IsType<RaftRequest.BeginQuorumEpoch>(node.Last<RaftRequest.BeginQuorumEpoch>(to: 3).Request);
    }

    [Fact]
    public void What_a_majority_holds_is_committed_and_only_then_is_the_leader_told_of_itself()
    {
        var node = MemoryNode.Leading(1, 2, 3);
        Assert.DoesNotContain(new LeaderAndEpoch(1, 1), node.Leaders);

        node.Ask(Peers.Fetch(2, epoch: 1, offset: 1, lastEpoch: 1));

        Assert.Equal(1, node.Node.HighWatermark);
        Assert.Equal(new LeaderAndEpoch(1, 1), node.Leaders[^1]);
        Assert.True(node.Done.LastIndexOf("Commit") < node.Done.LastIndexOf("ChangeLeader"));
    }

    [Fact]
    public void Records_of_older_epochs_are_committed_only_with_one_of_the_leaders_own()
    {
        var log = new MemoryLog();
        log.Append(new MemoryEntry(1, "old"));
        log.Append(new MemoryEntry(1, "old"));
        log.Sync();
        var node = new MemoryNode(Peers.Options(1, Peers.Voters(1, 2, 3)), log);
        node.StandAndWin(by: 2);

        node.Ask(Peers.Fetch(2, epoch: 2, offset: 2, lastEpoch: 1));
        Assert.Equal(-1, node.Node.HighWatermark);
        node.Ask(Peers.Fetch(2, epoch: 2, offset: 3, lastEpoch: 2));

        Assert.Equal(3, node.Node.HighWatermark);
    }

    [Fact]
    public void A_leader_counts_its_own_log_only_as_far_as_it_is_durable()
    {
        var node = MemoryNode.Leading(1, 2, 3);
        node.IsSyncing = false;
        node.Append("new");
        node.Ask(Peers.Fetch(2, epoch: 1, offset: 2, lastEpoch: 1));
        Assert.Equal(1, node.Node.HighWatermark);

        node.Sync();

        Assert.Equal(2, node.Node.HighWatermark);
    }

    [Fact]
    public void A_fetch_waits_for_records_for_a_new_high_watermark_or_for_its_time()
    {
        var node = MemoryNode.Leading(1, 2, 3);
        node.Ask(1, Peers.Fetch(2, epoch: 1, offset: 1, lastEpoch: 1, waitMs: 500));
        Assert.Equal(1, Told(1).HighWatermark);

        node.Ask(2, Peers.Fetch(2, epoch: 1, offset: 1, lastEpoch: 1, waitMs: 500));
        node.PassTime(499);
        Assert.DoesNotContain(node.Answers, answer => answer.CallerId == 2);
        node.PassTime(1);
        Assert.True(Told(2).Records.IsEmpty);

        node.Ask(3, Peers.Fetch(2, epoch: 1, offset: 1, lastEpoch: 1, waitMs: 500));
        node.Append("new");
        Assert.False(Told(3).Records.IsEmpty);
        Assert.Equal(1, Told(3).HighWatermark);

        node.Ask(4, Peers.Fetch(3, epoch: 1, offset: 2, lastEpoch: 1, waitMs: 500));
        Assert.Equal(2, Told(4).HighWatermark);

        RaftResponse.Fetch Told(long callerId) => Assert.IsType<RaftResponse.Fetch>(
            Assert.Single(node.Answers, answer => answer.CallerId == callerId).Response);
    }

    [Fact]
    public void A_log_that_parts_is_told_where()
    {
        var log = new MemoryLog();
        foreach (var epoch in new[] { 1, 1, 3 })
        {
            log.Append(new MemoryEntry(epoch, "old"));
        }

        log.Sync();
        var node = new MemoryNode(Peers.Options(1, Peers.Voters(1, 2, 3)), log);
        node.StandAndWin(by: 2);

        Assert.Equal(new OffsetAndEpoch(2, 1), Fetch(offset: 5, lastEpoch: 1).Diverging);
        Assert.Equal(new OffsetAndEpoch(2, 1), Fetch(offset: 3, lastEpoch: 2).Diverging);
        Assert.Null(Fetch(offset: 2, lastEpoch: 1).Diverging);
        Assert.Null(Fetch(offset: 3, lastEpoch: 3).Diverging);

        RaftResponse.Fetch Fetch(long offset, int lastEpoch) =>
            Assert.IsType<RaftResponse.Fetch>(node.Ask(Peers.Fetch(2, epoch: 4, offset, lastEpoch)));
    }

    [Fact]
    public void Who_is_behind_the_start_of_the_log_is_told_a_snapshot()
    {
        var node = MemoryNode.Leading(1, 2, 3);
        node.Append("a");
        node.Append("b");
        node.Ask(Peers.Fetch(2, epoch: 1, offset: 3, lastEpoch: 1));
        node.Log.Snapshot(2);

        Assert.Equal(new OffsetAndEpoch(2, 1), Fetch(0, 0).Snapshot);
        Assert.Equal(new OffsetAndEpoch(2, 1), Fetch(1, 1).Snapshot);
        Assert.Null(Fetch(2, 1).Snapshot);

        var part = Assert.IsType<RaftResponse.FetchSnapshot>(node.Ask(
            new RaftRequest.FetchSnapshot(Peers.Key(3), 1, new OffsetAndEpoch(2, 1), Position: 4, BytesMax: 100)));
        Assert.Equal((8L, 4L, 4), (part.SizeInBytes, part.Position, part.Bytes.Length));

        RaftResponse.Fetch Fetch(long offset, int lastEpoch) =>
            Assert.IsType<RaftResponse.Fetch>(node.Ask(Peers.Fetch(3, epoch: 1, offset, lastEpoch)));
    }

    [Fact]
    public void A_leader_resigns_when_a_majority_has_not_fetched_for_one_and_a_half_fetch_timeouts()
    {
        var node = MemoryNode.Leading(1, 2, 3);
        node.PassTime(2000);
        node.Ask(1, Peers.Fetch(3, epoch: 1, offset: 1, lastEpoch: 1, waitMs: 10_000));
        node.Ask(2, Peers.Fetch(3, epoch: 1, offset: 1, lastEpoch: 1, waitMs: 10_000));

        node.PassTime(2999);
        Assert.Equal(RaftRole.Leader, node.Node.Role);
        node.PassTime(1);

        Assert.Equal((RaftRole.Resigned, -1), (node.Node.Role, node.Node.LeaderId));
        Assert.Equal(new LeaderAndEpoch(-1, 1), node.Leaders[^1]);
        Assert.False(node.Node.CanAppend(1));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, node.Answers[^1].Response.Error);
    }

    [Fact]
    public void A_leader_has_grace_until_it_hears_of_a_later_epoch()
    {
        var node = MemoryNode.Leading(1, 2, 3);
        node.Node.GraceMs = 20_000;
        node.PassTime(15_000);
        Assert.Equal(RaftRole.Leader, node.Node.Role);

        node.Ask(1, Peers.Fetch(3, epoch: 2, offset: 1, lastEpoch: 1));

        Assert.Equal(RaftRole.Resigned, node.Node.Role);
    }

    [Fact]
    public void A_stuck_voter_leads_when_nobody_else_does_until_a_majority_has_its_log()
    {
        var node = new MemoryNode(Peers.Options(1, Peers.Voters(1, 2, 3)));
        node.Node.DeclinesLead = true;
        HashSet<long> granted = [];
        for (var steps = 0; steps < 1_000 && node.Node.Role != RaftRole.Leader; steps++)
        {
            node.PassTime(50);
            if (node.Sent.FindLast(send => send is { To: 2, Request: RaftRequest.Vote }) is { } vote
                && granted.Add(vote.RequestId))
            {
                node.Respond(vote.RequestId, Peers.Grant(node.Node.Epoch));
            }
        }

        // Three pre-votes that it declined, a fourth, and the vote.
        Assert.Equal((RaftRole.Leader, 5), (node.Node.Role, granted.Count));
        node.Ask(1, Peers.Fetch(2, epoch: 1, node.Log.End.Offset, lastEpoch: 1));
        Assert.Equal(RaftRole.Resigned, node.Node.Role);
    }

    [Fact]
    public void The_only_voter_needs_nobody()
    {
        var node = MemoryNode.Leading(1, 2, 3);
        var alone = new MemoryNode(Peers.Options(1, Peers.Voters(1)));

        node.PassTime(100_000);
        alone.PassTime(100_000);

        Assert.NotEqual(RaftRole.Leader, node.Node.Role);
        Assert.Equal(RaftRole.Leader, alone.Node.Role);
    }

    [Fact]
    public void A_voter_is_told_of_the_epoch_until_it_fetches()
    {
        var node = MemoryNode.Leading(1, 2, 3);
        for (var i = 0; i < 5; i++)
        {
            node.PassTime(500);
            node.Ask(Peers.Fetch(2, epoch: 1, offset: 1, lastEpoch: 1));
        }

        Assert.Single(node.Sent, send => send.To == 2 && send.Request is RaftRequest.BeginQuorumEpoch);
        Assert.Equal(3, node.Sent.Count(send => send.To == 3 && send.Request is RaftRequest.BeginQuorumEpoch));
    }

    [Fact]
    public void A_newer_epoch_ends_the_leadership()
    {
        var node = MemoryNode.Leading(1, 2, 3);
        node.Ask(7, Peers.Fetch(2, epoch: 1, offset: 1, lastEpoch: 1, waitMs: 500));
        node.Ask(8, Peers.Fetch(2, epoch: 1, offset: 1, lastEpoch: 1, waitMs: 500));

        node.Ask(Peers.Vote(3, epoch: 2, new OffsetAndEpoch(1, 1)));

        Assert.Equal((RaftRole.Unattached, 2), (node.Node.Role, node.Node.Epoch));
        var refused = Assert.Single(node.Answers, answer => answer.CallerId == 8).Response;
        Assert.Equal((ErrorCode.NotLeaderOrFollower, 2), (refused.Error, refused.Epoch));
    }

    [Fact]
    public void A_leader_that_stops_names_the_longest_logs_first()
    {
        var node = MemoryNode.Leading(1, 2, 3);
        node.Ask(Peers.Fetch(3, epoch: 1, offset: 1, lastEpoch: 1));

        node.Resign();

        var end = Assert.IsType<RaftRequest.EndQuorumEpoch>(node.Last<RaftRequest.EndQuorumEpoch>(to: 2).Request);
        Assert.Equal([3, 2], end.Successors.Select(successor => successor.Id));
    }

    [Fact]
    public void Describe_tells_how_far_everybody_is()
    {
        var node = MemoryNode.Leading(1, 2, 3);
        node.Ask(Peers.Fetch(2, epoch: 1, offset: 1, lastEpoch: 1));
        node.Ask(Peers.Fetch(9, epoch: 1, offset: 0, lastEpoch: 0));
        node.PassTime(100);

        var quorum = node.Node.Describe(node.NowMs);

        Assert.NotNull(quorum);
        Assert.Equal((1, 1, 1L), (quorum.LeaderId, quorum.Epoch, quorum.HighWatermark));
        Assert.Equal(
            [(1, 1L, 0L, 0L), (2, 1L, 100L, 100L), (3, -1L, -1L, -1L)],
            quorum.Voters.Select(voter => (voter.Key.Id, voter.LogEndOffset, voter.FetchedMsAgo, voter.CaughtUpMsAgo)));
        Assert.Equal((9, 0L, -1L), quorum.Observers
            .Select(observer => (observer.Key.Id, observer.LogEndOffset, observer.CaughtUpMsAgo)).Single());
        Assert.Null(new MemoryNode(Peers.Options(1, Peers.Voters(1, 2))).Node.Describe(0));
    }
}
