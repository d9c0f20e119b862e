using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using static FastLog.LoadGen.Results.KnownFigures;
using static FastLog.LoadGen.Tests.Samples;

namespace FastLog.LoadGen.Tests;

/// <summary>The applications against three real nodes with TLS, at sizes that measure nothing.</summary>
[Trait("Speed", "Slow")]
public sealed class ApplicationRunTests
{
    // A count of records ends each run, not the clock.
    [Fact]
    public async Task Every_application_stores_and_reads_its_records_also_on_the_topic_of_an_earlier_round()
    {
        var server = Environment.GetEnvironmentVariable("FASTLOG_SERVER") ?? $"{AppContext.BaseDirectory}fastlog";
        var plan = Read("suite --applications") with { Server = server, DataFolders = [Path.GetTempPath()] };
        using var bench = new Workbench(plan, default);
        await using var stage = new Stage(bench, nodesCount: 3, hasZones: true);
        await stage.StartAsync();

        foreach (var scenario in ApplicationScenarios.All)
        {
            var order = new LoadOrder(scenario, stage.Own, Driver.Confluent) { Duration = TimeSpan.FromMinutes(5) };
            var sample = await stage.OnTopicAsync(order, async onTopic =>
            {
                await stage.DriveAsync(onTopic with { RecordsCount = 10 });
                return await stage.DriveAsync(onTopic with { RecordsCount = 40 });
            });

            Assert.Equal(40, sample[RecordsPerSecond]!.Value * sample[Seconds]!.Value, 3);
            Assert.Equal("1", sample.TopicFlushMessages);
            Assert.All([.. scenario.Compared, ReadP50Ms], figure => Assert.True(sample[figure] > 0, figure.Name));
        }
    }
}
