using System.Security.Cryptography;
using FastLog.Client;
using FastLog.Operations.Groups;
using FastLog.Operations.Mirrors;
using FastLog.Operations.Moves;
using FastLog.Operations.Presence;
using FastLog.Schemas.Rest;
using FastLog.Security.Properties;
using FastLog.WebConsole.Api;
using FastLog.WebConsole.SignOn;
using FastLog.WebConsole.Views;
using Microsoft.AspNetCore.Http;

namespace FastLog.WebConsole.Sessions;

/// <summary>
/// One login. Users share nothing, so nobody sees what another user's ACLs allow. Where nobody logs in, all browsers
/// have the same session. A suspended session keeps only its login, and connects again when it is used.
/// </summary>
internal sealed class Session(string? user, ConsumerOptions options, LastMoves? lastMoves = null)
    : IAsyncDisposable, IBindableFromHttpContext<Session>
{
    private const int LoggedNameLengthMax = 1_000;

    /// <summary>What brokers take in one request by default. Below that, only a topic's own limit counts.</summary>
    private const int RecordBytesMax = 100 << 20;

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _ended = new();
    private volatile SessionReads? _reads;
    private int _usesCount;

    public string? User => user;

    public string LoggedName => Quoted.Plain(user ?? "ANONYMOUS", LoggedNameLengthMax);

    /// <summary>Null unless the user came by single sign-on.</summary>
    public UserTokens? Tokens { get; init; }

    public ConsumerOptions Options => options;

    public string Token { get; } = NewSecret();

    public AdminClient Admin => Resume().Admin;

    public Func<SchemaRegistryClient?>? OpenRegistry { get; init; }

    /// <summary>The schema registry, asked as the same user; null when the node has none.</summary>
    public SchemaRegistryClient? Registry => Resume().Registry;

    public LagHistory Lags => Resume().Lags;

    public MirrorHistory MirrorLags => Resume().MirrorLags;

    public BackgroundMove Move { get; } = new(options, user ?? "", lastMoves ?? new());

    public Cached<(IReadOnlyList<HealthRow> Checks, int PartitionsCount)> Health => Resume().Health;

    public Cached<List<ShownTable>> Tables => Resume().Tables;

    public CopyRate CopyRate { get; } = new();

    public CancellationToken Ended => _ended.Token;

    public long UsedAt { get; set; }

    /// <summary>At a limit, the lowest goes first. A move needs the login of the session that began it.</summary>
    public (bool IsMoving, long UsedAt) Rank => (Move.IsRunning, UsedAt);

    public bool IsSuspended => _reads is null;

    public static string NewSecret() => RandomNumberGenerator.GetHexString(48, lowercase: true);

    public static ValueTask<Session?> BindAsync(HttpContext context, System.Reflection.ParameterInfo parameter) =>
        new(context.Features.Get<Session>() ?? throw ApiException.NoLogin());

    public Task<ClusterView> ClusterAsync() => Resume().ClusterAsync();

    public Task<Attendance> AttendanceAsync() => Resume().AttendanceAsync();

    public Task<IReadOnlyList<GroupListing>> GroupsAsync() => Resume().GroupsAsync();

    public Task<IReadOnlyList<SurveyedGroup>> LagsAsync() => Resume().LagsAsync();

    public Task<Dictionary<string, MirrorStatus>> CopiesAsync() => Resume().CopiesAsync();

    public Task<TopicActivity> ActivityAsync() => Resume().ActivityAsync();

    /// <summary>A producer that answers within the time of a request.</summary>
    public Producer NewProducer() => new(new ProducerOptions
    {
        BootstrapServers = options.BootstrapServers,
        ClientId = options.ClientId,
        Security = options.Security,
        LingerMs = 0,
        MaxRequestSizeBytes = RecordBytesMax,
        BufferMemoryBytes = RecordBytesMax,
        RequestTimeoutMs = options.RequestTimeoutMs,
        DeliveryTimeoutMs = options.RequestTimeoutMs,
        MaxBlockMs = options.RequestTimeoutMs,
    });

    /// <summary>Has the lists read again, since the user has changed something.</summary>
    public void Expire() => _reads?.Expire();

    /// <exception cref="ApiException">The session has ended.</exception>
    public SessionReads Resume()
    {
        lock (_gate)
        {
            return _ended.IsCancellationRequested
                ? throw ApiException.NoLogin()
                : _reads ??= new(options, OpenRegistry?.Invoke());
        }
    }

    /// <summary>Does work during which the session is not suspended.</summary>
    public async Task UseAsync(Func<Task> work)
    {
        Interlocked.Increment(ref _usesCount);
        try
        {
            await work();
        }
        finally
        {
            Interlocked.Decrement(ref _usesCount);
        }
    }

    /// <summary>Closes the connections and drops what was read, unless the session is in use and goes on.</summary>
    public ValueTask SuspendAsync()
    {
        SessionReads? reads = null;
        lock (_gate)
        {
            if (Volatile.Read(ref _usesCount) == 0 || _ended.IsCancellationRequested)
            {
                (reads, _reads) = (_reads, null);
            }
        }

        return reads?.DisposeAsync() ?? default;
    }

    public async ValueTask DisposeAsync()
    {
        await _ended.CancelAsync();
        await SuspendAsync();
    }
}
