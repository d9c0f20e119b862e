using System.Collections.Immutable;
using System.Net.Sockets;
using System.Security.Authentication;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Network.Transport;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft;
using FastLog.Raft.Quorum;
using FastLog.Security;
using FastLog.Security.Connecting;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster.Node.Network;

/// <summary>Reaches the other nodes over TCP.</summary>
internal sealed class SocketNetwork : INodeNetwork
{
    private readonly BlockPool _pool;
    private readonly PeerConnections _forQuorum;
    private readonly PeerConnections _forController;
    private readonly PeerConnections _forHeartbeats;
    private readonly PeerConnections _forBrokers;
    private readonly PeerConnections _forMarkers;
    private readonly PeerConnections _forShareState;
    private readonly PeerConnections _forDeadLetters;
    private readonly PeerConnections _forSchemas;
    private readonly PeerConnections _forLag;
    private readonly ClientSecurity _toBrokers;
    private readonly int _connectTimeoutMs;

    public SocketNetwork(BrokerConfig config, ILogger logger)
    {
        _pool = new BlockPool(config.PooledBytesMax);
        _connectTimeoutMs = config.Quorum.RequestTimeoutMs;
        var options = new NodeConnectionOptions
        {
            ClientId = $"fastlog-node-{config.NodeId}",
            ConnectTimeoutMs = _connectTimeoutMs,
            RequestTimeoutMs = config.Quorum.RequestTimeoutMs,
            Security = config.Quorum.Security,
            Logger = logger,
            FollowsHost = true,
        };
        _forQuorum = new PeerConnections(
            config.ControllerListenerName, options with { HasSmallRequests = true }, _pool);
        var patient = options with { RequestTimeoutMs = config.ControllerSocketTimeoutMs };
        _forController = new PeerConnections(config.ControllerListenerName, patient, _pool);
        _forHeartbeats = new PeerConnections(
            config.ControllerListenerName, patient with { HasSmallRequests = true }, _pool);
        _toBrokers = config.Replication.Security;
        var toBrokers = options with
        {
            RequestTimeoutMs = config.Replication.SocketTimeoutMs,
            Security = _toBrokers,
        };
        _forBrokers = new PeerConnections(listenerName: null, toBrokers, _pool);
        _forMarkers = new PeerConnections(listenerName: null, toBrokers, _pool);
        _forShareState = new PeerConnections(listenerName: null, toBrokers, _pool);
        _forDeadLetters = new PeerConnections(listenerName: null, toBrokers, _pool);
        _forSchemas = new PeerConnections(listenerName: null, toBrokers, _pool);
        _forLag = new PeerConnections(listenerName: null, toBrokers, _pool);
        Quorum = new RaftTransport(_forQuorum);
    }

    /// <inheritdoc/>
    public IRaftTransport Quorum { get; }

    /// <inheritdoc/>
    public Task<TResponse> AskControllerAsync<TResponse>(
        ImmutableArray<QuorumEndPoint> endPoints, IRequest<TResponse> request, CancellationToken cancellation)
        where TResponse : class, IResponse, new()
    {
        // Answers come in the order of their requests: a client's that takes long must not make a broker look dead.
        var connections = request is BrokerHeartbeatRequest ? _forHeartbeats : _forController;
        return connections
            .To(endPoints)
            .AskAsync<TResponse, TResponse>(request.ApiKey, _ => request, Keep, cancellation);
    }

    /// <inheritdoc/>
    public Task<TResponse> AskBrokerAsync<TResponse>(
        BrokerEndPoint endPoint, IRequest<TResponse> request, CancellationToken cancellation)
        where TResponse : class, IResponse, new()
    {
        ArgumentNullException.ThrowIfNull(endPoint);
        // Each of these waits for all in-sync replicas of a partition, and must not hold up requests of another kind.
        var connections = request.ApiKey switch
        {
            ApiKey.WriteTxnMarkers => _forMarkers,
            >= ApiKey.InitializeShareGroupState and <= ApiKey.ReadShareGroupStateSummary => _forShareState,
            ApiKey.Produce or ApiKey.CreateTopics => _forDeadLetters,
            _ when request is DescribeClusterRequest call && call.SchemaTopicId != Guid.Empty => _forSchemas,
            // These wait for a disk.
            ApiKey.DescribeDeletedTopics => _forLag,
            _ when request is DescribeClusterRequest { UnreadFrom.Count: > 0 } => _forLag,
            _ => _forBrokers,
        };
        return connections
            .To(endPoint.Host, endPoint.Port)
            .AskAsync<TResponse, TResponse>(request.ApiKey, _ => request, Keep, cancellation);
    }

    /// <inheritdoc/>
    public async Task HoldAsync(BrokerEndPoint endPoint, Action onConnected, CancellationToken cancellation)
    {
        TransportLayer transport;
        try
        {
            transport = await ConnectAsync(endPoint, cancellation).ConfigureAwait(false);
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.ConnectionRefused)
        {
            throw new PeerGoneException($"nobody listens on {endPoint.Host}:{endPoint.Port}", exception);
        }
        catch (Exception exception) when (
            exception is SocketException or AuthenticationException or FormatException
            || (exception is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            throw new IOException($"cannot reach {endPoint.Host}:{endPoint.Port}: {exception.Message}", exception);
        }

        onConnected();
        try
        {
            // A broker says nothing unasked: bytes or none, the end of the connection is all that can come.
            while (await transport.ReceiveAsync(new byte[1], cancellation).ConfigureAwait(false) > 0)
            {
            }
        }
        catch (Exception exception) when (exception is SocketException or AuthenticationException)
        {
            // A process that is killed leaves a reset connection where it had not read everything.
        }
        finally
        {
            transport.Close();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _forQuorum.DisposeAsync().ConfigureAwait(false);
        await _forController.DisposeAsync().ConfigureAwait(false);
        await _forHeartbeats.DisposeAsync().ConfigureAwait(false);
        await _forBrokers.DisposeAsync().ConfigureAwait(false);
        await _forMarkers.DisposeAsync().ConfigureAwait(false);
        await _forShareState.DisposeAsync().ConfigureAwait(false);
        await _forDeadLetters.DisposeAsync().ConfigureAwait(false);
        await _forSchemas.DisposeAsync().ConfigureAwait(false);
        await _forLag.DisposeAsync().ConfigureAwait(false);
        _pool.Dispose();
    }

    private async Task<TransportLayer> ConnectAsync(BrokerEndPoint endPoint, CancellationToken cancellation)
    {
        using var late = new CancellationTokenSource(
            TimeSpan.FromMilliseconds(_connectTimeoutMs), NodeEnvironment.Current.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, late.Token);
        var options = new OutgoingConnectionOptions { ChannelBuilder = _toBrokers.ChannelBuilder };
        var transport = await INetwork.Current.ConnectAsync(endPoint.Host, endPoint.Port, options, either.Token)
            .ConfigureAwait(false);
        try
        {
            await transport.HandshakeAsync(either.Token).ConfigureAwait(false);
            return transport;
        }
        catch
        {
            transport.Close();
            throw;
        }
    }

    // Bytes refer to the frame, which goes back to the pool.
    private static TResponse Keep<TResponse>(TResponse response)
    {
        if (response is EnvelopeResponse { ResponseData: { } data } envelope)
        {
            envelope.ResponseData = data.ToArray();
        }
        else if (response is DescribeClusterResponse cluster)
        {
            cluster.SchemaBatches = cluster.SchemaBatches.ToArray();
        }

        return response;
    }
}
