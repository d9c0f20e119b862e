using FastLog.Protocol;
using FastLog.Raft.Quorum;

namespace FastLog.Raft.Tests.Quorum;

public sealed class RaftRecoveryTests
{
    private static readonly Promises Blank = new() { Standing = Standing.Blank };

    private static readonly Promises Lacking = new()
    {
        Standing = Standing.Lacking,
        Committed = new OffsetAndEpoch(5, 4),
        Voters = [1, 2, 3],
    };

    [Theory]
    [InlineData(Standing.Blank)]
    [InlineData(Standing.Lacking)]
    public void A_voter_that_is_not_whole_votes_for_no_log_that_another_voter_may_be_ahead_of(Standing standing)
    {
        var node = Start(standing == Standing.Blank ? Blank : Lacking);

        Assert.False(Grants(node, candidate: 2, epoch: 5, new OffsetAndEpoch(7, 4)));
        Assert.False(Grants(node, candidate: 3, epoch: 6, new OffsetAndEpoch(9, 4)), "it may have voted in epoch 6");
        Assert.False(Grants(node, candidate: 2, epoch: 7, new OffsetAndEpoch(7, 4)));
        Assert.True(Grants(node, candidate: 3, epoch: 8, new OffsetAndEpoch(9, 4)));
    }

    [Fact]
    public void Not_even_the_longest_log_gets_its_vote_without_what_it_knew_to_be_committed()
    {
        var node = Start(Lacking);
        node.Ask(Peers.Fetch(2, epoch: 4, offset: 3, lastEpoch: 4));
        node.Ask(Peers.Fetch(3, epoch: 4, offset: 4, lastEpoch: 4));

        Assert.False(Grants(node, candidate: 3, epoch: 5, new OffsetAndEpoch(4, 4)));
    }

    [Theory]
    [InlineData(Standing.Blank, RaftRole.Candidate)]
    [InlineData(Standing.Lacking, RaftRole.Prospective)]
    public void Only_a_blank_voter_founds_a_cluster_with_another_empty_log(Standing standing, RaftRole role)
    {
        var promised = standing == Standing.Blank ? Blank : Lacking;
        var node = Start(promised);
        node.PassTime(1_000);

        node.Respond(node.Last<RaftRequest.Vote>(to: 2).RequestId, Peers.Grant(0));

        Assert.Equal(role, node.Node.Role);
        Assert.Equal(standing == Standing.Blank, Grants(Start(promised), candidate: 2, epoch: 1, default));
    }

    [Fact]
    public void A_blank_voter_that_has_heard_of_a_log_founds_no_second_cluster()
    {
        var node = Start(Blank);
        Grants(node, candidate: 2, epoch: 5, new OffsetAndEpoch(7, 4));

        Assert.False(Grants(node, candidate: 3, epoch: 6, default));
    }

    [Fact]
    public void A_blank_voter_helps_no_leader_to_commit_before_it_has_heard_the_epochs_of_the_others()
    {
        var node = Start(Blank);
        var deposed = new RaftResponse.Fetch(ErrorCode.FencedLeaderEpoch, LeaderId: 2, Epoch: 4);
        node.Respond(node.Last<RaftRequest.Fetch>(to: 2).RequestId, deposed);
        Assert.All(node.Requests.OfType<RaftRequest.Fetch>(), fetch => Assert.Equal(-1, fetch.Replica.Id));

        node.Respond(node.Last<RaftRequest.Fetch>(to: 3).RequestId, deposed with { LeaderId = 3, Epoch = 5 });

        Assert.Equal((3, Peers.Key(1)), (node.Sent[^1].To, ((RaftRequest.Fetch)node.Sent[^1].Request).Replica));
    }

    [Fact]
    public void A_voter_is_whole_again_when_the_leaders_high_watermark_is_on_its_disk()
    {
        List<MemoryEntry> shared = [];
        var source = new MemoryLog(shared);
        source.Append(new MemoryEntry(4, "a"));
        var node = Start(Lacking, new MemoryLog(shared), new QuorumState { LeaderId = 3, LeaderEpoch = 4 });
        node.IsSyncing = false;

        node.Respond(
            node.Sent[^1].RequestId,
            new RaftResponse.Fetch(ErrorCode.None, 3, 4) { HighWatermark = 1, Records = source.Read(0, 1) });
        Assert.Equal(Standing.Lacking, node.Node.Standing);
        node.Sync();

        Assert.Equal(Standing.Whole, node.Node.Standing);
    }

    [Theory]
    [InlineData(5, false)]
    [InlineData(12, true)]
    public void A_leader_is_refused_when_it_stays_in_an_epoch_before_committed_records(int seconds, bool isRefused)
    {
        var log = new MemoryLog();
        log.Append(new MemoryEntry(4, "a"));
        log.Sync();
        var options = Peers.Options(9, Peers.Voters(1)) with { CanVote = false };
        var node = new MemoryNode(options, log, promised: new Promises { Committed = log.End });

        for (var i = 0; i < seconds; i++)
        {
            node.Respond(node.Sent[^1].RequestId, new RaftResponse.Fetch(ErrorCode.UnknownLeaderEpoch, 1, Epoch: 2));
            node.PassTime(1_000);
        }

        Assert.Equal(isRefused, node.Done.Contains(nameof(RaftOutput.RefuseLeader)));
    }

