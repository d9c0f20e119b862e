using FastLog.Interop.Wire;

namespace FastLog.Interop.Kill;

/// <summary>Kills under a producer that sends again what was not answered.</summary>
public sealed class IdempotentKillTests(ITestOutputHelper output)
{
    private const int RoundsPercent = 30;
    private const int Partitions = 3;

    [Fact]
    public async Task An_idempotent_producer_that_repeats_itself_after_a_kill_is_stored_once()
    {
        // Segments so small that most kills are close to a roll.
        await using var stand = await KillStand.StartAsync(output, "repeated", Partitions, ("segment.bytes", "100000"));
        IdempotentWriter[] writers = [.. stand.Ledgers.Select(ledger => new IdempotentWriter(ledger))];
        await stand.RunAsync(writers, RoundsPercent, stand.CheckAsync);

        await RepeatUnansweredAsync(stand.Broker.Port, writers);
        await using var client = await WireClient.OpenAsync(stand.Broker.Port);
        await stand.CheckAsync(client);
        Assert.All(writers, writer => Assert.Equal(0, writer.UnansweredCount));
        foreach (var writer in writers)
        {
            Assert.Equal(
                writer.Ledger.SentCount, await client.EndOffsetAsync(writer.Ledger.Topic, writer.Ledger.Partition));
        }
    }

    private static async Task RepeatUnansweredAsync(int port, IEnumerable<IdempotentWriter> writers)
    {
        using var stopped = new CancellationTokenSource();
        await stopped.CancelAsync();
        foreach (var writer in writers)
        {
            await writer.RunAsync(port, new Random(0), () => { }, stopped.Token);
        }
    }
}
