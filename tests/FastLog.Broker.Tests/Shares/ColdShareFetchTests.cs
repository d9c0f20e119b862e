using FastLog.Broker.Tests.Harness;
using FastLog.Platform;

namespace FastLog.Broker.Tests.Shares;

[Trait("Speed", "Slow")]
public sealed class ColdShareFetchTests : QueueTests
{
    [Fact]
    public async Task A_broker_stops_although_a_write_of_share_state_waits_for_the_disk()
    {
        Produce("a", "b");
        var worker = NewWorker();
        Assert.Equal("a1 b1", worker.Fetch());
        TaskCompletionSource asked = new(), recovered = new();
        Disk.Fault = (_, path) =>
        {
            if (path.Contains("__share_group_state", StringComparison.Ordinal))
            {
                asked.TrySetResult();
                recovered.Task.Wait();
            }

            return 0;
        };
        var said = Task.Run(() => worker.TrySay(1, Worker.Accept));
        Wait.Until(() => asked.Task.IsCompleted);

        var restarted = Task.Run(() => RestartAsync());
        await Task.WhenAny(said);
        recovered.SetResult();

        await Wait.UntilAsync(() => restarted.IsCompleted);
        await restarted;
    }

    [Fact]
    public void Workers_are_answered_and_acknowledge_while_a_read_hangs()
    {
        Produce("a");
        var (one, other) = (NewWorker(), NewWorker());
        Assert.Equal("a1", one.Fetch());
        Produce("b");
        var partition = Broker.Server.Replicas.Find("jobs", 0)!;
        TaskCompletionSource asked = new(), recovered = new();
        Disk.OnRead = path =>
        {
            if (path.Contains("jobs-0", StringComparison.Ordinal))
            {
                DiskAccess.BeforeWait(partition.Disk, "pread", path);
                asked.TrySetResult();
                recovered.Task.Wait();
            }
        };

        try
        {
            other.BeginFetch();
            Wait.Until(() => asked.Task.IsCompleted);
            one.Say(0, Worker.Accept);
            Assert.Equal("", Worker.Show(one.Poll()));
        }
        finally
        {
            recovered.SetResult();
        }

        Assert.Equal("b1", other.EndFetch());
    }
}
