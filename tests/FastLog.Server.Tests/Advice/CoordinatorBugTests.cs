using FastLog.Client;

namespace FastLog.Server.Tests.Advice;

/// <summary>A coordinator meets an unexpected exception, and the operator restarts the broker as it says.</summary>
[Trait("Speed", "Slow")]
public sealed class CoordinatorBugTests
{
    private readonly FailingTimers _timers = new();

    [Fact]
    public async Task A_coordinator_cannot_follow_the_metadata()
    {
        await using var cluster = new OperatedCluster(1) { Time = _timers };
        await cluster.StartAsync(1);
        await cluster.WriteAsync(1);
        await cluster.UseAsync("__consumer_offsets", 1);
        await cluster.RestartAsync(1, _ => _timers.Caller = "CoordinatorHost.FollowAsync");

        await cluster.UntilLoggedAsync("could not follow a change of the metadata: until this broker is restarted");
        await cluster.RestartAsync(1, _ => _timers.Caller = null);

        await cluster.UntilHealthyAsync();
        await cluster.UseAsync("__consumer_offsets", 2);
    }

    [Fact]
    public async Task The_markers_of_a_transaction_cannot_be_sent()
    {
        await using var cluster = new OperatedCluster(1, "transaction.state.log.replication.factor=1")
        {
            Time = _timers,
        };
        await cluster.StartAsync(1);
        await using var producer = new Producer(new() { BootstrapServers = cluster.Servers, TransactionalId = "x" });
        await producer.InitTransactionsAsync();
        await cluster.StartAsync(2);
        await cluster.WriteAsync(2);
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync("t", new ProducerRecord { Value = new byte[1] });
        await cluster.StopAsync(2);
        _timers.Caller = "RepeatAsync";
        await producer.CommitTransactionAsync();

        await cluster.UntilLoggedAsync("it is tried again when this broker is restarted");
        await cluster.RestartAsync(1, _ => _timers.Caller = null);
        await cluster.StartAsync(2);

        await using var admin = new AdminClient(cluster.Options);
        await Wait.UntilAsync(async () => $"{(await admin.DescribeTransactionAsync("x")).State}" == "CompleteCommit");
        // The transaction adds its record and its marker.
        await cluster.UntilHealthyAsync(OperatedCluster.RecordsCount + 2);
    }

    /// <summary>Stands in for a bug: it throws when a chosen method needs a timer.</summary>
    private sealed class FailingTimers : TimeProvider
    {
        public string? Caller { get; set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            Caller is { } caller && Environment.StackTrace.Contains(caller)
                ? throw new InvalidOperationException("a bug")
                : base.CreateTimer(callback, state, dueTime, period);
    }
}
