using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using FastLog.Broker.Authorization;
using FastLog.Broker.Proxying;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security;
using FastLog.Security.Connecting;
using Microsoft.Extensions.Logging;

namespace FastLog.Proxy.Brokers;

/// <summary>
/// Asks brokers in the name of callers. All callers share a few connections to each broker, so a new caller costs no
/// login. A connection carries one request at a time, and ActFor tells the broker whose it is.
/// </summary>
internal sealed class BrokerCalls(ProxyAccess broker, int connectionsMax, ILogger logger, TimeProvider time)
    : IAsyncDisposable
{
    /// <summary>What <c>top</c> shows, and what quotas for a client id go by.</summary>
    public const string ClientId = "rest-proxy";

    /// <summary>How long the proxy tries to do what a caller asks.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>The pause before a request is sent again.</summary>
    public static readonly TimeSpan Backoff = TimeSpan.FromMilliseconds(100);

    // Records go to the topic of an id, and never to a new one of its name. A reader means the topic of that name.
    private const short ProduceVersion = 13;
    private const short FetchVersion = 12;

    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(250);

    private readonly BlockPool _blocks = new(connectionsMax * BlockPool.MediumBytes * 2);
    private readonly ConcurrentDictionary<int, Pool> _pools = new();
    private volatile bool _isDisposed;

    /// <summary>Whether most connections to a broker are free, so that a request may keep one while it waits.</summary>
    public bool HasSpare(int brokerId) => PoolOf(brokerId).Free.CurrentCount > connectionsMax / 2;

    /// <summary>Asks once. A caller that is over its quota first waits for as long as the broker has said.</summary>
    /// <param name="who">In whose name.</param>
    /// <param name="brokerId">Whom.</param>
    /// <param name="request">What.</param>
    /// <param name="read">Reads the answer while its bytes are there.</param>
    /// <param name="isWanted">Asked a few times a second, because a broker that hangs does not say so.</param>
    public async Task<Answer<TResult>> AskAsync<TResponse, TResult>(
        Requester who, int brokerId, IRequest<TResponse> request, Func<TResponse, TResult> read, Func<bool> isWanted)
        where TResponse : class, IResponse, new()
    {
        var pool = PoolOf(brokerId);
        using var end = new CancellationTokenSource();
        await using var watch = time.CreateTimer(_ => GiveUpUnlessWanted(), null, LookPeriod, LookPeriod);
        var (error, isSent, hasTurn) = (ErrorCode.ThrottlingQuotaExceeded, false, false);
        Line? line = null;
        try
        {
            while (pool.Throttles.TryGetValue(who.Principal, out var throttle) && !throttle.IsCompleted)
            {
                await throttle.WaitAsync(end.Token);
            }

            error = ErrorCode.RequestTimedOut;
            await pool.Free.WaitAsync(end.Token);
            hasTurn = true;
            line = await pool.TakeIdleAsync(who) ?? await OpenAsync(brokerId, end.Token);
            await line.ActForAsync(who, brokerId, end.Token);
            isSent = true;
            var version = request.ApiKey switch
            {
                ApiKey.Produce => ProduceVersion,
                ApiKey.Fetch => FetchVersion,
                var api => line.Connection.VersionOf(api),
            };
            var result = await line.Connection.RequestInAsync(version, request, Read, end.Token);
            line = pool.TryKeep(line) ? null : line;
            return new(result, ErrorCode.None, null, isSent);
        }
        catch (Exception e) when (e is OperationCanceledException or RequestFailedException)
        {
            return e is RequestFailedException failed
                ? new(default, failed.ErrorCode, failed.Message, isSent)
                : new(default, error, null, isSent);
        }
        finally
        {
            await (line?.Connection.DisposeAsync() ?? default);
            if (hasTurn)
            {
                pool.Free.Release();
            }
        }

        void GiveUpUnlessWanted()
        {
            if (_isDisposed || !isWanted())
            {
                _ = end.CancelAsync();
            }
        }

        TResult Read(TResponse response)
        {
            if (response.ThrottleTimeMs > 0)
            {
                var pause = Task.Delay(TimeSpan.FromMilliseconds(response.ThrottleTimeMs), time);
                _ = pool.ThrottleAsync(who.Principal, pause);
            }

            return read(response);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        foreach (var line in _pools.Values.SelectMany(pool => pool.Close()))
        {
            await line.Connection.DisposeAsync();
        }

        _blocks.Dispose();
    }

    private Pool PoolOf(int brokerId) => _pools.GetOrAdd(brokerId, static (_, count) => new(count), connectionsMax);

    private async Task<Line> OpenAsync(int brokerId, CancellationToken cancellation)
    {
        var (address, security) = (_isDisposed ? null : broker.FindWayTo(brokerId))
            ?? throw new RequestFailedException(ErrorCode.LeaderNotAvailable, "The partition has no leader now.");
        var options = new NodeConnectionOptions
        {
            ClientId = ClientId,
            Security = security,
            RequestTimeoutMs = 2 * (int)Patience.TotalMilliseconds,
            Logger = logger,
            TimeProvider = time,
        };
        return new(await NodeConnection.OpenAsync(address, options, _blocks, cancellation));
    }

    /// <summary>What a broker has said, or why it has not.</summary>
    /// <param name="Result">What was read of the answer; the default if none came.</param>
    /// <param name="Error">Why none came.</param>
    /// <param name="Reason">The same in words, if there are any.</param>
    /// <param name="IsSent">Whether the broker may have got the request.</param>
    public readonly record struct Answer<T>(T? Result, ErrorCode Error, string? Reason, bool IsSent);

    /// <summary>A connection, and whom it acts for.</summary>
    private sealed class Line(NodeConnection connection)
    {
        public NodeConnection Connection => connection;

        public Requester Who { get; private set; }

        public async ValueTask ActForAsync(Requester who, int brokerId, CancellationToken cancellation)
        {
            if (Who == who)
            {
                return;
            }

            // Without ActFor the caller would have the rights of this node.
            if (!connection.Supports(ApiKey.ActFor, version: 0))
            {
                throw new RequestFailedException(
                    ErrorCode.UnsupportedVersion,
                    $"The leader, broker {brokerId}, runs Kafka or an earlier FastLog. Upgrade it for the REST proxy.");
            }

            var (type, name) = who.Principal;
            var request = new ActForRequest { PrincipalType = type, PrincipalName = name, Host = who.Host };
            var error = (await connection.RequestAsync(request, cancellation)).ErrorCode;
            Who = error == ErrorCode.None ? who : throw new RequestFailedException(
                error, $"Broker {brokerId} does not let this node act for its callers, which needs ClusterAction.");
        }
    }

    /// <summary>The connections to one broker, and the users that it throttles.</summary>
    [SuppressMessage("Design", "CA1001", Justification = "A semaphore holds nothing without its wait handle.")]
    private sealed class Pool(int connectionsMax)
    {
        private readonly Lock _gate = new();
        private List<Line>? _idle = [];

        public SemaphoreSlim Free { get; } = new(connectionsMax);

        public ConcurrentDictionary<KafkaPrincipal, Task> Throttles { get; } = new();

        public async Task ThrottleAsync(KafkaPrincipal user, Task pause)
        {
            Throttles[user] = pause;
            await pause;
            Throttles.TryRemove(new(user, pause));
        }

        /// <summary>A connection that is still open, and if possible acts for that caller already.</summary>
        public async ValueTask<Line?> TakeIdleAsync(Requester who)
        {
            Line? line;
            while ((line = Take(who)) is { Connection.IsOpen: false })
            {
                await line.Connection.DisposeAsync();
            }

            return line;
        }

        public bool TryKeep(Line line)
        {
            lock (_gate)
            {
                _idle?.Add(line);
                return _idle is not null;
            }
        }

        public List<Line> Close()
        {
            lock (_gate)
            {
                (var idle, _idle) = (_idle, null);
                return idle ?? [];
            }
        }

        private Line? Take(Requester who)
        {
            lock (_gate)
            {
                if (_idle is not [.., var last])
                {
                    return null;
                }

                var line = _idle.FindLast(one => one.Who == who) ?? last;
                _idle.Remove(line);
                return line;
            }
        }
    }
}
