using FastLog.Protocol;
using FastLog.Raft.Quorum;

namespace FastLog.Raft.Tests.Quorum;

public sealed class VoterChangeTests
{
    private static readonly RaftRequest.AddVoter AddTwo = new RaftRequest.AddVoter(Peers.Voter(2), TimeoutMs: 5000);

    [Fact]
    public void A_node_becomes_a_voter_once_it_has_caught_up_and_holds_the_record()
    {
        var node = Alone();
        node.AskToAdd(1, AddTwo);
        node.PassTime(100);
        Assert.Equal([1], VoterIds(node));

        Fetch(node, 2);
        Assert.Equal([1, 2], VoterIds(node));
        Assert.DoesNotContain(node.Answers, answer => answer.CallerId == 1);
        Fetch(node, 2);

        Assert.Equal(ErrorCode.None, Answer(node, 1).Error);
    }

    [Theory]
    [InlineData(ErrorCode.None, 0, ErrorCode.InvalidRequest)]
    [InlineData(ErrorCode.UnsupportedVersion, 0, ErrorCode.RequestTimedOut)]
    public void A_node_that_does_not_work_at_the_quorums_version_is_refused(
        ErrorCode answered, short version, ErrorCode expected)
    {
        var node = Alone();
        Fetch(node, 2);
        node.Ask(1, AddTwo);
        Fetch(node, 2);
        Assert.Equal([1], VoterIds(node));

        node.Respond(
            node.Last<RaftRequest.ApiVersions>(to: 2).RequestId, new RaftResponse.ApiVersions(answered, version));

        Assert.Equal(expected, Answer(node, 1).Error);
        Fetch(node, 2);
        Assert.Equal([1], VoterIds(node));
        node.AskToAdd(2, AddTwo);
        Assert.Equal([1, 2], VoterIds(node));
    }

    [Fact]
    public void A_node_that_cannot_be_reached_is_refused_at_once()
    {
        var node = Alone();
        node.Ask(1, AddTwo);

        node.Fail(node.Last<RaftRequest.ApiVersions>(to: 2).RequestId);

        Assert.Equal(ErrorCode.RequestTimedOut, Answer(node, 1).Error);
    }

    [Fact]
    public void A_quorum_of_one_with_a_static_voter_can_grow()
    {
        var node = new MemoryNode(Peers.Options(1, Peers.Voters(1)));
        Assert.Equal(0, node.Log.KRaftVersion);
        Fetch(node, 2);

        node.AskToAdd(1, AddTwo);
        Fetch(node, 2);
        Fetch(node, 2);

        Assert.Equal(ErrorCode.None, Answer(node, 1).Error);
        Assert.Equal(
            ["leader 1", "version 1", "voters 1", "voters 1,2"], node.Committed.Select(entry => entry.Value));
    }

    [Fact]
    public void Several_static_voters_cannot_be_changed()
    {
        var node = MemoryNode.Leading(1, 2, 3);
        Fetch(node, 2);

        Assert.Equal(ErrorCode.UnsupportedVersion, node.Ask(new RaftRequest.RemoveVoter(Peers.Key(3))).Error);
    }

    [Fact]
    public void Who_does_not_wait_for_the_commit_is_answered_once_the_voters_are_written()
    {
        var node = Alone();
        Fetch(node, 2);

        node.AskToAdd(1, AddTwo with { AckWhenCommitted = false });

        Assert.Equal(ErrorCode.None, Answer(node, 1).Error);
        Assert.Equal([1, 2], VoterIds(node));
        Assert.Equal(ErrorCode.RequestTimedOut, node.Ask(new RaftRequest.RemoveVoter(Peers.Key(2))).Error);
    }

