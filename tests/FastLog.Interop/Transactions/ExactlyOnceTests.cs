using FastLog.Client;
using FastLog.Interop.Harness;
using FastLog.Interop.Kcat;

namespace FastLog.Interop.Transactions;

/// <summary>The example of docs/exactly-once.md, as whoever follows the page runs it.</summary>
public sealed class ExactlyOnceTests(ITestOutputHelper output)
{
    private const int OrdersCount = 2000;
    private const int OrdersPerRound = 100;
    private const int LifeMsMax = 1500;

    [Fact]
    public async Task Killed_again_and_again_the_example_writes_every_invoice_once()
    {
        await using var broker = await BrokerProcess.StartAsync("group.initial.rebalance.delay.ms=0");
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = broker.Address });
        await admin.CreateTopicAsync(new NewTopic("orders", 3, 1));
        await admin.CreateTopicAsync(new NewTopic("invoices", 3, 1));
        var kcat = new KcatProgram(broker);
        var random = TestSeed.Begin(output);
        var kills = 0;
        for (var first = 0; first < OrdersCount; first += OrdersPerRound)
        {
            var orders = Enumerable.Range(first, OrdersPerRound);
            await kcat.ProduceAsync("orders", string.Join('\n', orders) + "\n");
            await using var program = Start(broker);
            // Also before it has read anything, and with nothing left to do.
            await Task.Delay(random.Next(LifeMsMax));
            await program.KillAsync();
            kills++;
        }

        await using (var program = Start(broker))
        {
            await WaitUntilAllAreCommittedAsync(admin);
        }

        var invoices = await kcat.ConsumeAsync("invoices", "-X", "isolation.level=read_committed");
        output.WriteLine($"{kills} kills, {invoices.Count} invoices");
        Assert.Equal(
            Enumerable.Range(0, OrdersCount).Select(number => $"invoice for {number}").Order(StringComparer.Ordinal),
            invoices.Select(invoice => invoice.Line.Value).Order(StringComparer.Ordinal));
    }

    private static RunningProgram Start(BrokerProcess broker) => RunningProgram.Start(
        Path.Combine(BrokerProcess.DotnetRoot, "dotnet"),
        [TestRunPaths.ExactlyOnce, "one"],
        static _ => { },
        new Dictionary<string, string> { [ClientOptions.BootstrapServersVariable] = broker.Address });

    private static async Task WaitUntilAllAreCommittedAsync(AdminClient admin)
    {
        var deadline = Wait.Timeout();
        while (!await AreAllCommittedAsync(admin, deadline))
        {
            await Task.Delay(20, deadline);
        }
    }

    private static async Task<bool> AreAllCommittedAsync(AdminClient admin, CancellationToken deadline)
    {
        var offsets = (await admin.ListGroupOffsetsAsync(["invoices"], deadline))["invoices"];
        if (offsets.Values.Sum(offset => offset.Offset) != OrdersCount)
        {
            return false;
        }

        // The end of a transaction reaches one partition after the other.
        var ends = Enumerable.Range(0, 3)
            .Select(index => KeyValuePair.Create(new TopicAndPartition("invoices", index), StartPosition.Latest))
            .ToList();
        var committed = await admin.ListOffsetsAsync(ends, IsolationLevel.ReadCommitted, deadline);
        var all = await admin.ListOffsetsAsync(ends, IsolationLevel.ReadUncommitted, deadline);
        return all.Values.Sum(end => end.Offset) == committed.Values.Sum(end => end.Offset);
    }
}
