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
    public async Task Close_to_the_limit_the_oldest_snapshots_go_and_leave_no_hole()
    {
        var appender = await _lake.OpenAsync();
        for (var commit = 0; commit < 15; commit++)
        {
            await TestLake.FeedAsync(appender, [new(0, [])]);
        }

        var ids = appender.Tables.Main.Snapshots.Select(snapshot => snapshot.Id).ToList();
        var table = appender.Tables.Main.ToJson();
        table["snapshots"]![1]!["summary"] = new JsonObject { ["operation"] = "replace" };
        Assert.Empty(await ExpireAsync());

        _clock.Advance(2 * UpkeepRules.SnapshotRetention);
        Assert.Empty(await ExpireAsync(usedPercent: 79));
        Assert.Equal(ids[..3], await ExpireAsync());

        table["refs"]!["audit"] = new JsonObject { ["snapshot-id"] = ids[1], ["type"] = "tag" };
        Assert.Equal(ids[..1], await ExpireAsync());

        table["properties"]!["gc.enabled"] = "false";
        Assert.Empty(await ExpireAsync());

        async Task<List<long>> ExpireAsync(int usedPercent = 80)
        {
            var loaded = new JsonObject { ["metadata"] = table.DeepClone() }.ToJsonString();
            var server = new ScriptedServer().Then(200).Then(200, loaded).Then(200, loaded);
            var catalog = new RestCatalog(new(Config(), new(), _clock, server), null, "fastlog", folder: null);
            using var lake = new Lake(catalog, _lake.Files) { Limits = new(loaded.Length * 100 / usedPercent) };
            await MetadataRelief.RunAsync(lake, TestLake.Name, _clock.GetUtcNow().ToUnixTimeMilliseconds(), Token);
            var updates = server.Requests.Skip(2).SelectMany(sent => JsonNode.Parse(sent.Body)!["updates"]!.AsArray());
            return [.. updates.Select(update => (long)update!["snapshot-ids"]!.AsArray().Single()!)];
        }
    }

    private static RestCatalogConfig Config() => new(new Uri("https://catalog.invalid"));
}
