using System.Globalization;

namespace FastLog.Interop.Iceberg;

/// <summary>
/// An engine returns exactly the records that librdkafka reads with read_committed: with nested types in every format,
/// after schema changes, aborted transactions and kills, and with filters that use the bounds.
/// </summary>
public abstract class EngineTests(string engine)
{
    // For each catalog. Three reach every version of the schemas, and both writers.
    private static readonly int KillsCount =
        Environment.GetEnvironmentVariable("FASTLOG_TEST_TABLE_KILLS") is { } given
            ? int.Parse(given, CultureInfo.InvariantCulture)
            : LongRun.Choose(3, whenLong: 10);

    private readonly LakeScripts _scripts = new(engine);

    [Fact]
    public async Task Reads_every_record_once_through_the_catalog_of_SeaweedFS()
    {
        await using var seaweed = await SeaweedServer.StartAsync();
        await using var run = new TableRun(_scripts, seaweed.CatalogUrl);
        await run.StartAsync([$"iceberg.catalog.url={seaweed.CatalogUrl}", .. seaweed.Settings]);

        await EvolveAndKillAsync(run, _ => run.KillAndRestartBrokerAsync());

        await run.CheckAsync(seaweed.EngineProperties);
    }

    [Fact]
    public async Task Reads_every_record_once_through_our_catalog_with_two_writers()
    {
        await using var seaweed = await SeaweedServer.StartAsync();
        await using var run = new TableRun(_scripts);
        string[] settings = [$"iceberg.warehouse.url=s3://{SeaweedServer.Bucket}/tables", .. seaweed.Settings];
        await run.StartAsync(settings);
        await run.StartWorkerAsync(settings);

        await EvolveAndKillAsync(
            run, kill => kill % 2 == 0 ? run.KillAndRestartBrokerAsync() : run.KillAndRestartWorkerAsync());

        await run.CheckAsync(seaweed.EngineProperties);
    }

    private static async Task EvolveAndKillAsync(TableRun run, Func<int, Task> killAsync)
    {
        for (var kill = 1; kill <= KillsCount; kill++)
        {
            var third = 3 * (kill - 1) / KillsCount;
            await run.ProduceUntilCommitAsync(third switch { 0 => [1], 1 => [2, 1], _ => [2, 3, 2, 1] });
            await killAsync(kill);
        }
    }
}

public sealed class PyIcebergTests() : EngineTests("PyIceberg");

public sealed class ClickHouseTests() : EngineTests("ClickHouse");
