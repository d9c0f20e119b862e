using FastLog.Protocol;
using FastLog.Raft.Quorum;

namespace FastLog.Raft.Tests.Quorum;

public sealed class RaftFollowerTests
{
    private readonly List<MemoryEntry> _shared = [];

    [Fact]
    public void A_fetch_names_only_what_is_durable()
    {
        var node = Following(3);
        node.IsSyncing = false;
        Answer(node, Records(epoch: 4, "a", "b"));
        Assert.Equal(2, node.Log.End.Offset);
        Assert.Single(Fetches(node));

        node.Sync();

        Assert.Equal(new OffsetAndEpoch(2, 4), Fetches(node)[^1].LogEnd);
    }

    [Fact]
    public void A_leader_that_denies_leading_has_no_grace()
    {
        var node = Following(3);
        node.Node.GraceMs = 20_000;
        Answer(node, Leader());

        Answer(node, Leader() with { Error = ErrorCode.NotLeaderOrFollower, LeaderId = QuorumState.NoNode });
        node.PassTime(2_000);

        Assert.Equal(RaftRole.Prospective, node.Node.Role);
    }

    [Fact]
    public void Others_are_asked_first_when_the_leader_did_not_answer()
    {
        var node = Following(3);
        Answer(node, Leader());

        node.Fail(node.Sent[^1].RequestId);
        node.PassTime(20);
        var first = node.Sent[^1].To;
        node.Fail(node.Sent[^1].RequestId);
        node.PassTime(20);

        Assert.Equal((2, 3), (first, node.Sent[^1].To));
    }

    [Fact]
    public void What_the_leader_has_committed_counts_as_far_as_it_is_here()
    {
        var node = Following(3);

        Answer(node, Records(epoch: 4, "a", "b") with { HighWatermark = 9 });
        Assert.Equal(2, node.Node.HighWatermark);
        Answer(node, Records(epoch: 4, "c"));

        Assert.Equal(3, node.Node.HighWatermark);
    }

    [Fact]
    public void Records_that_the_log_refuses_are_not_fetched_again_at_once()
    {
        var node = Following(3);
        node.IsRefusing = true;

        Answer(node, Records(epoch: 4, "a"));
        node.PassTime(499);
        Assert.Single(Fetches(node));
        node.PassTime(1);

        Assert.Equal(2, Fetches(node).Count);
    }

    [Fact]
    public void A_log_that_parts_from_the_leaders_is_cut_there()
    {
        var log = new MemoryLog();
        foreach (var epoch in new[] { 1, 1, 1, 2, 2 })
        {
            log.Append(new MemoryEntry(epoch, "old"));
        }

        log.Sync();
        var node = Following(3, log);

        Answer(node, Leader() with { Diverging = new OffsetAndEpoch(2, 1) });

        Assert.Equal(new OffsetAndEpoch(2, 1), log.End);
        Assert.Equal(new OffsetAndEpoch(2, 1), Fetches(node)[^1].LogEnd);
    }

    [Fact]
    public void Nothing_takes_back_what_was_committed()
    {
        var node = Following(3);
        Answer(node, Records(epoch: 4, "a", "b") with { HighWatermark = 2 });

        Answer(node, Leader() with { Diverging = new OffsetAndEpoch(1, 4) });
        node.PassTime(100);
        Answer(node, Leader() with { Snapshot = new OffsetAndEpoch(1, 4) });

        Assert.Equal(2, node.Log.End.Offset);
        Assert.DoesNotContain(node.Requests, request => request is RaftRequest.FetchSnapshot);
        Assert.Equal(2, node.Done.Count(name => name == nameof(RaftOutput.RefuseLeader)));
    }

    [Fact]
    public void A_snapshot_comes_in_parts_and_the_next_fetch_starts_at_its_end()
    {
        var source = new MemoryLog(_shared);
        for (var i = 0; i < 10; i++)
        {
            source.Append(new MemoryEntry(4, $"{i}"));
        }

        source.Snapshot(10);
        var node = Following(3);
        Answer(node, Leader() with { Snapshot = source.LatestSnapshot });
        while (node.Requests.Last() is RaftRequest.FetchSnapshot fetch)
        {
            var (part, size) = source.ReadSnapshot(fetch.Position, bytesMax: 12);
            node.Respond(node.Sent[^1].RequestId, new RaftResponse.FetchSnapshot(ErrorCode.None, 3, 4)
            {
                Snapshot = fetch.Snapshot,
                Position = fetch.Position,
                Bytes = part,
                SizeInBytes = size,
            });
        }

        Assert.Equal([0, 12, 24, 36], node.Requests.OfType<RaftRequest.FetchSnapshot>().Select(part => part.Position));
        Assert.Equal((10L, 10L), (node.Log.StartOffset, node.Node.HighWatermark));
        Assert.Equal(new OffsetAndEpoch(10, 4), Fetches(node)[^1].LogEnd);
    }

