using FastLog.Protocol;
using FastLog.Security.Authentication;
using FastLog.Security.Authentication.Tokens;

namespace FastLog.Security.Tests.Authentication;

public sealed class KeyRotationTests : IAsyncDisposable
{
    private const long PauseMs = 10_000;

    private readonly ScratchDirectory _scratch = new();
    private readonly ManualClock _clock = new();
    private readonly RecordingLogger _log = new();
    private SaslListener _listener = null!;

    private string KeysPath => Path.Combine(_scratch.Path, "keys.json");

    public async ValueTask DisposeAsync()
    {
        await _listener.Keys!.DisposeAsync();
        _scratch.Dispose();
    }

    [Theory]
    [InlineData("old", "new")]
    [InlineData(null, null)]
    public async Task All_logins_with_a_new_key_succeed_on_one_fetch(string? oldId, string? newId)
    {
        Publish(oldId);
        await StartAsync();
        var key = Publish(newId);

        // The clock stands, so there cannot be a second fetch.
        var outcomes = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => LogInAsync(key)));

        Assert.All(outcomes, outcome => Assert.Equal("ada", outcome));
    }

    [Fact]
    public async Task A_made_up_key_delays_a_new_key_and_no_known_one()
    {
        var known = Publish("known");
        await StartAsync();
        Assert.Contains("not signed by a known key", await LogInAsync(new SigningKey("made-up")));

        var waiting = LogInAsync(Publish("new"));
        _clock.Advance(PauseMs - 1);

        Assert.Equal("ada", await LogInAsync(known));
        Assert.False(waiting.IsCompleted);
        _clock.Advance(1);
        Assert.Equal("ada", await waiting);
    }

    [Fact]
    public async Task A_login_does_not_wait_out_a_long_pause()
    {
        Publish("known");
        await StartAsync(pauseMs: 100 * PauseMs);
        await LogInAsync(new SigningKey("made-up"));

        var waiting = LogInAsync(Publish("new"));
        _clock.Advance(2 * PauseMs);

        Assert.Contains("not signed by a known key", await waiting);
    }

    [Fact]
    public async Task A_failed_refresh_keeps_the_keys()
    {
        var known = Publish("known");
        await StartAsync();
        File.Delete(KeysPath);

        Assert.Contains("not signed by a known key", await WhileTimePassesAsync(LogInAsync(new SigningKey("new"))));
        Assert.Equal("ada", await LogInAsync(known));
        Assert.Null(_listener.Keys!.Problem);
    }

    [Fact]
    public async Task Without_keys_the_reason_does_not_blame_the_token()
    {
        await StartAsync();

        var waiting = LogInAsync(new SigningKey("any"));

        Assert.Contains("could not load the issuer's keys", await WhileTimePassesAsync(waiting));
        Assert.Contains($"file://{KeysPath}", _listener.Keys!.Problem);
    }

    [Fact]
    public async Task A_login_outlasts_one_failed_fetch()
    {
        Publish("old");
        await StartAsync();
        File.Delete(KeysPath);
        var key = new SigningKey("new");
        var waiting = LogInAsync(key);
        await Wait.UntilAsync(() => _log.Lines.Count == 1);

        await File.WriteAllTextAsync(KeysPath, key.KeySet);
        // Small steps reach the retry long before the login's own limit.
        await Wait.UntilAsync(() => _clock.RunNext(_clock.NowMs + 1));

        Assert.Equal("ada", await waiting);
    }

    [Fact]
    public async Task A_token_of_another_issuer_uses_up_no_fetch()
    {
        Publish("old");
        await StartAsync();

        Assert.Contains("from another issuer", await LogInAsync(new SigningKey("theirs"), iss: "other"));
        Assert.Equal("ada", await LogInAsync(Publish("new")));
    }

    private async Task<string?> WhileTimePassesAsync(Task<string?> login)
    {
        await Wait.UntilAsync(() =>
        {
            _clock.Advance(PauseMs);
            return login.IsCompleted;
        });
        return await login;
    }

    private SigningKey Publish(string? id)
    {
        var key = new SigningKey(id);
        File.WriteAllText(KeysPath, key.KeySet);
        return key;
    }

    private Task StartAsync(long pauseMs = PauseMs)
    {
        var keys = new KeySetOptions { Url = new Uri(KeysPath), RetryMs = 1, RetryMsMax = pauseMs };
        var options = new SaslServerOptions
        {
            Mechanisms = [new() { Name = SaslMechanism.OAuthBearer, Keys = keys, Tokens = new() { Issuer = "ours" } }],
        };
        _listener = new SaslListener(options, null!, given => new(given, _log, _clock), _clock);
        return _listener.Keys!.FirstAttempt;
    }

    // The user's name, or why the connection is closed.
    private async Task<string?> LogInAsync(SigningKey key, string iss = "ours")
    {
        var gate = new SaslGate(() => _listener);
        gate.Handshake(SaslMechanism.OAuthBearer, version: 1);
        var message = new OAuthBearerClient(key.Sign(new { iss, sub = "ada", exp = int.MaxValue })).Begin();
        await gate.AuthenticateAsync(message).AsTask().WaitAsync(Wait.Limit);
        return gate.Principal?.Name ?? gate.WhyClosed(ApiKey.Metadata);
    }
}
