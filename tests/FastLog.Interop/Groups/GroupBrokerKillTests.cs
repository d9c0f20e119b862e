using FastLog.Interop.Harness;

namespace FastLog.Interop.Groups;

/// <summary>A broker is killed under a live group and started again: the group goes on from its committed offsets.</summary>
public sealed class GroupBrokerKillTests(ITestOutputHelper output)
{
    private const int MembersCount = 3;

    private static readonly int Rounds = LongRun.Choose(2, whenLong: 3);

    // What the broker said that the group had committed, in the order of its answers.
    private readonly List<long[]> _shown = [];

    [Theory]
    [InlineData(GroupClient.KafkaJs)]
    [InlineData(GroupClient.PlatformaticConsumer)]
    public async Task A_group_goes_on_after_its_broker_was_killed(GroupClient client)
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync(GroupStand.BrokerProperties);
        await using GroupStand stand = await GroupStand.StartAsync(output, broker, client, "surviving");
        await stand.JoinAsync(MembersCount);
        await stand.UntilSharedAsync();
        for (int round = 1; round <= Rounds; round++)
        {
            await KillAndRestartAsync(broker, stand);
            await stand.UntilSharedAsync();
        }

        await stand.UntilAllIsReadAsync();
        await AssertNoCommitWasLostAsync(broker, stand, "surviving");
    }

    [Theory]
    [InlineData(GroupClient.KafkaJs)]
    [InlineData(GroupClient.PlatformaticConsumer)]
    public async Task New_members_after_a_kill_of_all_begin_at_the_committed_offsets(GroupClient client)
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync(GroupStand.BrokerProperties);
        await using GroupStand stand = await GroupStand.StartAsync(output, broker, client, "reborn");
        await stand.JoinAsync(MembersCount);
        await stand.UntilSharedAsync();
        await stand.UntilCommittedAsync();
        await Task.WhenAll(stand.Running.Select(member => member.KillAsync()));
        long[] committed = await KillAndRestartAsync(broker, stand);
        int readsBefore = stand.Consumed.ReadsBelow(committed);
        Assert.Contains(committed, offset => offset > 0);

        await stand.JoinAsync(MembersCount);
        await stand.UntilSharedAsync();
        await stand.UntilAllIsReadAsync();
        Assert.Equal(readsBefore, stand.Consumed.ReadsBelow(committed));
        await AssertNoCommitWasLostAsync(broker, stand, "reborn");
    }

    /// <returns>What the group has committed, by the word of the broker that was started.</returns>
    private async Task<long[]> KillAndRestartAsync(BrokerProcess broker, GroupStand stand)
    {
        long[] before = await stand.CommittedAsync();
        await broker.KillAsync();
        await broker.RestartAsync();
        long[] after = await stand.CommittedAsync();
        stand.Tell($"broker killed and started; committed were {string.Join(',', before)} and are {string.Join(',', after)}");
        _shown.AddRange([before, after]);
        return after;
    }

    // A client may let an offset go back: one that asks anew where to begin while records wait in it reads these twice,
    // and commits the first of them after the last. Then that commit is stored behind the others, and may be shown after
    // them. What a broker shows that forgot a commit, or took an older one for the newest, is in no such order.
    private async Task AssertNoCommitWasLostAsync(BrokerProcess broker, GroupStand stand, string group)
    {
        await Task.WhenAll(stand.Running.Select(member => member.KillAsync()));
        Assert.Equal(0, await broker.TerminateAsync());
        ILookup<int, long> commits = await OffsetsTopicFiles.ReadCommitsAsync(broker, group);
        for (int partition = 0; partition < GroupStand.Partitions; partition++)
        {
            long[] stored = [.. commits[partition]];
            long[] shown = [.. _shown.Select(offsets => offsets[partition]).SkipWhile(offset => offset < 0)];
            IEnumerable<string> back = stored.Zip(stored.Skip(1)).Where(pair => pair.Second < pair.First)
                .Select(pair => $", back from {pair.First} to {pair.Second}");
            stand.Tell($"partition {partition}: {stored.Length} commits{string.Concat(back)}");
            int at = 0;
            foreach (long offset in shown)
            {
                at = Array.IndexOf(stored, offset, at);
                Assert.True(at >= 0, $"Partition {partition}: the broker showed {string.Join(", ", shown)}, in this order. "
                    + $"It stored {string.Join(", ", stored)}.");
            }
        }
    }
}
