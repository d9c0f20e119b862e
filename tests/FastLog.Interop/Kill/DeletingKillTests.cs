using FastLog.Interop.Wire;

namespace FastLog.Interop.Kill;

/// <summary>Kills while the oldest records are deleted.</summary>
public sealed class DeletingKillTests(ITestOutputHelper output)
{
    private const int RoundsPercent = 20;
    private const int Partitions = 3;

    [Fact]
    public async Task Deleted_records_stay_deleted_and_all_others_stay()
    {
        await using var stand = await KillStand.StartAsync(output, "deleted", Partitions, ("segment.bytes", "60000"));
        PartitionWriter[] writers = [.. stand.Ledgers.Select(ledger => new OnceWriter(ledger))];
        await stand.RunAsync(writers, RoundsPercent, stand.CheckAsync, DeleteSomeAsync);

        async Task DeleteSomeAsync(WireClient client)
        {
            foreach (var ledger in stand.Ledgers)
            {
                var start = await client.StartOffsetAsync(ledger.Topic, ledger.Partition);
                var end = await client.EndOffsetAsync(ledger.Topic, ledger.Partition);
                var offset = start + stand.Random.NextInt64(end - start + 1) / 2;
                ledger.BeginDeletion(offset);
                ledger.EndDeletion(await client.DeleteRecordsAsync(ledger.Topic, ledger.Partition, offset));
            }
        }
    }
}
