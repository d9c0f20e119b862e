using FastLog.Interop.Replicas;

namespace FastLog.Interop.Transactions;

/// <summary>Transactions are exactly once whoever is killed: one run with each client. More:
/// <c>tools/faults/exactly-once.sh</c>.</summary>
public sealed class TransactionRunTests(SharedCluster shared, ITestOutputHelper output) : IClassFixture<SharedCluster>
{
    public static IEnumerable<object[]> Clients => Transactor.Clients.Select(client => new object[] { client });

    [Theory]
    [MemberData(nameof(Clients))]
    public async Task Transactions_are_exactly_once_whoever_is_killed(string client)
    {
        var cluster = await shared.TakeAsync(TransactionRun.StartClusterAsync);

        var wrong = await new TransactionRun(cluster, client, TestSeed.Take(output)).RunAsync(output.WriteLine);

        Assert.True(wrong.Count == 0, string.Join('\n', wrong.Take(10)));
    }
}
