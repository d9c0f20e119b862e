using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Stores;

namespace FastLog.Broker.Tests.Tiering;

[Trait("Speed", "Slow")]
public sealed class OwnershipTests : TieredTests
{
    private Guid OwnId => Controller.Image.ClusterFolder!.Id;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_replaced_cluster_changes_nothing_until_its_mark_is_deleted(bool isSibling)
    {
        var sourceId = isSibling ? Guid.NewGuid() : OwnId;
        if (isSibling)
        {
            Hold(await TakeAsync(sourceId));
        }

        Create([1]);
        await WriteHistoryAsync(2, 2);
        await StopAsync(1);
        await TakeAsync(sourceId);
        await TryEveryChangeAsync();

        Assert.Contains("has taken the store over", Problem, StringComparison.Ordinal);
        Store.Lose(Problem!.Split(' ')[^1]);
        await Wait.UntilAsync(() => Store.Names.Count == 0 && Problem is null);
    }

    [Fact]
    public async Task A_read_only_cluster_serves_changes_nothing_and_is_healthy()
    {
        Create([1]);
        await WriteHistoryAsync(2, 2);
        await StopAsync(1);
        Hold(StoreClaim.ReadOnly);
        await TryEveryChangeAsync();

        await Wait.UntilAsync(() => Controller.Image.RetiredFolders.IsEmpty);
        Assert.Equal(6, Store.Names.Count);
        Assert.Null(Problem);
    }

    [Fact]
    public async Task A_running_cluster_learns_of_its_successor_and_of_no_stranger()
    {
        Create([1]);
        Hold(await TakeAsync(OwnId));
        await TakeAsync(Guid.NewGuid());
        await WriteHistoryAsync(2);
        await TakeAsync(OwnId);

        await Wait.UntilAsync(() => Problem is not null);
        await Assert.ThrowsAsync<IOException>(() => Broker(1).Tiering!.Store.DeleteAsync(Store.Names, default));
    }

    private async Task<StoreClaim> TakeAsync(Guid sourceId)
    {
        var claim = await StoreOwners.NextClaimAsync(Store, sourceId, Guid.NewGuid(), default);
        await StoreOwners.TakeAsync(Store, claim, [], default);
        return claim;
    }

    private void Hold(StoreClaim claim) => Controller.Decide(_ =>
    [
        new ConfigRecord
        {
            ResourceType = (sbyte)ConfigResourceType.Broker,
            ResourceName = "",
            Name = TieringConfig.ClaimKey,
            Value = claim.ToString(),
        },
    ]);

    private async Task TryEveryChangeAsync()
    {
        var before = Store.Objects.Keys.ToHashSet();
        Start(1);
        Controller.Elect("t", 1, isr: [1]);
        Write(2);
        Roll();
        Write(1);
        Assert.Equal(Values(0, 7), Client.Consume());
        Client.DeleteBefore(2);
        Configure("retention.bytes", "1");
        await Wait.UntilAsync(() => ReplicaOn(1).Log.LogStartOffset == 6);
        SwitchOff();
        await Wait.UntilAsync(() => Broker(1).Tiering!.LeaderOf(ReplicaOn(1)) is null);

        var store = Broker(1).Tiering!.Store;
        await Assert.ThrowsAsync<IOException>(() => store.PutAsync("probe", default, default));
        Assert.Equal(before, Store.Objects.Keys.ToHashSet());
    }
}
