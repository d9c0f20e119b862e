using FastLog.Metadata.Control;
using FastLog.Metadata.Images;

namespace FastLog.Metadata.Tests.Control;

/// <summary>Elections among three replicas that have all crashed, and had committed 100 records.</summary>
public sealed class LeaderElectionTests
{
    private static readonly Candidate Away = new(Presence.Away, Reports: true, Log: null);
    private static readonly Elected Nobody = new(PartitionImage.NoLeader, IsClean: false);

    [Fact]
    public void The_longer_of_two_synced_logs_leads_without_a_loss() =>
        Assert.Equal(new(2, IsClean: true), Elect([Ending(90), Ending(100), Away]));

    [Fact]
    public void One_log_of_several_proves_nothing() => Assert.Equal(Nobody, Elect([Ending(100), Away, Away]));

    [Fact]
    public void Unsynced_logs_wait_for_each_other() =>
        Assert.Equal(Nobody, Elect([Ending(100), Ending(100), Away], areSynced: false));

    [Fact]
    public void The_election_says_what_all_unsynced_logs_have_lost() => Assert.Equal(
        new(3, IsClean: false) { Lost = new(80, 100) }, Elect([Ending(60), Ending(70), Ending(80)], areSynced: false));

    [Fact]
    public void A_replica_that_is_away_may_know_of_a_loss_of_unsynced_logs() => Assert.Equal(
        new(2, IsClean: false) { MayHaveLost = true },
        Elect([Ending(100, waitedMs: 9_000), Ending(110, waitedMs: 9_000), Away], holders: [1, 2], areSynced: false));

    [Theory]
    [InlineData(8_999, 60_000)]
    [InlineData(60_000, 8_999)]
    public void Unsynced_holders_wait_nine_seconds_for_another_replica_once_all_are_back(long firstMs, long secondMs) =>
        Assert.Equal(
            Nobody, Elect([Ending(100, firstMs), Ending(110, secondMs), Away], holders: [1, 2], areSynced: false));

    [Fact]
    public void An_only_unsynced_holder_waits_for_a_running_replica_that_has_not_reported_yet()
    {
        var silent = Away with { Presence = Presence.Available };

        Assert.Equal(Nobody, Elect([Ending(100), Ending(50), silent], holders: [1], areSynced: false));
    }

    [Fact]
    public void Unsynced_holders_wait_neither_for_a_failed_disk_nor_in_an_unclean_election()
    {
        var failed = Away with { Presence = Presence.Offline };
        var second = new Elected(2, IsClean: false) { MayHaveLost = true };

        Assert.Equal(second, Elect([Ending(100), Ending(110), failed], [1, 2], areSynced: false));
        Assert.Equal(
            second, Elect([Ending(100), Ending(110), Away], [1, 2], areSynced: false, PartitionElection.Unclean));
    }

    [Fact]
    public void The_only_holder_waits_nine_seconds_for_a_replica_that_could_show_it_to_be_short()
    {
        Assert.Equal(Nobody, Elect([Ending(100, waitedMs: 8_999), Away, Away], holders: [1]));
        Assert.Equal(new(1, IsClean: true), Elect([Ending(100, waitedMs: 9_000), Away, Away], holders: [1]));
        Assert.Equal(new(2, IsClean: true), Elect([Ending(100), Ending(110), Ending(50)], holders: [1]));
    }

    [Fact]
    public void Only_an_operator_elects_a_damaged_replica()
    {
        Candidate[] replicas = [Ending(50), Ending(90) with { Presence = Presence.Damaged }, Away];

        Assert.Equal(Nobody, Elect(replicas));
        Assert.Equal(new(1, IsClean: false), Elect(replicas, kind: PartitionElection.Unclean));
        Assert.Equal(new(2, IsClean: false), Elect(replicas, kind: PartitionElection.Salvage));
    }

    private static Candidate Ending(long offset, long waitedMs = 0) =>
        new(Presence.Available, Reports: true, new ReplicaReport(1, new(0, offset), offset) { WaitedMs = waitedMs });

    private static Elected Elect(
        Candidate[] replicas,
        int[]? holders = null,
        bool areSynced = true,
        PartitionElection kind = PartitionElection.Online)
    {
        holders ??= [1, 2, 3];
        return new LeaderElection
        {
            Kind = kind,
            Replicas = [1, 2, 3],
            Leader = PartitionImage.NoLeader,
            Isr = [],
            Eligible = [],
            Holders = holders,
            Unsynced = areSynced ? [] : holders,
            Floor = new(0, 100),
            LastResort = null,
            CandidateOf = id => replicas[id - 1],
        }.Decide();
    }
}
