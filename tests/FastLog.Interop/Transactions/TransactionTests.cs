using System.Text.Json;
using FastLog.Interop.Harness;
using FastLog.Interop.KafkaJs;

namespace FastLog.Interop.Transactions;

/// <summary>Producers that others wrote commit, abort, send offsets and are fenced.</summary>
public sealed class TransactionTests
{
    [Fact]
    public async Task Kafkajs()
    {
        await using var broker = await BrokerProcess.StartInMemoryAsync();

        var seen = await KafkaJsProgram.RunAsync("transactions", broker);

        Assert.All(
            seen.GetProperty("committed").EnumerateArray(),
            partition => Assert.Equal(["0", "2", "4", "heir"], Texts(partition)));
        Assert.Equal(4, seen.GetProperty("offset").GetInt32());
        Assert.Contains(
            seen.GetProperty("fenced").GetProperty("type").GetString(),
            new[] { "INVALID_PRODUCER_EPOCH", "PRODUCER_FENCED" });
    }

    [Fact]
    public async Task Confluent_kafka_copies_every_record_exactly_once()
    {
        await using var broker = await BrokerProcess.StartInMemoryAsync();

        // Debian's Python has Debian's package; another one may come first on the path.
        var result = await ExternalProgram.SucceedAsync(
            "/usr/bin/python3", [Path.Combine(TestRunPaths.Python, "transactions.py"), broker.Address]);

        using var document = JsonDocument.Parse(result.Output);
        var seen = document.RootElement;
        Assert.Equal(Enumerable.Range(0, 60).Select(number => $"{number}"), Texts(seen.GetProperty("committed")));
        Assert.Equal(60, seen.GetProperty("offset").GetInt32());
        Assert.Equal("_FENCED", seen.GetProperty("fenced").GetString());
        Assert.True(seen.GetProperty("aborted").GetInt32() > 0);
        Assert.True(seen.GetProperty("uncommitted").GetInt32() > 61);
    }

    private static IEnumerable<string?> Texts(JsonElement array) =>
        array.EnumerateArray().Select(value => value.GetString());
}
