namespace FastLog.Configs.Tests;

public sealed class IcebergConfigTests
{
    private const string Catalog = "iceberg.catalog.url=https://catalog.test/api";

    [Fact]
    public void The_defaults_are_those_of_the_keys()
    {
        var (read, usual) = (Read(), new IcebergConfig());

        Assert.Empty(read.RegistryUrls);
        Assert.Equal(usual, read with { RegistryUrls = usual.RegistryUrls });
    }

    [Fact]
    public void The_retention_of_snapshots_has_a_value_only_when_it_is_set()
    {
        Assert.Null(Read().SnapshotRetentionMs);
        Assert.Equal(3_600_000, Read("iceberg.snapshot.retention.ms=3600000").SnapshotRetentionMs);
    }

    [Fact]
    public void A_catalog_and_a_store_need_no_tiered_storage_and_show_no_secret()
    {
        var config = Read(
            Catalog,
            "iceberg.catalog.oauth.client.id=writer",
            "iceberg.catalog.oauth.client.secret=hunter2",
            "iceberg.warehouse.url=s3://lake/tables/",
            "fastlog.remote.storage.s3.region=eu-west-1");

        Assert.Equal(("s3://lake/tables", "eu-west-1"), (config.WarehouseUrl, config.S3.Region));
        Assert.Equal("hunter2", config.Catalog?.Client?.Secret.Value);
        Assert.DoesNotContain("hunter2", config.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("iceberg.warehouse.url=s3://id:hunter2@lake")]
    [InlineData("iceberg.warehouse.url=/lake")]
    [InlineData("iceberg.namespace=../other")]
    [InlineData("iceberg.writer.cpus=0")]
    [InlineData("iceberg.snapshot.retention.ms=-1")]
    [InlineData("iceberg.catalog.url=https://id:hunter2@catalog.test")]
    [InlineData("iceberg.catalog.token=hunter2")]
    [InlineData("iceberg.catalog.oauth.client.id=writer", Catalog)]
    [InlineData("iceberg.catalog.oauth.client.secret=hunter2", Catalog)]
    [InlineData("iceberg.catalog.sigv4.service=glue", Catalog, "iceberg.catalog.token=hunter2")]
    [InlineData("iceberg.schema.registry.basic.auth.user.info=id:hunter2")]
    public void A_mistake_is_refused_by_the_name_of_its_key(string wrong, params string[] others)
    {
        var refusal = Assert.Throws<ConfigException>(() => Read([wrong, .. others]));

        Assert.StartsWith($"{wrong.Split('=')[0]}: ", refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", refusal.Message, StringComparison.Ordinal);
    }

    private static IcebergConfig Read(params string[] lines) =>
        BrokerConfig.Parse(ServerProperties.Empty.With(lines), "localhost").Config.Iceberg;
}
