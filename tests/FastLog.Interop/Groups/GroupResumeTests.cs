namespace FastLog.Interop.Groups;

/// <summary>Groups whose members all leave, and others come: what was committed is where they begin.</summary>
public sealed class GroupResumeTests(GroupBroker fixture, ITestOutputHelper output) : IClassFixture<GroupBroker>
{
    [Theory]
    [InlineData(GroupClient.KafkaJs)]
    [InlineData(GroupClient.PlatformaticConsumer)]
    public async Task New_members_begin_where_the_last_ones_committed(GroupClient client)
    {
        await using var stand = await GroupStand.StartAsync(output, fixture.Broker, client, $"resumed-{client}");
        await stand.JoinAsync(2);
        await stand.UntilSharedAsync();
        await stand.UntilAllIsReadAsync();
        await stand.UntilOwnersAreAtEndAsync();
        await stand.LeaveAsync(2);
        var ends = await stand.EndsAsync();
        Assert.Equal(ends, await stand.CommittedAsync());

        var readsBefore = stand.Consumed.ReadsBelow(ends);
        stand.WriteAgain();
        await stand.JoinAsync(2);
        await stand.UntilSharedAsync();
        var written = await stand.UntilAllIsReadAsync();
        await stand.UntilOwnersAreAtEndAsync();
        await stand.LeaveAsync(2);
        Assert.All(written, record => Assert.True(record.Offset >= ends[record.Partition]));
        Assert.Equal(readsBefore, stand.Consumed.ReadsBelow(ends));
        Assert.Equal(await stand.EndsAsync(), await stand.CommittedAsync());
    }
}
