using System.Buffers.Text;
using System.Text;
using FastLog.Client;
using FastLog.Hosting.Tables;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.State;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Hosting.Tests.Tables;

[Trait("Speed", "Slow")]
public sealed class CatalogTokensTests : IAsyncLifetime, IDisposable
{
    private const string Prefix = "fastlog2-";

    private static readonly byte[] Secret = [1, 2, 3];

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly ManualClock _clock = new();
    private NodeHost _node = null!;
    private LedgerTopic _topic = null!;
    private TableLedger _ledger = null!;
    private Lake _lake = null!;

    private ClientOptions Client => new() { BootstrapServers = _node.BootstrapServers };

    public async ValueTask InitializeAsync()
    {
        _node = await NodeHost.StartAsync($"{_scratch.Path}/data", ["iceberg.writer.enable=false"]);
        _topic = new LedgerTopic(new AdminClient(Client), Client);
        _ledger = new TableLedger(_topic, _clock);
        await _ledger.CreateTopicAsync(Wait.Timeout());
        _lake = Lake.Open(new() { WarehouseUrl = $"file://{_scratch.Path}/lake" }, _ledger, _clock);
    }

    public async ValueTask DisposeAsync()
    {
        await _ledger.DisposeAsync();
        await _node.DisposeAsync();
        Dispose();
    }

    public void Dispose()
    {
        _lake.Dispose();
        _scratch.Dispose();
    }

    [Fact]
    public async Task A_token_holds_at_every_broker_for_its_secret_until_it_expires()
    {
        CatalogTokens one = new(FindCatalogAsync, _clock), other = new(FindCatalogAsync, _clock);

        var token = await one.IssueAsync("bob", Secret, Wait.Timeout());

        var (name, fits) = await other.OpenAsync(token, Wait.Timeout());
        Assert.Equal(("bob", true, false, false), (name, fits(Secret), fits([1, 2, 4]), fits([])));
        Assert.Equal(token.Length, (await one.IssueAsync("bob", new byte[64], Wait.Timeout())).Length);
        Assert.Empty(await ReadOldKeysAsync());
        await Assert.ThrowsAsync<CatalogRefusal>(() => other.OpenAsync(token[..56], Wait.Timeout()));
        await Assert.ThrowsAsync<CatalogRefusal>(() => other.OpenAsync($"{token}!", Wait.Timeout()));
        _clock.Advance(TimeSpan.FromSeconds(CatalogTokens.LifetimeSeconds));
        await Assert.ThrowsAsync<CatalogRefusal>(() => one.OpenAsync(token, Wait.Timeout()));
    }

    [Fact]
    public async Task No_byte_of_a_token_can_be_changed()
    {
        var tokens = new CatalogTokens(FindCatalogAsync, _clock);
        var token = await tokens.IssueAsync("bob", Secret, Wait.Timeout());
        var bytes = Base64Url.DecodeFromChars(token.AsSpan(Prefix.Length));

        for (var at = 0; at < bytes.Length; at++)
        {
            byte[] changed = [.. bytes];
            changed[at] ^= 1;
            Assert.False(await HoldsAsync(changed));
        }

        Assert.True(await HoldsAsync(bytes));

        async Task<bool> HoldsAsync(byte[] content)
        {
            try
            {
                var (_, fits) = await tokens.OpenAsync(Prefix + Base64Url.EncodeToString(content), Wait.Timeout());
                return fits(Secret);
            }
            catch (CatalogRefusal)
            {
                return false;
            }
        }
    }

    [Fact]
    public async Task The_old_key_is_destroyed_when_its_last_token_has_expired()
    {
        // Release 0.7.0 stored its key in this form.
        const string OldKey = """{"version":1,"value":"Eg+Vhk6XfXTRw5gN0mX015QNxFvfe/3SVy0LE3DUIP4="}""";
        await _topic.AppendAsync(new($"token-key/{Guid.NewGuid():N}", Encoding.UTF8.GetBytes(OldKey)), Wait.Timeout());
        await _ledger.AddSigningKeyAsync(new byte[32], Wait.Timeout());
        using var stop = new CancellationTokenSource();
        var deleting = OldTokenKeys.KeepDeletingAsync(_ledger, _clock, NullLogger.Instance, stop.Token);

        _clock.Advance(TimeSpan.FromSeconds(CatalogTokens.LifetimeSeconds));
        Assert.Single(await ReadOldKeysAsync());
        Assert.Equal([new byte[32]], await _lake.Own!.ReadSigningKeysAsync(Wait.Timeout()));

        _clock.Advance(OldTokenKeys.KeptFor - TimeSpan.FromSeconds(CatalogTokens.LifetimeSeconds));
        await Wait.UntilAsync(async () => await ReadOldKeysAsync() is []);

        Assert.Single(await _lake.Own.ReadSigningKeysAsync(Wait.Timeout()));
        await using var admin = new AdminClient(Client);
        await Wait.UntilAsync(async () =>
            (await admin.DescribeConfigsAsync(ConfigResourceType.Topic, TableLedger.Topic))
                .Any(config => config is { Name: "max.compaction.lag.ms", Value: "3600000" }));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => deleting);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_token_holds_only_at_its_broker_until_the_key_is_in_the_ledger(bool canRead)
    {
        var (isFailing, callsCount) = (true, 0);
        CatalogTokens one = new(FindOrFailAsync, _clock), other = new(FindCatalogAsync, _clock);

        var token = await one.IssueAsync("bob", Secret, Wait.Timeout());

        Assert.Equal("bob", (await one.OpenAsync(token, Wait.Timeout())).Name);
        await Assert.ThrowsAsync<CatalogRefusal>(() => other.OpenAsync(token, Wait.Timeout()));
        isFailing = false;
        await one.IssueAsync("eve", Secret, Wait.Timeout());
        Assert.Equal("bob", (await other.OpenAsync(token, Wait.Timeout())).Name);

        // The first call reads the keys, and the second stores one.
        Task<OwnCatalog?> FindOrFailAsync() => isFailing && ++callsCount > (canRead ? 1 : 0)
            ? throw CatalogRefusal.Unavailable("The catalog is not open.")
            : FindCatalogAsync();
    }

    private async Task<KeyValuePair<string, byte[]>[]> ReadOldKeysAsync() =>
        [.. (await _ledger.ReadAsync(Wait.Timeout())).TokenKeysOf(LedgerRecord.EncryptionKeyKind)];

    private Task<OwnCatalog?> FindCatalogAsync() => Task.FromResult(_lake.Own);
}
