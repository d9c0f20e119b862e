using FastLog.Configs;
using FastLog.Hosting.Tables;

namespace FastLog.Hosting.Tests.Tables;

public sealed class DefaultWarehouseTests
{
    [Theory]
    [InlineData("fastlog.remote.storage.url=s3://history/kafka/", 3, "s3://history/kafka/iceberg")]
    [InlineData("log.dirs=/volume/my data/,/other", 1, "file:///volume/my%20data-iceberg")]
    [InlineData("log.dirs=/volume/data", 2, null)]
    [InlineData("log.dirs=/volume", 1, null)]
    public void Tables_go_only_where_they_last_and_all_brokers_find_them(string line, int brokersCount, string? url)
    {
        var config = BrokerConfig.Parse(ServerProperties.Empty.With([line]), "localhost").Config;

        Assert.Equal(url, DefaultWarehouse.Find(config, brokersCount, ["/", "/volume"]));
    }
}
