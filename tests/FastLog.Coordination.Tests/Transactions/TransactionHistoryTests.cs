namespace FastLog.Coordination.Tests.Transactions;

/// <summary>Whatever crashes when: a transaction counts everywhere or nowhere, and as its producer was told.</summary>
[Trait("Speed", "Slow")]
public sealed class TransactionHistoryTests
{
    private const int SeedsCount = 150;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_transaction_counts_everywhere_or_nowhere(bool movesEpoch)
    {
        var before = SynchronizationContext.Current;
        // What waits goes on at once, on this thread: only the seed decides about the order.
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            var (crashes, committed, fenced) = (0, 0, 0);
            for (var seed = 0; seed < SeedsCount; seed++)
            {
                using var history = new TransactionHistory(seed);
                var clients = Run(history, movesEpoch);
                clients.ForEach(client => Check(history, client, seed));
                Assert.All(history.Partitions, partition => Assert.Equal(0, partition.OpenCount));
                crashes += history.CrashesCount;
                committed += clients.Sum(client => client.Told.Values.Count(isCommitted => isCommitted));
                fenced += clients.Count(client => client.IsFenced);
            }

            // The histories are worth something only if all of it happens.
            var hasAll = crashes > SeedsCount && committed > SeedsCount && fenced > SeedsCount / 10;
            Assert.True(hasAll, $"{crashes} {committed} {fenced}");
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(before);
        }
    }

    private static List<TransactionClient> Run(TransactionHistory history, bool movesEpoch)
    {
        List<TransactionClient> clients = [];
        List<Task> running = [];
        foreach (var id in new[] { "a", "b" })
        {
            // The second takes the id over from the first, at any time.
            for (var instance = 0; instance < 2; instance++)
            {
                var client = new TransactionClient(history, id, $"{id}{instance}", movesEpoch);
                clients.Add(client);
                var transactionsCount = 4 + (instance * 2);
                history.Later(() => running.Add(client.RunAsync(transactionsCount)));
            }
        }

        history.Run(crashChance: 0.03);
        Assert.Equal(clients.Count, running.Count);
        Assert.All(
            running,
            task => Assert.True(task.IsCompletedSuccessfully, task.Exception?.ToString() ?? "it waits for ever"));
        // What the last crash or a fenced producer left open is overdue by then.
        history.PassTime();
        history.PassTime();
        return clients;
    }

    private static void Check(TransactionHistory history, TransactionClient client, int seed)
    {
        foreach (var (transaction, batches) in client.Written)
        {
            var ends = batches
                .Select(written => history.Partitions[written.Partition].Batches[written.Batch]).Distinct().ToList();
            Assert.True(ends.Count <= 1, $"seed {seed}: {transaction} counts in part");
            Assert.DoesNotContain(null, ends);
            if (client.Told.TryGetValue(transaction, out var isCommitted) && ends.Count == 1)
            {
                Assert.True(ends[0] == isCommitted, $"seed {seed}: {transaction} ended otherwise than was told");
            }
        }
    }
}
