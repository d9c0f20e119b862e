using System.Runtime.CompilerServices;
using FastLog.Broker.Coordinators;
using FastLog.Broker.Groups;
using FastLog.Broker.Tests.Harness;
using FastLog.Broker.Transactions;

namespace FastLog.Broker.Tests.Groups;

public sealed class EarlyListingTests
{
    // Without shards both would answer at once, and with nothing.
    [Fact]
    public async Task Groups_and_transactions_are_not_listed_before_new_leaderships_have_their_shards()
    {
        await using var broker = await TestBroker.StartAsync();
        var (coordinators, following) = (broker.Server.Coordinators!, new TaskCompletionSource());
        Followed(coordinators) = following.Task;

        var groups = new ListGroupsHandler(coordinators).HandleAsync(default, new()).AsTask();
        var transactions = new ListTransactionsHandler(coordinators).HandleAsync(default, new()).AsTask();
        var wereAnswered = (groups.IsCompleted, transactions.IsCompleted);
        following.SetResult();

        Assert.Equal((false, false), wereAnswered);
        await Task.WhenAll(groups, transactions);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_followed")]
    private static extern ref Task Followed(CoordinatorHost host);
}