    [Fact]
    public void Static_voters_are_written_into_the_log_once_all_have_told_their_directories()
    {
        var unnamed = Peers.Voters(1, 2, 3).Voters.Select(voter => voter with { Key = new(voter.Id, Guid.Empty) });
        var node = new MemoryNode(Peers.Options(1, new VoterSet(unnamed)));
        node.StandAndWin(by: 2);
        Fetch(node, 2);
        var refusal = node.Ask(new RaftRequest.UpgradeVoters(ValidateOnly: false));
        Assert.Equal(ErrorCode.InvalidUpdateVersion, refusal.Error);
        Assert.StartsWith("Voter 3 ", refusal.Message, StringComparison.Ordinal);
        for (var round = 0; round < 5; round++)
        {
            node.PassTime(1000);
            Fetch(node, 2);
            Fetch(node, 3);
        }

        Assert.Equal(ErrorCode.None, node.Ask(new RaftRequest.UpgradeVoters(ValidateOnly: true)).Error);
        Assert.Equal(0, node.Node.KRaftVersion);

        node.Ask(1, new RaftRequest.UpgradeVoters(ValidateOnly: false));
        Assert.DoesNotContain(node.Answers, answer => answer.CallerId == 1);
        Fetch(node, 2);

        Assert.Equal(ErrorCode.None, Answer(node, 1).Error);
        Assert.Equal((RaftRole.Leader, 1), (node.Node.Role, node.Node.KRaftVersion));
        Assert.Equal([Peers.Key(1), Peers.Key(2), Peers.Key(3)], node.Node.Voters.Voters.Select(voter => voter.Key));
        Assert.Empty(node.Node.Describe(node.NowMs)!.Observers);
    }

