using System.Collections.Concurrent;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Security.Authentication;
using Microsoft.Extensions.Logging;

namespace FastLog.Client;

/// <summary>
/// The way to the brokers of one cluster: finds them through the bootstrap servers, keeps what it learnt of topics, and
/// holds one connection a broker and use.
/// </summary>
/// <remarks>Thread-safe. Nothing is connected before it is needed.</remarks>
internal sealed partial class ClusterClient : IAsyncDisposable
{
    /// <summary>How much longer than the rebalance timeout a join may take.</summary>
    public const int JoinSlackMs = 5_000;

    private readonly ClientOptions _options;
    private readonly IReadOnlyList<BrokerEndpoint> _bootstrap;
    private readonly BlockPool _pool = new();
    private readonly ConcurrentDictionary<(BrokerEndpoint Endpoint, ConnectionUse Use), BrokerSlot> _slots = new();
    private readonly BrokerPresence _presence;
    private volatile ClusterMetadata _metadata = ClusterMetadata.Empty;

    // None or one. An array, so that all threads see a whole endpoint.
    private volatile BrokerEndpoint[] _preferred = [];

    /// <param name="options">Where the cluster is, and how to get in.</param>
    /// <param name="leavesSilentBrokers">False for those who must not make a request twice, and so wait for its answer.</param>
    public ClusterClient(ClientOptions options, bool leavesSilentBrokers = true)
    {
        _leavesSilentBrokers = leavesSilentBrokers;
        _options = options;
        _presence = new BrokerPresence(options.Logger);
        _bootstrap = BrokerEndpoint.ParseList(options.BootstrapControllers ?? options.BootstrapServers);
        Retries = new RetryLog(options);
        if (options.Security.Sasl?.Mechanism == SaslMechanism.OAuthBearer)
        {
            // Properties may leave the tokens to a callback. If none was added, that is told before any connection.
            _ = options.Security.Login;
        }
    }

    /// <summary>Where the client's loops tell of failures that they retry.</summary>
    public RetryLog Retries { get; }

    /// <summary>What is known so far.</summary>
    public ClusterMetadata Metadata => _metadata;

    /// <summary>Where to ask first.</summary>
    public IReadOnlyList<BrokerEndpoint> Bootstrap => _bootstrap;

    /// <summary>Whether controllers are asked, and the brokers in <see cref="Metadata"/> are those.</summary>
    private bool AsksControllers => _options.BootstrapControllers is not null;

    private ILogger Logger => _options.Logger;

    /// <summary>Has one broker get all requests that any broker could answer, for as long as it can be reached.
    /// </summary>
    public void Prefer(BrokerEndpoint endpoint) => _preferred = [endpoint];

    /// <summary>Ends the connection to a broker, so that no request waits for the answer to an earlier one.</summary>
    public ValueTask AbandonAsync(BrokerEndpoint endpoint) => SlotOf(endpoint, ConnectionUse.Requests).AbandonAsync();

    /// <summary>A connection to a broker that metadata names.</summary>
    /// <exception cref="KafkaException">It is not known or cannot be reached.</exception>
    public ValueTask<BrokerConnection> BrokerAsync(int nodeId, ConnectionUse use, CancellationToken cancellationToken)
    {
        BrokerMetadata broker = _metadata.Broker(nodeId)
            ?? throw new KafkaException(ErrorCode.BrokerNotAvailable, $"broker {nodeId} is not in the metadata");
        return OpenAsync(broker.Endpoint, use, cancellationToken);
    }

    /// <summary>A connection to a broker whose place is known from elsewhere than metadata.</summary>
    /// <exception cref="KafkaException">It cannot be reached.</exception>
    public ValueTask<BrokerConnection> EndpointAsync(
        BrokerEndpoint endpoint, ConnectionUse use, CancellationToken cancellationToken) =>
        OpenAsync(endpoint, use, cancellationToken);

