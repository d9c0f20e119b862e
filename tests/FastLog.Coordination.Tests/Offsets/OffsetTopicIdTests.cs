using FastLog.Coordination.Tests.Groups;
using FastLog.Coordination.Tests.Simulation;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Tests.Offsets;

/// <summary>Topic t is deleted and made anew.</summary>
public sealed class OffsetTopicIdTests : IDisposable
{
    private readonly GroupBench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Fact]
    public void An_offset_of_the_old_topic_is_not_answered_before_it_is_removed()
    {
        _bench.Commit(offset: 10);
        _bench.Commit(topic: "u");
        MakeAnew();

        Assert.Equal(-1, _bench.Fetch().CommittedOffset);
        Assert.Equal(["u"], FetchAll(_bench).Topics.Select(topic => topic.Name));
    }

    [Fact]
    public void A_shard_that_missed_the_deletion_removes_the_offset_when_it_loads()
    {
        _bench.Commit(offset: 10);
        _bench.Commit(topic: "u");
        MakeAnew();

        using var next = Load(_bench.Topics);

        Assert.Equal((null, 1), (next.OffsetAfterReload(), next.OffsetAfterReload(topic: "u")));
    }

    [Fact]
    public void A_late_removal_leaves_what_was_committed_to_the_new_topic()
    {
        _bench.Commit(partition: 0, offset: 10);
        _bench.Commit(partition: 1, offset: 10);
        MakeAnew();
        _bench.Commit(partition: 0, offset: 3);

        RemoveLate();

        Assert.Equal((3, 1), (_bench.Fetch().CommittedOffset, _bench.Shard.Offsets.Count));
    }

    [Fact]
    public void A_late_removal_leaves_what_a_transaction_is_about_to_commit_to_the_new_topic()
    {
        _bench.Commit(offset: 10);
        MakeAnew();
        var offset = new CommittedOffset(3, -1, "", 0, -1) { TopicId = _bench.Topics.Find("t")!.Value.Id };
        _bench.Shard.OnRecord(OffsetRecords.Commit("g", "t", 0, offset), producerId: 7);

        RemoveLate();
        _bench.Shard.OnTransactionEnd(7, isCommitted: true);

        Assert.Equal(3, _bench.Fetch().CommittedOffset);
    }

    [Fact]
    public void A_coordinator_that_has_yet_to_hear_of_the_new_topic_keeps_its_offset_and_has_the_client_wait()
    {
        var old = _bench.Topics;
        MakeAnew();
        _bench.Commit(offset: 3);

        using var next = Load(old);
        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, FetchAll(next).ErrorCode);
        next.Topics = _bench.Topics;

        Assert.Equal(3, next.Fetch().CommittedOffset);
    }

    [Fact]
    public void An_offset_without_an_id_counts_until_the_deletion_is_seen()
    {
        _bench.Runner.Run(
            (_, turn) =>
            {
                var record = OffsetRecords.Commit("g", "t", 0, new CommittedOffset(9, -1, "", turn.NowMs, -1));
                turn.Write(record with { ValueVersion = 3 });
            },
            error => Assert.Fail(error.ToString()));
        _bench.Time.Advance(0);
        Assert.Equal((9, 9), (_bench.Fetch().CommittedOffset, _bench.OffsetAfterReload()));

        MakeAnew();
        RemoveLate();

        Assert.Equal(-1, _bench.Fetch().CommittedOffset);
    }

    private static OffsetFetchResponse.OffsetFetchResponseGroup FetchAll(GroupBench bench) =>
        bench.Ask<OffsetFetchResponse.OffsetFetchResponseGroup>((shard, turn, reply) => shard.OffsetProtocol.Fetch(
            turn, new() { GroupId = "g", Topics = null }, mustBeStable: false, reply));

    private void MakeAnew() => _bench.Topics = _bench.Topics.Without("t").With("t", 4);

    private void RemoveLate() => _bench.Runner.RunForAll(
        (shard, turn, id) => shard.OffsetProtocol.DeleteTopics(turn, id, new HashSet<string> { "t" }));

    private GroupBench Load(SimulatedTopics topics)
    {
        var next = new GroupBench(_bench.Log, isLoaded: false) { Topics = topics };
        next.Runner.Load(CancellationToken.None);
        next.Time.Advance(0);
        return next;
    }
}