    [Fact]
    public void Static_voters_are_not_written_into_the_log_while_one_has_fallen_silent()
    {
        var unnamed = Peers.Voters(1, 2, 3).Voters.Select(voter => voter with { Key = new(voter.Id, Guid.Empty) });
        var node = new MemoryNode(Peers.Options(1, new VoterSet(unnamed)));
        node.StandAndWin(by: 2);
        Fetch(node, 3);
        for (var round = 0; round < 5; round++)
        {
            node.PassTime(1000);
            Fetch(node, 2);
        }

        var refusal = node.Ask(new RaftRequest.UpgradeVoters(ValidateOnly: true));

        Assert.Equal(ErrorCode.InvalidUpdateVersion, refusal.Error);
        Assert.StartsWith("Voter 3 ", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Controllers_join_by_themselves_and_one_with_a_new_disk_takes_its_own_place()
    {
        var quorum = new MemoryQuorum(seed: 1, votersCount: 1, observersCount: 2, isDynamic: true, joins: true);
        Assert.True(quorum.RunUntil(() => quorum.Leader?.Node.Voters.Count == 3, 60_000), quorum.ToString());
        quorum.RunFor(5_000);
        var id = quorum.Leader!.Id == 3 ? 2 : 3;
        var key = new ReplicaKey(id, Guid.NewGuid());

        quorum.ReplaceDisk(key);

        Assert.True(quorum.RunUntil(() => quorum.Leader?.Node.Voters.Contains(key) == true, 60_000), quorum.ToString());
        Assert.Equal(3, quorum.Leader!.Node.Voters.Count);
    }

    [Fact]
    public void A_fetch_waits_only_if_it_knows_the_high_watermark()
    {
        var node = OfThree();
        var fetch = Peers.Fetch(2, node.Node.Epoch, node.Log.End.Offset, node.Log.End.Epoch, waitMs: 500);

        // The leader has told it before, and that answer was lost.
        node.Ask(1, fetch with { HighWatermark = -1 });
        node.Ask(2, fetch with { HighWatermark = node.Node.HighWatermark });

        Assert.Equal(node.Node.HighWatermark, Assert.IsType<RaftResponse.Fetch>(Answer(node, 1)).HighWatermark);
        Assert.DoesNotContain(node.Answers, answer => answer.CallerId == 2);
    }

    [Fact]
    public void A_node_that_never_catches_up_times_out()
    {
        var node = Alone();
        node.AskToAdd(1, AddTwo);

        node.PassTime(5000);

        Assert.Equal(ErrorCode.RequestTimedOut, Answer(node, 1).Error);
        Assert.Equal([1], VoterIds(node));
    }

    [Fact]
    public void Voters_change_one_at_a_time()
    {
        var node = Alone();
        Fetch(node, 2);
        node.AskToAdd(1, AddTwo);

        var second = node.Ask(new RaftRequest.AddVoter(Peers.Voter(3), TimeoutMs: 5000));
        Assert.Equal(ErrorCode.RequestTimedOut, second.Error);
        node.PassTime(2999);
        Assert.Equal(ErrorCode.RequestTimedOut, node.Ask(new RaftRequest.RemoveVoter(Peers.Key(2))).Error);
    }

    [Fact]
    public void Changes_that_make_no_sense_are_refused_by_name()
    {
        var node = Alone();
        var otherDirectory = Peers.Key(1) with { DirectoryId = Peers.Key(7).DirectoryId };
        var nowhere = new Voter(Peers.Key(4), []);

        AssertRefused(ErrorCode.DuplicateVoter, new RaftRequest.AddVoter(Peers.Voter(1), 1000));
        AssertRefused(ErrorCode.InvalidRequest, new RaftRequest.AddVoter(nowhere, 1000));
        AssertRefused(ErrorCode.VoterNotFound, new RaftRequest.RemoveVoter(Peers.Key(3)));
        AssertRefused(ErrorCode.VoterNotFound, new RaftRequest.RemoveVoter(otherDirectory));
        AssertRefused(ErrorCode.InvalidRequest, new RaftRequest.RemoveVoter(Peers.Key(1)));
        AssertRefused(ErrorCode.VoterNotFound, new RaftRequest.UpdateVoter(1, Peers.Voter(3)));
        AssertRefused(ErrorCode.FencedLeaderEpoch, new RaftRequest.UpdateVoter(0, Peers.Voter(1)));

        void AssertRefused(ErrorCode error, RaftRequest request)
        {
            var response = node.Ask(request);
            Assert.Equal(error, response.Error);
            Assert.True(response.Message is { Length: > 0 } || error == ErrorCode.FencedLeaderEpoch);
        }
    }

    [Fact]
    public void A_removed_voter_counts_no_more()
    {
        var node = OfThree();

        node.Ask(1, new RaftRequest.RemoveVoter(Peers.Key(3)));
        Assert.Equal([1, 2], VoterIds(node));
        Fetch(node, 3);
        Assert.DoesNotContain(node.Answers, answer => answer.CallerId == 1);
        Fetch(node, 2);

        Assert.Equal(ErrorCode.None, Answer(node, 1).Error);
    }

    [Fact]
    public void A_leader_that_removes_itself_resigns_once_the_others_hold_the_record()
    {
        var node = OfThree();
        node.Ask(1, new RaftRequest.RemoveVoter(Peers.Key(1)));
        Fetch(node, 2);
        Assert.Equal(RaftRole.Leader, node.Node.Role);

        Fetch(node, 3);

        Assert.Equal(ErrorCode.None, Answer(node, 1).Error);
        Assert.Equal(RaftRole.Resigned, node.Node.Role);
        Assert.Equal([2, 3], Assert.IsType<RaftRequest.EndQuorumEpoch>(
            node.Last<RaftRequest.EndQuorumEpoch>(to: 2).Request).Successors.Select(successor => successor.Id));
        node.PassTime(10_000);
        Assert.Equal(RaftRole.Unattached, node.Node.Role);
    }

    [Fact]
    public void A_voter_that_has_moved_is_written_down_at_its_new_place()
    {
        var node = OfThree();
        var moved = Peers.Voter(2) with { EndPoints = [Peers.EndPoint(77)] };

        var response = node.Ask(new RaftRequest.UpdateVoter(node.Node.Epoch, moved));

        Assert.Equal(ErrorCode.None, response.Error);
        Assert.Equal(Peers.EndPoint(77), node.Node.Voters.Find(2)?.EndPoints[0]);
    }

    [Fact]
    public void A_change_that_the_leader_does_not_finish_is_answered_by_its_end()
    {
        var node = Alone();
        node.AskToAdd(1, AddTwo);

        node.Ask(Peers.Vote(2, epoch: 9, new OffsetAndEpoch(99, 8)));

        Assert.Equal((ErrorCode.NotLeaderOrFollower, 9), (Answer(node, 1).Error, Answer(node, 1).Epoch));
    }

    private static MemoryNode Alone()
    {
        var log = new MemoryLog();
        log.Format(Peers.Voters(1));
        return new MemoryNode(Peers.Options(1, VoterSet.Empty), log);
    }

    private static MemoryNode OfThree()
    {
        var log = new MemoryLog();
        log.Format(Peers.Voters(1, 2, 3));
        var node = new MemoryNode(Peers.Options(1, VoterSet.Empty), log);
        node.StandAndWin(by: 2);
        Fetch(node, 2);
        return node;
    }

    private static void Fetch(MemoryNode node, int replica) =>
        node.Ask(Peers.Fetch(replica, node.Node.Epoch, node.Log.End.Offset, node.Log.End.Epoch));

    private static RaftResponse Answer(MemoryNode node, long callerId) =>
        Assert.Single(node.Answers, answer => answer.CallerId == callerId).Response;

    private static IEnumerable<int> VoterIds(MemoryNode node) => node.Node.Voters.Voters.Select(voter => voter.Id);
}
