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

        Assert.Matches(@"works: write \d+ ms, ranged read \d+ ms, list \d+ ms, delete \d+ ms$", check!.Reason);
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
    [InlineData("loses an answer", "^the write of .*: connection reset$")]
    public async Task A_store_that_misbehaves_fails_and_the_probe_is_deleted(string fault, string reason)
    {
        using var store = new FaultyStore(fault);

        var check = await StoreCheck.OfAsync(store, Wait.Limit, default);

        Assert.Equal(HealthStatus.Failed, check.Status);
        Assert.Matches(reason, check.Reason);
        Assert.Null(store.Name);
    }

    [Fact]
    public async Task A_store_that_hangs_is_given_up()
    {
        using var store = new FaultyStore("hangs");

        var check = await StoreCheck.OfAsync(store, TimeSpan.FromMilliseconds(50), default);

        Assert.Matches("^the write of .*: no answer$", check.Reason);
    }

    private static BrokerConfig ConfigOf(params string[] properties) =>
        BrokerConfig.Parse(ServerProperties.Empty.With(properties), "localhost").Config;

    /// <summary>Holds one object.</summary>
    private sealed class FaultyStore(string fault) : IObjectStore
    {
        private byte[] _bytes = [];

        public string? Name { get; private set; }

        public async Task PutAsync(
            string name,
            long sizeInBytes,
            uint crc,
            Func<Task<ReadOnlyMemory<byte>>> nextPartAsync,
            CancellationToken token)
        {
            await (fault == "hangs" ? new TaskCompletionSource().Task : Task.CompletedTask);
            (Name, _bytes) = (name, (await nextPartAsync()).ToArray());
            if (fault == "loses an answer")
            {
                throw new IOException("connection reset");
            }
        }

        public Task<byte[]> GetAsync(string name, CancellationToken token) => Task.FromResult(_bytes);

        public Task ReadAsync(string name, long position, Memory<byte> destination, CancellationToken token)
        {
            _bytes.AsMemory(fault == "ignores ranges" ? 0 : (int)position, destination.Length).CopyTo(destination);
            return Task.CompletedTask;
        }

        public Task<IReadOnlyList<string>> ListAsync(string prefix, string? after, CancellationToken token) =>
            Task.FromResult<IReadOnlyList<string>>(fault == "lists nothing" ? [] : [Name!]);

        public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken token)
        {
            Name = names.Contains(Name) ? null : Name;
            return Task.CompletedTask;
        }

        public void Dispose()
        {
        }
    }
}
