using FastLog.Cluster.Health;
using FastLog.Configs;
using FastLog.Server.Commands.Health;
using FastLog.Storage;
using FastLog.Testing.Stores;
using FastLog.Tiering.Stores;

namespace FastLog.Server.Tests.Commands.Tiering;

[Trait("Speed", "Slow")]
public sealed class ThrottledDoctorTests(SharedMinio minio, AzuriteServer azurite)
    : IClassFixture<SharedMinio>, IClassFixture<AzuriteServer>
{
    [Theory, InlineData("s3"), InlineData("azure")]
    public async Task A_store_that_throttles_works_and_keeps_no_probe(string kind)
    {
        var isS3 = kind == "s3";
        await using var proxy = new StoreProxy(isS3 ? (await minio.GetAsync()).Port : await azurite.GetPortAsync());
        proxy.ThrottleEverySecond();
        var settings = isS3 ? MinioServer.SettingsAt(kind, proxy.Port) : AzuriteServer.Settings(kind, proxy.Port);
        var config = BrokerConfig.Parse(ServerProperties.Empty.With(settings), "localhost").Config;
        using var store = ObjectStores.Open(config.Tiering, new PosixFileSystem())!;

        var check = await StoreCheck.OfAsync(store, Wait.Limit, default);

        Assert.EndsWith("request(s) had to be repeated", check.Reason);
        Assert.Equal(HealthStatus.Ok, check.Status);
        proxy.Fault = _ => StoreFault.None;
        Assert.Empty(await store.ListAsync("", null, default));
    }
}
