using System.IO.Pipelines;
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

    [Fact]
    public async Task A_caller_that_reads_nothing_is_closed_soon_only_if_another_finds_no_room()
    {
        var (time, user) = (new ManualClock(), KafkaPrincipal.Anonymous);
        var held = new HeldBytes(bytesMax: 1000, time);
        var pipe = new Pipe(new(pauseWriterThreshold: 1, resumeWriterThreshold: 1));
        using var lease = held.TryTake(user, 1000);
        var waiting = held.WaitForReaderAsync(pipe.Writer.WriteAsync(new byte[9]), () => pipe.Reader.Complete());
        time.Advance(5_000);
        await Wait.UntilAsync(() => time.IsDueWithin(5_000));
        Assert.False(waiting.IsCompleted);

        Assert.Null(held.TryTake(user, 1));
        time.Advance(5_000);

        await waiting.AsTask().WaitAsync(Wait.Limit);
    }
}
