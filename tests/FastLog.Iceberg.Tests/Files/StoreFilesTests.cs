using FastLog.Configs;
using FastLog.Iceberg.Files;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.Files;

public sealed class StoreFilesTests
{
    private const string Warehouse = "file:///data/my%20lake";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("s3://lake/a/", "s3://lake/a")]
    [InlineData("azure://account/lake/a", "abfss://lake@account.dfs.core.windows.net/a")]
    [InlineData(Warehouse, "file:///data/my lake")]
    public void A_warehouse_gets_the_location_that_engines_read(string url, string location) =>
        Assert.Equal(location, FileLocation.Of(url));

    [Theory]
    [InlineData("s3://lake/t/f", "s3://lake")]
    [InlineData("s3a://lake/t/f", "s3://lake")]
    [InlineData("abfss://lake@account.dfs.core.windows.net/t/f", "azure://account/lake")]
    [InlineData("file:///data/my lake/t/f", Warehouse)]
    [InlineData("file:/data/my lake/t/f", Warehouse)]
    [InlineData("/data/my lake/t/f", Warehouse)]
    public void A_location_leads_to_its_store(string location, string url) =>
        Assert.Equal((url, "t/f"), FileLocation.Resolve(location, Warehouse));

    [Theory]
    [InlineData("file:///data/logs/f")]
    [InlineData("file:///data/my lake2/f")]
    [InlineData("file:///data/my lake/../logs/f")]
    [InlineData("s3://lake/t/../f")]
    [InlineData("s3://lake")]
    [InlineData("hdfs://lake/t/f")]
    [InlineData("")]
    public void Other_locations_are_refused(string location) =>
        Assert.Throws<IOException>(() => FileLocation.Resolve(location, Warehouse));

    [Theory]
    [InlineData("https://account.blob.core.usgovcloudapi.net", "account.dfs.core.usgovcloudapi.net")]
    [InlineData("https://account.privatelink.blob.core.chinacloudapi.cn", "account.dfs.core.chinacloudapi.cn")]
    [InlineData("http://127.0.0.1:10000/account", "account.dfs.core.windows.net")]
    public void A_location_in_Azure_names_the_cloud_of_the_endpoint(string endpoint, string host)
    {
        var location = FileLocation.Of("azure://account/lake/a", new Uri(endpoint));

        Assert.Equal($"abfss://lake@{host}/a", location);
        Assert.Equal(("azure://account/lake", "a"), FileLocation.Resolve(location, null));
    }

    [Theory]
    [InlineData(160, 40)]
    [InlineData(20_480, 2_048)]
    [InlineData(1_000_000, 5_120)]
    public async Task Data_files_leave_the_last_space_of_a_directory_free(long totalMiB, long reserveMiB)
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        var root = $"file://{scratch.Path}";
        using var files = new StoreFiles(
            new() { WarehouseUrl = root }, TimeProvider.System, _ => new(totalMiB << 20, (reserveMiB << 20) + 3));

        var refusal =
            await Assert.ThrowsAsync<IOException>(() => files.WriteAsync($"{root}/t/a.parquet", new byte[4], Token));
        await files.WriteAsync($"{root}/t/b.parquet", new byte[3], Token);
        await files.WriteAsync($"{root}/t/c.json", new byte[4], Token);

        Assert.Contains($"the last {reserveMiB} MiB", refusal.Message);
        Assert.Equal(2, await files.ListAsync($"{root}/t", Token).CountAsync(Token));
    }

    [Fact]
    public async Task Writes_that_are_under_way_count_as_used_space()
    {
        var space = new WarehouseSpace("lake", _ => new(400, 150), TimeProvider.System);
        var slow = new TaskCompletionSource();

        var first = space.SpendAsync(30, isData: true, () => slow.Task, Token);

        await Assert.ThrowsAsync<IOException>(() => space.SpendAsync(30, true, () => Task.CompletedTask, Token));
        slow.SetResult();
        await first;
    }

    [Fact]
    public async Task Files_are_written_read_listed_and_deleted_in_a_new_directory()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        var root = $"file://{scratch.Path}/new/lake";
        using var files = new StoreFiles(new IcebergConfig { WarehouseUrl = root }, TimeProvider.System);
        var location = $"{root}/t/data/f";
        byte[] bytes = [1, 2, 3];
        var part = new byte[2];

        await files.WriteAsync(location, bytes, Token);
        await files.WriteAsync($"{root}/t_rejected/data/f", bytes, Token);
        await files.ReadAsync(location, 1, part, Token);

        Assert.Equal(bytes[1..], part);
        Assert.Equal(bytes, await files.ReadAsync(location, Token));
        Assert.Equal(location, Assert.Single(await files.ListAsync($"{root}/t", Token).ToListAsync(Token)));
        await files.DeleteAsync([location, $"{root}/t/missing"], Token);
        await Assert.ThrowsAsync<FileNotFoundException>(() => files.ReadAsync(location, Token));
    }
}
