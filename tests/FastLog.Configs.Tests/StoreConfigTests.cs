namespace FastLog.Configs.Tests;

/// <summary>Which object store a properties file names.</summary>
public sealed class StoreConfigTests
{
    [Theory]
    [InlineData("s3://logs", "")]
    [InlineData("s3://logs/", "")]
    [InlineData("s3://logs/a/b", "a/b/")]
    [InlineData("s3://logs/a/b/", "a/b/")]
    public void A_prefix_is_a_folder(string url, string prefix) =>
        Assert.Equal(new StoreUrl.Bucket("logs", prefix), StoreUrl.Parse(url));

    [Theory]
    [InlineData("file:///mnt/history/", "/mnt/history")]
    [InlineData("file:///mnt/old%20logs", "/mnt/old logs")]
    public void A_directory_has_an_absolute_path(string url, string root) =>
        Assert.Equal(new StoreUrl.Folder(root), StoreUrl.Parse(url));

    [Theory]
    [InlineData(TieringConfig.UrlKey, "/mnt/history")]
    [InlineData(TieringConfig.UrlKey, "file://mnt/history")]
    [InlineData(TieringConfig.UrlKey, "gs://logs")]
    [InlineData(TieringConfig.UrlKey, "s3://")]
    [InlineData(TieringConfig.UrlKey, "s3://localhost:9000/logs")]
    [InlineData(TieringConfig.UrlKey, "s3://logs/a//b")]
    [InlineData(TieringConfig.UrlKey, "s3://logs/../b")]
    [InlineData(TieringConfig.UrlKey, "s3://id:hun/ter2@logs")]
    [InlineData(TieringConfig.UrlKey, "s3://logs/a?secret=hunter2")]
    [InlineData(S3Config.EndpointKey, "localhost:9000")]
    [InlineData(S3Config.EndpointKey, "http://id:hunter2@localhost")]
    [InlineData(S3Config.KeyIdKey, "hunter2")]
    [InlineData(S3Config.SecretKey, "hunter2")]
    public void A_bad_value_stops_the_start_and_is_not_shown(string key, string value)
    {
        var refusal = Assert.Throws<ConfigException>(() => Parse($"{key}={value}"));

        Assert.Contains(key, refusal.Message);
        Assert.DoesNotContain("ter2", refusal.Message);
    }

    [Fact]
    public void Both_halves_of_an_access_key_are_secrets()
    {
        var config = Parse($"{S3Config.KeyIdKey}=hunter1\n{S3Config.SecretKey}=hunter2");

        Assert.Equal("hunter2", config.S3.AccessKey?.Secret.Value);
        Assert.DoesNotContain("hunter", config.ToString());
        Assert.True(BrokerConfigDefinitions.Find(S3Config.KeyIdKey)!.IsSensitive);
        Assert.True(BrokerConfigDefinitions.Find(S3Config.SecretKey)!.IsSensitive);
    }

    private static TieringConfig Parse(string text) =>
        BrokerConfig.Parse(ServerProperties.Parse(text), "host").Config.Tiering;
}
