using FastLog.Proxy.Memory;
using FastLog.Security;

namespace FastLog.Proxy.Tests;

public sealed class HeldBytesTests
{
    [Fact]
    public async Task A_user_whose_records_are_stuck_leaves_room_for_another_and_goes_on_when_they_have_left()
    {
        var held = new HeldBytes(bytesMax: 1000, new ManualClock());
        var (stuck, other) = (KafkaPrincipal.User("stuck"), KafkaPrincipal.User("other"));
        var leases = Enumerable.Range(0, 20).Select(_ => held.TryTake(stuck, 100)).OfType<HeldBytes.Lease>().ToList();
        var waiting = held.TakeAsync(stuck, 100, TimeSpan.FromSeconds(1)).AsTask();

        Assert.Equal(5, leases.Count);
        Assert.NotNull(held.TryTake(other, 100));
        await Assert.ThrowsAsync<ProxyException>(async () => await held.TakeAsync(stuck, 1, TimeSpan.Zero));
        leases.ForEach(lease => lease.Dispose());
        (await waiting).Dispose();
    }
}