    [Theory]
    [InlineData(4, true)]
    [InlineData(3, false)]
    public void A_second_leader_of_an_epoch_is_refused_by_who_has_records_of_the_first(int lastEpoch, bool isRefused)
    {
        var log = new MemoryLog();
        log.Append(new MemoryEntry(lastEpoch, "a"));
        log.Sync();
        var node = Start(new Promises { Committed = log.End }, log, new QuorumState { LeaderEpoch = 4, LeaderId = 1 });

        node.Ask(new RaftRequest.BeginQuorumEpoch(2, 4, Peers.Key(1), []));

        Assert.Equal(isRefused, node.Done.Contains(nameof(RaftOutput.RefuseLeader)));
        Assert.Equal(!isRefused, node.Node.LeaderId == 2);
    }

    [Fact]
    public void A_controller_that_does_not_know_it_was_added_hands_its_log_to_voters_that_elect_nobody()
    {
        var node = StartObserver(canVote: true);
        TellNobodyLeads(node, seconds: 13);
        foreach (var role in new[] { RaftRole.Prospective, RaftRole.Candidate })
        {
            node.Respond(node.Last<RaftRequest.Vote>(to: 1).RequestId, Peers.Grant(node.Node.Epoch));
            Assert.Equal(role, node.Node.Role);
            node.Respond(node.Last<RaftRequest.Vote>(to: 3).RequestId, Peers.Grant(node.Node.Epoch));
        }

        node.Ask(Peers.Fetch(1, epoch: 5, node.Log.End.Offset, lastEpoch: 5));
        Assert.Equal(RaftRole.Leader, node.Node.Role);
        node.Ask(Peers.Fetch(3, epoch: 5, node.Log.End.Offset, lastEpoch: 5));

        Assert.Equal(RaftRole.Resigned, node.Node.Role);
        Assert.Contains(node.Committed, entry => entry.Value == "a");
        Assert.DoesNotContain(node.Leaders, leader => leader.LeaderId == node.Id);
    }

    [Theory]
    [InlineData(true, 12)]
    [InlineData(false, 60)]
    public void Such_a_controller_gives_the_voters_time_and_a_broker_never_stands(bool canVote, int seconds)
    {
        var node = StartObserver(canVote);

        TellNobodyLeads(node, seconds);

        Assert.Empty(node.Requests.OfType<RaftRequest.Vote>());
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(QuorumState.NoNode, false)]
    public void It_stands_again_when_no_voter_has_heard_of_the_epoch_that_it_began(int votedId, bool stands)
    {
        var node = StartObserver(canVote: true, new QuorumState { LeaderEpoch = 5, VotedId = votedId });

        TellNobodyLeads(node, seconds: 13, ErrorCode.UnknownLeaderEpoch);

        Assert.Equal(stands, node.Requests.Any(request => request is RaftRequest.Vote { Epoch: 5 }));
    }

    [Fact]
    public void A_voter_names_no_leader_of_which_it_does_not_know_where_it_listens()
    {
        var node = Start(Promises.None, stored: new QuorumState { LeaderEpoch = 5, LeaderId = 9 });

        var answer = node.Ask(Peers.Fetch(2, epoch: 4, offset: 0, lastEpoch: 0));

        Assert.Equal((QuorumState.NoNode, 5), (answer.LeaderId, answer.Epoch));
    }

    private static MemoryNode StartObserver(bool canVote, QuorumState? stored = null)
    {
        var log = new MemoryLog();
        log.Append(new MemoryEntry(4, "voters") { Voters = Peers.Voters(1, 3), KRaftVersion = 1 });
        log.Append(new MemoryEntry(4, "a"));
        log.Sync();
        return new MemoryNode(Peers.Options(2, VoterSet.Empty) with { CanVote = canVote }, log, stored);
    }

    private static void TellNobodyLeads(MemoryNode node, int seconds, ErrorCode error = ErrorCode.NotLeaderOrFollower)
    {
        var answer = new RaftResponse.Fetch(error, QuorumState.NoNode, Epoch: 4);
        for (var i = 0; i < seconds; i++)
        {
            node.PassTime(1_000);
            node.Respond(node.Sent[^1].RequestId, answer);
        }
    }

    private static MemoryNode Start(Promises promised, MemoryLog? log = null, QuorumState? stored = null) =>
        new(Peers.Options(1, Peers.Voters(1, 2, 3)), log, stored, promised: promised);

    private static bool Grants(MemoryNode node, int candidate, int epoch, OffsetAndEpoch logEnd) =>
        Assert.IsType<RaftResponse.Vote>(node.Ask(Peers.Vote(candidate, epoch, logEnd))).IsGranted;
}
