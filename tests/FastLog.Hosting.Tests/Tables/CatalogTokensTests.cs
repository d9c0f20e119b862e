using System.Buffers.Text;
using FastLog.Client;
using FastLog.Hosting.Tables;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.State;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Hosting.Tests.Tables;

[Trait("Speed", "Slow")]
public sealed class CatalogTokensTests : IAsyncLifetime, IDisposable
{
    private const string Prefix = "fastlog2-";

    // Release 0.7.0 has issued this token for bob:b, with this key.
    private const string OldKey = "Eg+Vhk6XfXTRw5gN0mX015QNxFvfe/3SVy0LE3DUIP4=";
    private const string OldToken = "fastlog-sFCuaUJIIh2fnhWoW5RvjJvj3f78DwTqFxZPPFyjSVRm9orJ62i7tS"
        + "uz3HqYAdj33dAoB5JiONfrSBxwZOXxOA2lMvp6F_1w7rkgDMX4BTloTs-7yw";

    private static readonly byte[] Secret = [1, 2, 3];

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly ManualClock _clock = new();
    private NodeHost _node = null!;
    private TableLedger _ledger = null!;
    private Lake _lake = null!;

    private ClientOptions Client => new() { BootstrapServers = _node.BootstrapServers };

    public async ValueTask InitializeAsync()
    {
        _node = await NodeHost.StartAsync($"{_scratch.Path}/data", ["iceberg.writer.enable=false"]);
        _ledger = new TableLedger(new LedgerTopic(new AdminClient(Client), Client), _clock);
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
        Assert.Empty(await _lake.Own!.ReadTokenKeysAsync(TokenKeyUse.Encryption, Wait.Timeout()));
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
        await _ledger.AddTokenKeyAsync(TokenKeyUse.Encryption, Convert.FromBase64String(OldKey), Wait.Timeout());
        await _ledger.AddTokenKeyAsync(TokenKeyUse.Signing, new byte[32], Wait.Timeout());
        int? oldBroker = 2;
        var upgrade = new TokenUpgrade(_ledger, () => oldBroker, _clock, NullLogger.Instance);

        await StepAfterAsync(2 * TokenUpgrade.KeysKeptFor);
        oldBroker = null;
        await StepAfterAsync(TimeSpan.FromSeconds(CatalogTokens.LifetimeSeconds));
        Assert.Equal(("bob", "b"), await OpenOldAsync());

        await StepAfterAsync(TokenUpgrade.KeysKeptFor - TimeSpan.FromSeconds(CatalogTokens.LifetimeSeconds));
        await Assert.ThrowsAsync<CatalogRefusal>(OpenOldAsync);
        Assert.Single(await _lake.Own!.ReadTokenKeysAsync(TokenKeyUse.Signing, Wait.Timeout()));

        // The broker restarts.
        upgrade = new TokenUpgrade(_ledger, () => null, _clock, NullLogger.Instance);
        await StepAfterAsync(TokenUpgrade.KeysKeptFor);
        await using var admin = new AdminClient(Client);
        await Wait.UntilAsync(async () =>
            (await admin.DescribeConfigsAsync(ConfigResourceType.Topic, TableLedger.Topic))
                .Any(config => config is { Name: "max.compaction.lag.ms", Value: "3600000" }));

        Task StepAfterAsync(TimeSpan pause)
        {
            _clock.Advance(pause);
            return upgrade.StepAsync(Wait.Timeout());
        }

        // By this clock the token has not expired.
        Task<(string, string)> OpenOldAsync() =>
            new EncryptedTokens(FindCatalogAsync, new ManualClock()).OpenAsync(OldToken, Wait.Timeout());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_encrypted_token_is_renewed_as_such_until_the_signing_key_is_in_the_ledger(bool canRead)
    {
        var (isFailing, callsCount) = (true, 0);
        var logins = new CatalogLogins(null, FindOrFailAsync, () => null, _clock, NullLogger.Instance);
        var elsewhere = new EncryptedTokens(FindCatalogAsync, _clock);
        var http = new DefaultHttpContext();
        http.Request.Headers.Authorization = $"Bearer {await elsewhere.IssueAsync("bob", "b", Wait.Timeout())}";

        var again = await logins.GrantAsync(null, "", http);

        Assert.Equal(("bob", "b"), await elsewhere.OpenAsync(again, Wait.Timeout()));
        isFailing = false;
        var signed = await logins.GrantAsync(null, "", http);
        Assert.Equal("bob", (await new CatalogTokens(FindCatalogAsync, _clock).OpenAsync(signed, Wait.Timeout())).Name);

        // The first call opens the token, the second reads the signing keys, and the third stores one.
        Task<OwnCatalog?> FindOrFailAsync() => isFailing && ++callsCount > (canRead ? 2 : 1)
            ? throw CatalogRefusal.Unavailable("The catalog is not open.")
            : FindCatalogAsync();
    }

    private Task<OwnCatalog?> FindCatalogAsync() => Task.FromResult(_lake.Own);
}
