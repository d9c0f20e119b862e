using System.Net;
using System.Net.Sockets;
using FastLog.WebConsole.Sessions;
using FastLog.WebConsole.SignOn;
using FastLog.WebConsole.Tests.SignOn;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.WebConsole.Tests.Sessions;

[Trait("Speed", "Slow")]
public sealed class SessionLimitsTests : IClassFixture<MockProvider>, IAsyncDisposable
{
    private readonly ManualClock _clock = new();
    private readonly MockProvider _provider;
    private readonly SessionTable _sessions;
    private int _renewalsCount;

    public SessionLimitsTests(MockProvider provider)
    {
        _provider = provider;
        _sessions = new(new BrokerAccess(provider.Console.Node), _clock, NullLogger.Instance)
        {
            Limits = new(SessionsMax: 4, OfUserMax: 2, ConnectedMax: 2, IdleConnectedMax: 0),
        };
    }

    public async ValueTask DisposeAsync()
    {
        await _sessions.StopAsync(default);
        _sessions.Dispose();
    }

    [Fact]
    public async Task A_session_that_moves_partitions_outranks_a_newer_one()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        using var stop = new CancellationTokenSource();
        await using var old = new Session("a", new() { BootstrapServers = $"{silent.LocalEndpoint}" });
        await using var newer = new Session("b", old.Options) { UsedAt = 1 };

        var moving = old.Move.BeginAsync(
            new([new("t", 0, [1], [2], null)]), new Dictionary<string, Guid>(), stop.Token);

        Assert.Same(old, new[] { newer, old }.MaxBy(session => session.Rank));
        await stop.CancelAsync();
        await moving.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [Fact]
    public async Task The_last_reassignment_outlasts_its_login_and_only_its_user_sees_it()
    {
        var first = (await LogInAsync("mover"))[0];
        var move = _sessions.Find(first)!.Move;
        await move.BeginAsync(new([new("t", 0, [1], [2], "it cannot move")]), new Dictionary<string, Guid>(), default);
        await Wait.UntilAsync(() => move.Last is { Running: false });
        await _sessions.EndAsync(first, "the user has logged out");

        var ids = await LogInAsync("mover", "other");

        Assert.Equal(["t", null], ids.Select(id => _sessions.Find(id)!.Move.Last?.Moves.Partitions[0].Topic));
    }

    [Fact]
    public async Task A_full_table_ends_the_sessions_that_have_been_idle_longest()
    {
        var ids = await LogInAsync("a", "b", "c", "d");
        _sessions.Find(ids[0]);

        ids.AddRange(await LogInAsync("e", "f"));

        Assert.Equal("a--def", UsersOf(ids));
    }

    [Fact]
    public async Task A_user_who_logs_in_again_and_again_ends_no_session_of_others() =>
        Assert.Equal("ab--cc", UsersOf(await LogInAsync("a", "b", "c", "c", "c", "c")));

    [Fact]
    public async Task Few_sessions_stay_connected_and_the_others_resume()
    {
        var ids = await LogInAsync("a", "b", "c", "d");
        var sessions = ids.ConvertAll(id => _sessions.Find(id)!);
        Assert.Equal([true, true, false, false], sessions.Select(session => session.IsSuspended));

        await _sessions.ResumeAsync(ids[0], default);

        Assert.Single(await sessions[0].Admin.DescribeBrokersAsync());
        Assert.Equal(2, sessions.Count(session => !session.IsSuspended));
    }

    [Fact]
    public async Task A_session_is_not_suspended_during_a_request()
    {
        var session = _sessions.Find((await LogInAsync("a"))[0])!;

        await session.UseAsync(() => LogInAsync("b", "c", "d"));

        Assert.False(session.IsSuspended);
    }

    [Fact]
    public async Task A_suspended_session_is_renewed_only_when_its_user_returns()
    {
        var ids = await LogInAsync("a");
        _clock.Advance(TimeSpan.FromMinutes(20));

        await _sessions.KeepUpAsync(default);
        Assert.Equal(0, _renewalsCount);

        await _sessions.ResumeAsync(ids[0], default);
        Assert.Equal((1, "a"), (_renewalsCount, UsersOf(ids)));
    }

    private string UsersOf(List<string> ids) => string.Concat(ids.Select(id => _sessions.Find(id)?.User ?? "-"));

    private async Task<List<string>> LogInAsync(params string[] users)
    {
        List<string> ids = [];
        foreach (var user in users)
        {
            var tokens = new UserTokens(Issue(user), RenewAsync, long.MaxValue, _clock);
            ids.Add(await _sessions.LogInAsync(tokens, default));
            _clock.Advance(1);
        }

        return ids;
    }

    private Task<IssuedTokens> RenewAsync(string user)
    {
        _renewalsCount++;
        return Task.FromResult(Issue(user));
    }

    private IssuedTokens Issue(string user) => new()
    {
        User = user,
        Access = _provider.Token(user),
        ExpiresAt = _clock.GetUtcNow().AddMinutes(5),
        Refresh = user,
    };
}
