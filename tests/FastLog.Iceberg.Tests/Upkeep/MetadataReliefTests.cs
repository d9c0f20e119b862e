using System.Text.Json.Nodes;
using FastLog.Configs;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Tests.Catalogs;
using FastLog.Iceberg.Tests.Writing;
using FastLog.Iceberg.Upkeep;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.Upkeep;

public sealed class MetadataReliefTests : IDisposable
{
    private readonly ManualClock _clock = new();
    private readonly TestLake _lake;

    public MetadataReliefTests() => _lake = new TestLake(_clock);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _lake.Dispose();

    [Theory]
    [InlineData(null, null, false, false)]
    [InlineData("glue", "111122223333", true, false)]
    [InlineData("glue", "111122223333:s3tablescatalog/lake", true, true)]
    [InlineData("s3tables", null, true, true)]
    public void The_catalogs_of_AWS_have_their_limits(string? service, string? warehouse, bool warns, bool isLowerCase)
    {
        var limits = CatalogLimits.Of(Config() with { SigV4Service = service, Warehouse = warehouse });

        Assert.Null(limits.WarningAt(11_999_999));
        Assert.Equal((warns, isLowerCase), (limits.WarningAt(12_000_000) is not null, limits.IsLowerCase));
    }

    [Fact]
    public async Task Close_to_the_limit_the_oldest_snapshots_go_that_nothing_names()
    {
        var appender = await _lake.OpenAsync();
        for (var commit = 0; commit < 10; commit++)
        {
            await TestLake.FeedAsync(appender, [new(0, [])]);
        }

        var ids = appender.Tables.Main.Snapshots.Select(snapshot => snapshot.Id).ToList();
        var table = (appender.Tables.Main with { CurrentSnapshotId = ids[2] }).ToJson();
        table["refs"]!["audit"] = new JsonObject { ["snapshot-id"] = ids[1], ["type"] = "tag" };
        table["snapshots"]![3]!["summary"] = new JsonObject { ["operation"] = "delete" };
        var loaded = new JsonObject { ["metadata"] = table }.ToJsonString();

        Assert.Equal("", await LastBodyAsync(2 * loaded.Length));
        var updates = JsonNode.Parse(await LastBodyAsync(loaded.Length))!["updates"]!.AsArray();
        Assert.Equal([ids[0], ids[4]], updates.Select(update => (long)update!["snapshot-ids"]!.AsArray().Single()!));

        async Task<string> LastBodyAsync(int bytesMax)
        {
            var server = new ScriptedServer().Then(200).Then(200, loaded).Then(200, loaded);
            var catalog = new RestCatalog(new(Config(), new(), _clock, server), null, "fastlog", folder: null);
            using var lake = new Lake(catalog, _lake.Files) { Limits = new(bytesMax) };
            await MetadataRelief.RunAsync(lake, TestLake.Name, Token);
            return server.Requests[^1].Body;
        }
    }

    private static RestCatalogConfig Config() => new(new Uri("https://catalog.invalid"));
}
