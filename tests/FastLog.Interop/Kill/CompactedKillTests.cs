using System.Globalization;
using FastLog.Interop.Wire;

namespace FastLog.Interop.Kill;

/// <summary>Kills while a topic is compacted.</summary>
public sealed class CompactedKillTests(ITestOutputHelper output)
{
    private const int RoundsPercent = 20;
    private const int Partitions = 3;
    private const int KeysCount = 50;

    [Fact]
    public async Task The_newest_record_of_every_key_of_a_compacted_topic_stays()
    {
        await using var stand = await KillStand.StartAsync(
            output, "compacted", Partitions, ("cleanup.policy", "compact"), ("segment.bytes", "60000"),
            ("min.cleanable.dirty.ratio", "0.01"));
        PartitionWriter[] writers = [.. stand.Ledgers.Select(ledger => new OnceWriter(ledger, KeyOf))];
        await stand.RunAsync(writers, RoundsPercent, CheckCompactedAsync);

        async Task<LedgerCount> CheckCompactedAsync(WireClient client)
        {
            LedgerCount sum = default;
            foreach (var ledger in stand.Ledgers)
            {
                sum += ledger.CheckCompacted(await client.ReadCompactedAsync(ledger.Topic, ledger.Partition), KeyOf);
            }

            return sum;
        }
    }

    // The value's own number, so that a key comes again and again.
    private static string KeyOf(string value) =>
        $"key-{int.Parse(value.Split(' ')[2], CultureInfo.InvariantCulture) % KeysCount}";
}
