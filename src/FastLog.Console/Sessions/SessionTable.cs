using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.WebConsole.Api;
using FastLog.WebConsole.SignOn;
using FastLog.WebConsole.Views;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace FastLog.WebConsole.Sessions;

/// <summary>Who is logged in. A session ends when it is idle, or its password or token is no longer good.</summary>
internal sealed class SessionTable(BrokerAccess access, TimeProvider time, ILogger logger) : BackgroundService
{
    private const int ChecksAtOnceMax = 8;
    private const string AnonymousId = "";

    public static readonly TimeSpan IdleTimeMax = TimeSpan.FromHours(1);
    private static readonly TimeSpan UpkeepPeriod = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, Session> _sessions = new(StringComparer.Ordinal);
    private readonly LastMoves _lastMoves = new();

    public SessionLimits Limits { get; init; } = new();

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
        var options = await FindAcceptedAsync(
            access.Logins(user, password), _ => "The user name or the password is wrong.", cancellationToken);
        return await AddAsync(Begin(user, password, options));
    }

    /// <summary>Has the broker check the access token, and returns the id of the new session.</summary>
    public async Task<string> LogInAsync(UserTokens tokens, CancellationToken cancellationToken)
    {
        var options = await FindAcceptedAsync(
            access.Logins(tokens),
            reason => $"the broker refuses the access token of {tokens.User}: {reason}",
            cancellationToken);
        return await AddAsync(Begin(tokens.User, null, options, tokens));
    }

    public async Task EndAsync(string id, string reason)
    {
        if (_sessions.TryRemove(id, out var session))
        {
            if (session.Tokens is not null)
            {
                logger.LogInformation("Console: the session of {User} ends: {Reason}", session.LoggedName, reason);
            }

            await session.DisposeAsync();
        }
    }

    /// <summary>Prepares a session for a request, or ends it. Open connections would outlast an expired token, and
    /// nobody has checked the login of a suspended session.</summary>
    public async Task ResumeAsync(string? id, CancellationToken cancellationToken)
    {
        if (id is null || !_sessions.TryGetValue(id, out var session))
        {
            return;
        }

        if (await FindEndAsync(session, asksBroker: session.IsSuspended, cancellationToken) is { } reason)
        {
            await EndAsync(id, reason);
        }
        else if (session is { IsSuspended: true, Ended.IsCancellationRequested: false })
        {
            await ConnectAsync(session);
        }
    }

    /// <summary>Ends idle sessions and checks the connected ones. A suspended session costs neither the brokers nor
    /// the provider anything.</summary>
    public async Task KeepUpAsync(CancellationToken cancellationToken)
    {
        foreach (var (id, session) in _sessions)
        {
            if (time.GetElapsedTime(session.UsedAt) > IdleTimeMax && !session.Move.IsRunning)
            {
                await EndAsync(id, "it is idle");
            }
        }

        await SuspendBeyondAsync(Limits.IdleConnectedMax, one => time.GetElapsedTime(one.UsedAt) > UpkeepPeriod);
        await Parallel.ForEachAsync(
            _sessions.Where(entry => !entry.Value.IsSuspended),
            new ParallelOptions { MaxDegreeOfParallelism = ChecksAtOnceMax, CancellationToken = cancellationToken },
            async (entry, token) => await entry.Value.UseAsync(() => CheckAsync(entry.Key, entry.Value, token)));
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        await Task.WhenAll(_sessions.Keys.Select(id => EndAsync(id, "the broker stops")));
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(UpkeepPeriod, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            await KeepUpAsync(stoppingToken);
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

    private static async Task<ConsumerOptions> FindAcceptedAsync(
        IEnumerable<ConsumerOptions> logins, Func<string?, string> explainRefusal, CancellationToken cancellationToken)
    {
        List<KafkaException> failures = [];
        foreach (var options in logins)
        {
            if (await TryConnectAsync(options, cancellationToken) is not { } failure)
            {
                return options;
            }

            failures.Add(failure);
        }

        var refusal = failures.Find(failure => failure.ErrorCode == ErrorCode.SaslAuthenticationFailed);
        if (refusal is null && failures.Count > 0)
        {
            throw failures[0];
        }

        throw new ApiException(StatusCodes.Status401Unauthorized, explainRefusal(refusal?.Message));
    }

    private static async Task<string?> FindEndAsync(
        Session session, bool asksBroker, CancellationToken cancellationToken)
    {
        if (session.Tokens is { } tokens && await tokens.FindEndAsync().WaitAsync(cancellationToken) is { } reason)
        {
            return reason;
        }

        return asksBroker && session.User is not null && await TryConnectAsync(session.Options, cancellationToken)
            is { ErrorCode: ErrorCode.SaslAuthenticationFailed }
            ? "the broker no longer accepts its login"
            : null;
    }

    private async Task CheckAsync(string id, Session session, CancellationToken cancellationToken)
    {
        try
        {
            if (await FindEndAsync(session, asksBroker: true, cancellationToken) is { } reason)
            {
                await EndAsync(id, reason);
                return;
            }

            await session.Lags.SampleAsync(session.Admin, cancellationToken);
            await session.MirrorLags.SampleAsync(session.Admin, cancellationToken);
        }
        catch (Exception) when (session.Ended.IsCancellationRequested)
        {
            // The user has logged out meanwhile.
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            logger.LogWarning(e, "The console could not check a session, and will try again");
        }
    }

    private Session Begin(string? user, string? password, ConsumerOptions options, UserTokens? tokens = null) =>
        new(user, options, _lastMoves)
        {
            UsedAt = time.GetTimestamp(),
            OpenRegistry = () => access.Registry(user, password, tokens),
            Tokens = tokens,
        };

    private async Task<string> AddAsync(Session session)
    {
        await EndBeyondAsync(Limits.OfUserMax - 1, one => one.User == session.User, "the user has too many sessions");
        await EndBeyondAsync(Limits.SessionsMax - 1, _ => true, "the broker has too many sessions");
        await ConnectAsync(session);
        var id = Session.NewSecret();
        _sessions[id] = session;
        return id;
    }

    private Task ConnectAsync(Session session)
    {
        session.UsedAt = time.GetTimestamp();
        session.Resume();
        return SuspendBeyondAsync(Limits.ConnectedMax - 1, other => other != session);
    }

    private Task EndBeyondAsync(int countMax, Func<Session, bool> counts, string reason) =>
        Task.WhenAll(Beyond(countMax, counts).Select(entry => EndAsync(entry.Key, reason)));

    private Task SuspendBeyondAsync(int countMax, Func<Session, bool> counts) => Task.WhenAll(
        Beyond(countMax, one => !one.IsSuspended && counts(one)).Select(entry => entry.Value.SuspendAsync().AsTask()));

    // The sessions that exceed a limit: those that have been idle longest, and move no partitions.
    private IEnumerable<KeyValuePair<string, Session>> Beyond(int countMax, Func<Session, bool> counts) =>
        _sessions.Where(entry => counts(entry.Value)).OrderByDescending(entry => entry.Value.Rank).Skip(countMax);
}
