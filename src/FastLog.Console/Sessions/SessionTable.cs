using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.WebConsole.Api;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace FastLog.WebConsole.Sessions;

/// <summary>Who is logged in. A session ends when it is idle, and when its password is no longer good.</summary>
internal sealed class SessionTable(BrokerAccess access, TimeProvider time, ILogger logger) : BackgroundService
{
    public const int SessionsMax = 64;

    private const string AnonymousId = "";

    public static readonly TimeSpan IdleTimeMax = TimeSpan.FromHours(1);
    private static readonly TimeSpan UpkeepPeriod = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, Session> _sessions = new(StringComparer.Ordinal);

    public Session? Find(string? id)
    {
        var session = access.NeedsLogin()
            ? id is null ? null : _sessions.GetValueOrDefault(id)
            : _sessions.GetOrAdd(AnonymousId, _ => Begin(null, null, access.Anonymous()));
        session?.UsedAt = time.GetTimestamp();
        return session;
    }

    /// <summary>Has the broker check the password, and returns the id of the new session.</summary>
    public async Task<string> LogInAsync(string user, string password, CancellationToken cancellationToken)
    {
        List<KafkaException> failures = [];
        foreach (var options in access.Logins(user, password))
        {
            var failure = await TryConnectAsync(options, cancellationToken);
            if (failure is null)
            {
                var id = Session.NewSecret();
                _sessions[id] = Begin(user, password, options);
                await MakeRoomAsync();
                return id;
            }

            failures.Add(failure);
        }

        throw failures.Count > 0 && failures.All(failure => failure.ErrorCode != ErrorCode.SaslAuthenticationFailed)
            ? failures[0]
            : new ApiException(StatusCodes.Status401Unauthorized, "The user name or the password is wrong.");
    }

    public async Task EndAsync(string id)
    {
        if (_sessions.TryRemove(id, out var session))
        {
            await session.DisposeAsync();
        }
    }

    public async Task KeepUpAsync(CancellationToken cancellationToken)
    {
        foreach (var (id, session) in _sessions)
        {
            var isIdle = time.GetElapsedTime(session.UsedAt) > IdleTimeMax
                && session.Move.Last is not { Running: true };
            if (isIdle || (session.User is not null && await TryConnectAsync(session.Options, cancellationToken)
                is { ErrorCode: ErrorCode.SaslAuthenticationFailed }))
            {
                await EndAsync(id);
            }
            else
            {
                await session.Lags.SampleAsync(session.Admin, cancellationToken);
                await session.MirrorLags.SampleAsync(session.Admin, cancellationToken);
            }
        }
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        await Task.WhenAll(_sessions.Keys.Select(EndAsync));
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(UpkeepPeriod, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await KeepUpAsync(stoppingToken);
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                logger.LogWarning(e, "The console could not check its sessions, and will try again");
            }
        }
    }

    private static async Task<KafkaException?> TryConnectAsync(
        ClientOptions options, CancellationToken cancellationToken)
    {
        await using var admin = new AdminClient(options);
        try
        {
            await admin.DescribeClusterAsync(cancellationToken);
            return null;
        }
        catch (KafkaException e)
        {
            return e;
        }
    }

    private Session Begin(string? user, string? password, ConsumerOptions options) =>
        new(user, options) { UsedAt = time.GetTimestamp(), Registry = access.Registry(user, password) };

    // The user with the most sessions loses one, so that a script that logs in again and again ends only its own.
    private async Task MakeRoomAsync()
    {
        while (_sessions.ToArray() is { Length: > SessionsMax } all)
        {
            var ofUser = all.GroupBy(entry => entry.Value.User).MaxBy(group => group.Count())!;
            await EndAsync(ofUser.MinBy(entry => entry.Value.UsedAt).Key);
        }
    }
}