    /// <summary>A connection to the broker that changes are sent to, or any other.</summary>
    public async ValueTask<BrokerConnection> ControllerAsync(CancellationToken cancellationToken)
    {
        if (_metadata.Brokers.Count == 0)
        {
            await RefreshAsync([], false, cancellationToken).ConfigureAwait(false);
        }

        int controllerId = _metadata.ControllerId;
        if (_preferred is [] && _metadata.Broker(controllerId) is not null)
        {
            try
            {
                return await BrokerAsync(controllerId, ConnectionUse.Requests, cancellationToken).ConfigureAwait(false);
            }
            catch (KafkaException e) when (e.ErrorCode == ErrorCode.NetworkException)
            {
                // It has died perhaps, and metadata does not say so yet. Any broker hands changes on to the next one.
                Logger.LogDebug("{Reason}", e.Message);
            }
        }

        return await AnyBrokerAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A connection to whoever can tell of the whole cluster: any broker, or the active controller.</summary>
    public ValueTask<BrokerConnection> InformedAsync(CancellationToken cancellationToken) =>
        AsksControllers ? ControllerAsync(cancellationToken) : AnyBrokerAsync(cancellationToken);

    /// <summary>A connection to any broker: one that is open, else the first that can be reached.</summary>
    /// <exception cref="KafkaException">None can be reached; says why the first could not.</exception>
    public async ValueTask<BrokerConnection> AnyBrokerAsync(CancellationToken cancellationToken)
    {
        KafkaException? first = null;
        foreach (BrokerEndpoint endpoint in Candidates())
        {
            try
            {
                return await OpenAsync(endpoint, ConnectionUse.Requests, cancellationToken).ConfigureAwait(false);
            }
            catch (KafkaException e)
            {
                Logger.LogDebug("{Reason}", e.Message);
                first ??= e;
            }
        }

        first!.ReachedNoBroker = true;
        throw first;
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync().ConfigureAwait(false);
        foreach (var (_, slot) in SlotsInOrder())
        {
            await slot.DisposeAsync().ConfigureAwait(false);
        }

        _pool.Dispose();
    }

    private ValueTask<BrokerConnection> OpenAsync(
        BrokerEndpoint endpoint, ConnectionUse use, CancellationToken cancellationToken)
    {
        BrokerSlot slot = SlotOf(endpoint, use);
        return slot.Open is { } open
            ? new ValueTask<BrokerConnection>(open)
            : new ValueTask<BrokerConnection>(OpenAnewAsync(slot, endpoint, cancellationToken));
    }

    private async Task<BrokerConnection> OpenAnewAsync(
        BrokerSlot slot, BrokerEndpoint endpoint, CancellationToken cancellationToken)
    {
        try
        {
            BrokerConnection connection = await slot.OpenAsync(endpoint, cancellationToken).ConfigureAwait(false);
            _presence.OnReached(endpoint);
            return connection;
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.NetworkException && IsNamed(endpoint))
        {
            _presence.OnMissed(endpoint, e.Message);
            throw;
        }
    }

    /// <summary>Whether the cluster itself says that a broker is there; a bootstrap server is only where to ask first.</summary>
    private bool IsNamed(BrokerEndpoint endpoint) => _metadata.Brokers.Any(broker => broker.Endpoint == endpoint);

    private BrokerSlot SlotOf(BrokerEndpoint endpoint, ConnectionUse use) =>
        _slots.GetOrAdd(
            (endpoint, use), static (key, self) => new BrokerSlot(key.Use, self.OptionsOf(key.Use), self._pool), this);

    /// <summary>A join is answered when the slowest member of the group has joined.</summary>
    private ClientOptions OptionsOf(ConnectionUse use) =>
        use == ConnectionUse.Membership && _options is ConsumerOptions consumer
            ? consumer with
            {
                RequestTimeoutMs = (int)Math.Min(int.MaxValue, Math.Max(
                    consumer.RequestTimeoutMs, (long)consumer.MaxPollIntervalMs + JoinSlackMs)),
            }
            : _options;

    // The order of hashed names differs between processes, so a simulation could not repeat its seed.
    private IEnumerable<KeyValuePair<(BrokerEndpoint Endpoint, ConnectionUse Use), BrokerSlot>> SlotsInOrder() =>
        _slots.ToArray()
            .OrderBy(slot => slot.Key.Endpoint.Host, StringComparer.Ordinal)
            .ThenBy(slot => (slot.Key.Endpoint.Port, slot.Key.Use));
}
