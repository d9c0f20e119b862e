using FastLog.Load.Loads;
using FastLog.Load.Results;
using FastLog.Load.Tests.Groups;

namespace FastLog.Load.Tests;

/// <summary>The load that connects, against a whole broker.</summary>
[Trait("Speed", "Slow")]
public sealed class ConnectionLoadTests
{
    [Fact]
    public async Task Every_connection_is_counted_once()
    {
        await using var broker = await LoadedBroker.StartAsync();
        LoadExtent extent = new() { RecordsCount = 101, WarmupRecordsCount = 10 };
        var result = await new ConnectionLoad(broker.Target(1), clientsCount: 4, extent).RunAsync(
            CancellationToken.None);

        Assert.Equal((LoadKind.Connections, 101L), (result.Kind, result.RecordsCount));
        Assert.Equal(101, result.AcknowledgementLatency!.Count);
        Assert.Equal(101, result.Timeline.Sum(sample => sample.ProducedRecordsCount));
        Assert.Equal(101, ResultJson.ReadResult(ResultJson.Write(result, isIndented: true)).RecordsCount);
    }
}
