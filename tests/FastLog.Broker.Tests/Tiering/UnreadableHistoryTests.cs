using FastLog.Protocol;
using FastLog.Replication.Tiering;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Stores;

namespace FastLog.Broker.Tests.Tiering;

/// <summary>A consumer runs into the second chunk of the first segment.</summary>
[Trait("Speed", "Slow")]
public sealed class UnreadableHistoryTests : TieredTests
{
    private TieredStorage Storage => Broker(1).Tiering!;

    private List<(long First, long End)> Lost => [.. Storage.Reports.Select(one => (one.FirstOffset, one.EndOffset))];

    [Theory, InlineData("archived"), InlineData("changed"), InlineData("missing")]
    public async Task It_is_reported_can_be_skipped_and_is_served_when_it_is_back(string fault)
    {
        var putBack = await RunIntoAsync(fault);

        Assert.True(Storage.TrySkip(new("t", 0), 0, 6));
        await Wait.UntilAsync(() => Remote.Segments[0].IsGap && Lost is []);
        Assert.Equal(Values(6, 8), Client.Consume());

        putBack();
        await Wait.UntilAsync(() => !Remote.Segments[0].IsGap && Client.FetchHistory(4).ErrorCode == ErrorCode.None);
        Assert.Equal(Values(0, 8), Client.Consume());
    }

    [Fact]
    public async Task The_report_outlasts_its_reader_and_a_new_epoch_but_not_the_damage()
    {
        var putBack = await RunIntoAsync("changed");
        var earlier = Storage.LeaderOf(ReplicaOn(1));

        Controller.ElectInTurn("t", 1, 1);
        await Wait.UntilAsync(() => Storage.LeaderOf(ReplicaOn(1)) != earlier && Lost is [(0, 6)]);

        putBack();
        await Wait.UntilAsync(() => Lost is []);
    }

    [Fact]
    public async Task A_check_that_reads_the_restored_object_ends_the_problem_at_once()
    {
        var putBack = await RunIntoAsync("archived");
        Assert.Contains("It is archived. Put the objects back", Problem, StringComparison.Ordinal);
        putBack();
        await Wait.UntilAsync(() => Lost is [] && Client.FetchHistory(4).ErrorCode == ErrorCode.None);

        for (var scrub = Storage.BeginScrub(ReplicaOn(1), readsObjects: true)!; !scrub.IsWaiting && !scrub.HasEnded;)
        {
            await scrub.StepAsync(CancellationToken.None);
        }

        Assert.Null(Problem);
    }

    [Fact]
    public async Task The_leader_reports_it_although_it_sends_the_consumer_to_a_follower()
    {
        Start(1, rack: "a");
        Start(2, rack: "b");
        Controller.Create("t", [1, 2], ("local.retention.bytes", "0"));
        SwitchOn();
        await WriteHistoryAsync(6, 2);
        Damage(NameOf(0, ObjectNames.Log), "changed");

        await Wait.UntilAsync(() => ReplicaOn(1).Leading!.FindPreferredReplica("b", 4) == 2);

        await Wait.UntilAsync(() => Lost is [(0, 6)]);
    }

    [Fact]
    public async Task Archived_segments_that_follow_are_reported_with_it()
    {
        Create([1]);
        await WriteHistoryAsync(6, 2, 2, 2);
        Store.Fault = (_, name, _) =>
            ObjectNames.Parse(name)?.EndOffset <= 10 ? throw new UnreadableObjectException("cold") : Task.CompletedTask;

        Assert.Equal(ErrorCode.KafkaStorageError, Client.FetchHistory(4).ErrorCode);

        await Wait.UntilAsync(() => Lost is [(0, 10)]);
    }

    [Fact]
    public async Task One_wrong_download_is_no_damage()
    {
        Create([1]);
        await WriteHistoryAsync(3);
        var (name, readsCount) = (NameOf(0, ObjectNames.Log), 0);
        Store.Fault = (_, asked, _) => asked == name && Interlocked.Increment(ref readsCount) == 1
            ? throw new InvalidDataException("a bit has flipped")
            : Task.CompletedTask;

        // The failed download, its repetition, and the leader's check.
        await Wait.UntilAsync(() =>
        {
            Assert.Empty(Lost);
            return Client.FetchHistory(0).ErrorCode == ErrorCode.None && Volatile.Read(ref readsCount) >= 3
                && !Storage.LeaderOf(ReplicaOn(1))!.Comparison.IsAsked;
        });

        Assert.Empty(Lost);
    }

    /// <returns>What puts the object back.</returns>
    private async Task<Action> RunIntoAsync(string fault)
    {
        Create([1]);
        await WriteHistoryAsync(6, 2);
        var putBack = Damage(NameOf(0, ObjectNames.Log), fault);
        Assert.Equal(ErrorCode.KafkaStorageError, Client.FetchHistory(4).ErrorCode);
        await Wait.UntilAsync(() => Lost is [(0, 6)]);
        return putBack;
    }

    private Action Damage(string name, string fault)
    {
        switch (fault)
        {
            case "archived":
                Store.Fault = (_, asked, _) =>
                    asked == name ? throw new UnreadableObjectException("It is archived.") : Task.CompletedTask;
                return () => Store.Fault = null;
            case "changed":
                Store.Objects[name][^1] ^= 1;
                return () => Store.Objects[name][^1] ^= 1;
            default:
                return Store.Lose(name);
        }
    }
}
