using FastLog.Broker.Tests.Harness;
using FastLog.Platform;

namespace FastLog.Broker.Tests.Shares;

[Trait("Speed", "Slow")]
public sealed class ColdShareFetchTests : QueueTests
{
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
