using FastLog.Configs;
using FastLog.Records;
using FastLog.Storage;
using FastLog.Testing.Stores;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.Tests.Stores;

/// <summary>The tests that share one MinIO and one Azurite.</summary>
[CollectionDefinition(nameof(StoreStand))]
public sealed class StoreStand : ICollectionFixture<SharedMinio>, ICollectionFixture<AzuriteServer>
{
    public const int StallMsMax = 30_000;

    public static CancellationToken None => CancellationToken.None;

    /// <summary>Opens a store as a broker does; of two values for a key the later one counts.</summary>
    public static IObjectStore Open(params string[] settings) =>
        ObjectStores.Open(ConfigOf(settings), new PosixFileSystem())!;

    /// <summary>Adds a broker's retries, without their pauses. Only the test moves the clock.</summary>
    public static WatchedStore Watch(IObjectStore store, ManualClock? clock = null) =>
        new(store, StallMsMax, clock ?? new ManualClock()) { FirstPause = TimeSpan.Zero };

    public static TieringConfig ConfigOf(params string[] settings) =>
        BrokerConfig.Parse(ServerProperties.Parse(string.Join('\n', settings)), "host").Config.Tiering;

    public static byte[] BytesOf(int count)
    {
        var bytes = new byte[count];
        new Random(count).NextBytes(bytes);
        return bytes;
    }

    public static async Task AssertChangeIsRefusedAsync(IObjectStore store)
    {
        var bytes = BytesOf(100_000);
        var crc = Crc32C.Compute(bytes);
        bytes[70_000] ^= 1;

        var failure = await Assert.ThrowsAsync<IOException>(() => store.PutAsync(
            "t/0/changed", bytes.Length, crc, () => Task.FromResult<ReadOnlyMemory<byte>>(bytes), None));

        Assert.True(failure.Message.Contains("the bytes changed"), failure.Message);
        Assert.Empty(await ListAllAsync(store, "t/0/changed"));
    }

    public static async Task<List<string>> ListAllAsync(IObjectStore store, string prefix = "") =>
        await store.ListPagesAsync(prefix, None).SelectMany(page => page).ToListAsync();
}
