using FastLog.Cluster.Health;
using FastLog.Configs;
using FastLog.Server.Commands.Health;
using FastLog.Tiering.Stores;

namespace FastLog.Server.Tests.Commands.Tiering;

public sealed class StoreCheckTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new(isInMemory: true);

    public void Dispose() => _scratch.Dispose();

    // Above all it gets no mark, by which brokers would take an empty mount point for their share.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_directory_that_works_is_timed_and_left_as_it_was(bool isUsed)
    {
        string[] before = isUsed ? [Path.Combine(_scratch.Path, DirectoryStore.MarkName)] : [];
        Array.ForEach(before, path => File.WriteAllText(path, ""));

        var check = await StoreCheck.OfAsync(ConfigOf($"fastlog.remote.storage.url=file://{_scratch.Path}"), default);

        Assert.Matches(
            @"works: write \d+ ms, large write \d+ ms, read \d+ ms, ranged read \d+ ms, list \d+ ms, delete \d+ ms$",
            check!.Reason);
        Assert.Equal(isUsed, check.Advice is null);
        Assert.Equal(before, Directory.GetFileSystemEntries(_scratch.Path));
    }

    [Fact]
    public async Task Without_a_store_there_is_no_check() => Assert.Null(await StoreCheck.OfAsync(ConfigOf(), default));

    [Fact]
    public async Task A_directory_that_cannot_be_written_fails_with_its_path()
    {
        var path = Path.Combine(_scratch.Path, "file");
        await File.WriteAllTextAsync(path, "");

        var check = await StoreCheck.OfAsync(ConfigOf($"fastlog.remote.storage.url=file://{path}"), default);

        Assert.Equal(HealthStatus.Failed, check!.Status);
        Assert.Contains(path, check.Reason);
    }

    [Theory]
    [InlineData("ignores ranges", "^the ranged read of .* other bytes than were written$")]
    [InlineData("lists nothing", "^the list of .* lacks the object")]
    [InlineData("lists all", "^the list of .* ignores the name")]
    [InlineData("limits sizes", "^the large write of .*: 413$")]
    [InlineData("loses an answer", "^the write of .*: connection reset$")]
    public async Task A_store_that_misbehaves_fails_and_the_probe_is_deleted(string fault, string reason)
    {
        using var store = new FaultyStore(fault);

        var check = await StoreCheck.OfAsync(store, Wait.Limit, default);

        Assert.Equal(HealthStatus.Failed, check.Status);
        Assert.Matches(reason, check.Reason);
        Assert.Empty(store.Objects);
    }

    [Fact]
    public async Task A_store_that_hangs_is_given_up()
    {
        using var store = new FaultyStore("hangs");

        var check = await StoreCheck.OfAsync(store, TimeSpan.FromMilliseconds(50), default);

        Assert.Matches("^the write of .*: the object store made no progress for 50 ms$", check.Reason);
    }

    [Theory]
    [InlineData("se=2031-01-01T00%3A00%3A00Z", HealthStatus.Ok, "valid until 2031-01-01 00:00:00Z")]
    [InlineData("se=2030-01-20", HealthStatus.Warning, "expires at 2030-01-20 00:00:00Z")]
    [InlineData("se=2031-01-01&ske=2030-01-03T10:30Z", HealthStatus.Warning, "expires at 2030-01-03 10:30:00Z")]
    [InlineData("se=2030-01-01T01:00:00%2B02:00", HealthStatus.Failed, "expired at 2029-12-31 23:00:00Z")]
    [InlineData("si=policy", HealthStatus.Ok, "stored access policy")]
    public void A_SAS_is_judged_by_its_earliest_expiry(string fields, HealthStatus status, string reason)
    {
        var config = ConfigOf(
            "fastlog.remote.storage.url=azure://madeup/history",
            $"fastlog.remote.storage.azure.sas.token={fields}&sig=secret");

        var check = Assert.Single(SasCheck.Of(config, new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero)));

        Assert.Equal(status, check.Status);
        Assert.EndsWith(reason, check.Reason);
    }

    private static BrokerConfig ConfigOf(params string[] properties) =>
        BrokerConfig.Parse(ServerProperties.Empty.With(properties), "localhost").Config;

    private sealed class FaultyStore(string fault) : IObjectStore
    {
        public Dictionary<string, byte[]> Objects { get; } = [];

        public async Task PutAsync(
            string name,
            long sizeInBytes,
            uint crc,
            Func<Task<ReadOnlyMemory<byte>>> nextPartAsync,
            CancellationToken token)
        {
            await (fault == "hangs" ? new TaskCompletionSource().Task.WaitAsync(token) : Task.CompletedTask);
            Objects[name] = fault == "limits sizes" && sizeInBytes > 1024 * 1024
                ? throw new IOException("413")
                : (await nextPartAsync()).ToArray();
            if (fault == "loses an answer")
            {
                throw new IOException("connection reset");
            }
        }

        public Task<byte[]> GetAsync(string name, CancellationToken token) => Task.FromResult(Objects[name]);

        public Task ReadAsync(string name, long position, Memory<byte> destination, CancellationToken token)
        {
            Objects[name].AsMemory(fault == "ignores ranges" ? 0 : (int)position, destination.Length)
                .CopyTo(destination);
            return Task.CompletedTask;
        }

        public Task<IReadOnlyList<string>> ListAsync(string prefix, string? after, CancellationToken token) =>
            Task.FromResult<IReadOnlyList<string>>(
                [.. Objects.Keys.Where(name => fault == "lists all" || (fault != "lists nothing" && name != after))]);

        public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken token)
        {
            names.ToList().ForEach(name => Objects.Remove(name));
            return Task.CompletedTask;
        }

        public void Dispose()
        {
        }
    }
}