    [Fact]
    public void A_snapshot_that_is_gone_is_asked_for_anew()
    {
        var node = Following(3);
        Answer(node, Leader() with { Snapshot = new OffsetAndEpoch(10, 4) });

        node.Respond(node.Sent[^1].RequestId, new RaftResponse.FetchSnapshot(ErrorCode.SnapshotNotFound, 3, 4));

        Assert.IsType<RaftRequest.Fetch>(node.Requests.Last());
    }

    [Fact]
    public void Who_loses_the_leader_asks_the_others_and_stands_after_the_fetch_timeout()
    {
        var node = Following(3);
        node.Fail(node.Sent[^1].RequestId);
        node.PassTime(20);
        Assert.Equal(2, node.Sent[^1].To);
        node.Respond(node.Sent[^1].RequestId, new RaftResponse.Fetch(ErrorCode.NotLeaderOrFollower, 3, 4));
        node.PassTime(20);
        Assert.Equal(3, node.Sent[^1].To);
        Assert.Equal(RaftRole.Follower, node.Node.Role);

        node.PassTime(1960);

        Assert.Equal((RaftRole.Prospective, 4), (node.Node.Role, node.Node.Epoch));
    }

    [Fact]
    public void A_refusal_names_the_new_leader()
    {
        var node = Following(3);

        node.Respond(node.Sent[^1].RequestId, new RaftResponse.Fetch(ErrorCode.FencedLeaderEpoch, 2, 7));

        Assert.Equal((RaftRole.Follower, 2, 7), (node.Node.Role, node.Node.LeaderId, node.Node.Epoch));
        Assert.Equal((2, 7), (node.Stored.LeaderId, node.Stored.LeaderEpoch));
        Assert.Equal((2, 7), (node.Sent[^1].To, Fetches(node)[^1].Epoch));
        Assert.Equal(new LeaderAndEpoch(2, 7), node.Leaders[^1]);
    }

    [Fact]
    public void An_answer_to_an_epoch_that_is_over_is_not_appended()
    {
        var node = Following(3);
        var old = node.Sent[^1].RequestId;
        node.Ask(new RaftRequest.BeginQuorumEpoch(2, 5, Peers.Key(1), [Peers.EndPoint(2)]));

        node.Respond(old, Records(epoch: 4, "late"));

        Assert.Equal(0, node.Log.End.Offset);
    }

    [Fact]
    public void The_first_successor_stands_at_once_and_the_next_ones_later()
    {
        Assert.Equal(0, StandsAfterMs(1, 2, 3));
        Assert.Equal(250, StandsAfterMs(2, 1, 3));
        Assert.Equal(500, StandsAfterMs(2, 3, 1));
        Assert.Equal(1000, StandsAfterMs(2, 3));

        long StandsAfterMs(params int[] successors)
        {
            var node = Following(3);
            node.Ask(new RaftRequest.EndQuorumEpoch(3, 4, [.. successors.Select(Peers.Key)], [Peers.EndPoint(3)]));
            while (node.Node.Role != RaftRole.Prospective)
            {
                node.PassTime(10);
            }

            return node.NowMs;
        }
    }

    [Fact]
    public void A_leader_that_is_back_ends_the_search_for_another_one()
    {
        var node = Following(3);
        node.PassTime(2000);
        Assert.Equal(RaftRole.Prospective, node.Node.Role);

        node.Ask(new RaftRequest.BeginQuorumEpoch(3, 4, Peers.Key(1), [Peers.EndPoint(3)]));

        Assert.Equal((RaftRole.Follower, 3), (node.Node.Role, node.Node.LeaderId));
    }

    [Fact]
    public void A_voter_that_has_moved_tells_the_leader()
    {
        var log = new MemoryLog();
        log.Format(Peers.Voters(1, 2, 3));
        var moved = Peers.Options(1, VoterSet.Empty) with { EndPoints = [Peers.EndPoint(77)] };
        var node = new MemoryNode(moved, log, new QuorumState { LeaderId = 3, LeaderEpoch = 4 });

        Answer(node, Leader());

        var update = Assert.IsType<RaftRequest.UpdateVoter>(node.Last<RaftRequest.UpdateVoter>(to: 3).Request);
        Assert.Equal((4, Peers.EndPoint(77)), (update.Epoch, Assert.Single(update.Voter.EndPoints)));
    }

    private MemoryNode Following(int leader, MemoryLog? log = null) =>
        new(Peers.Options(1, Peers.Voters(1, 2, 3)), log ?? new MemoryLog(_shared),
            new QuorumState { LeaderId = leader, LeaderEpoch = 4 });

    private static RaftResponse.Fetch Leader() => new(ErrorCode.None, 3, 4);

    private RaftResponse.Fetch Records(int epoch, params string[] values)
    {
        var log = new MemoryLog(_shared);
        foreach (var value in values)
        {
            log.Append(new MemoryEntry(epoch, value));
        }

        return Leader() with { Records = log.Read(0, values.Length) };
    }

    private static List<RaftRequest.Fetch> Fetches(MemoryNode node) => [.. node.Requests.OfType<RaftRequest.Fetch>()];

    private static void Answer(MemoryNode node, RaftResponse response) =>
        node.Respond(node.Sent.Last(send => send.Request is RaftRequest.Fetch).RequestId, response);
}
