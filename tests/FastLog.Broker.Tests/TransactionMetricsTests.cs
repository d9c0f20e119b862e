using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;

namespace FastLog.Broker.Tests;

public sealed class TransactionMetricsTests
{
    [Fact]
    public async Task Transactions_are_counted_by_how_they_end()
    {
        await using var broker = await TestBroker.StartAsync();
        using var look = new Look(broker.Server.AttachMetrics());
        using var client = broker.Connect();
        client.CreateTopic("t", 1);
        var producer = new TransactionalClient(client, "id");
        producer.Init();
        foreach (var isCommit in new[] { true, false, true })
        {
            Assert.Equal(ErrorCode.None, producer.Produce(client, "t", "v", version: 12));
            Assert.Equal(1, look.Now("fastlog.transactions{state=Ongoing}"));
            Assert.Equal(ErrorCode.None, producer.End(isCommit, version: 5));
        }

        Wait.Until(() => look.Has("fastlog.transactions{state=CompleteCommit}"));
        Assert.Equal(0, look.Now("fastlog.transaction.age.max{}"));
        Assert.Equal(0, look.Now("fastlog.transaction.timeouts{}"));
        producer.Init(timeoutMs: 50);
        Assert.Equal(ErrorCode.None, producer.Add("t"));
        Wait.Until(() => look.Has("fastlog.transactions{state=CompleteAbort}"));

        Assert.Equal(2, look.Now("fastlog.transaction.commits{}"));
        Assert.Equal(2, look.Now("fastlog.transaction.aborts{}"));
        Assert.Equal(1, look.Now("fastlog.transaction.timeouts{}"));
    }
}
