using System.Net;
using System.Net.Sockets;
using FastLog.Broker.Requests;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Network;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Listeners;

/// <summary>The addresses on which one table of handlers is served: those for clients, or those of the
/// controller.</summary>
public sealed class RequestListener : IAsyncDisposable
{
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(10);

    private readonly IReadOnlyList<Listener> _listeners;
    private readonly ListenerChannels _channels;

    /// <summary>Opens nothing yet.</summary>
    /// <param name="listeners">The addresses.</param>
    /// <param name="channels">What carries the bytes of their connections.</param>
    /// <param name="dispatcher">Answers what comes in.</param>
    /// <param name="config">Bounds and settings.</param>
    /// <param name="blocks">Where received and sent bytes live.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">Where connections that end for a reason are told.</param>
    public RequestListener(
        IReadOnlyList<Listener> listeners,
        ListenerChannels channels,
        RequestDispatcher dispatcher,
        BrokerConfig config,
        BlockPool blocks,
        TimeProvider time,
        ILogger<SocketListener> logger)
    {
        _listeners = listeners;
        _channels = channels;
        Sockets = new SocketListener(OptionsFrom(config), dispatcher, blocks, time, logger);
    }

    /// <summary>The sockets and their connections.</summary>
    public SocketListener Sockets { get; }

    /// <summary>The addresses that are open, in the order of <c>listeners</c>; one host may have several.</summary>
    public IReadOnlyList<(string Name, IPEndPoint EndPoint)> EndPoints { get; private set; } = [];

    /// <summary>Opens the addresses.</summary>
    /// <exception cref="IOException">One of them cannot be taken.</exception>
    public void Open()
    {
        foreach (var listener in _listeners)
        {
            try
            {
                Sockets.Start(listener.Name, listener.Host, listener.Port, _channels.Of(listener.Name));
            }
            catch (SocketException e)
            {
                throw new IOException($"cannot listen on {listener}: {e.Message}", e);
            }
        }

        EndPoints = Sockets.EndPoints;
    }

    /// <summary>What others are told: where the system chose a port, they must be told that one.</summary>
    /// <param name="advertised">The addresses as configured.</param>
    public IReadOnlyList<BrokerEndPoint> Advertise(IReadOnlyList<Listener> advertised) =>
    [
        .. advertised.Select(listener => new BrokerEndPoint(
            listener.Name,
            listener.Host,
            listener.Port != 0 ? listener.Port : EndPoints.First(bound => bound.Name == listener.Name).EndPoint.Port,
            (short)listener.SecurityProtocol)),
    ];

    /// <summary>Takes no further request and answers those taken.</summary>
    public async ValueTask DisposeAsync()
    {
        await Sockets.StopAsync(DrainTimeout).ConfigureAwait(false);
        await Sockets.DisposeAsync().ConfigureAwait(false);
    }

    private static NetworkOptions OptionsFrom(BrokerConfig config)
    {
        var (shares, whole) = (new TrafficShares(config.QueuedRequestBytesMax), MemoryDefaults.WholeSharesOf(config));
        return new NetworkOptions
        {
            SocketRequestBytesMax = config.SocketRequestBytesMax,
            TotalBytesMax = whole.TotalBytes,
            ConnectionsBytesMax = whole.ConnectionsBytes,
            QueuedBytesMax = shares.QueuedBytes,
            WriteBytesMax = shares.WriteBytes,
            ConnectionQueuedBytesMax = shares.ConnectionQueuedBytes,
            RequestOverheadBytes = TrafficShares.RequestOverheadBytes,
            DecodedFactor = TrafficShares.DecodedFactor,
            LoginBytesMax = shares.LoginBytes,
            BufferBytesMax = shares.BufferBytes,
            KernelBytesMax = MemoryDefaults.LimitsSockets(config) ? shares.KernelBytes : -1,
            ConnectionsIdleMsMax = config.ConnectionsIdleMsMax,
            SocketSendBufferBytes = config.SocketSendBufferBytes,
            SocketReceiveBufferBytes = config.SocketReceiveBufferBytes,
            SocketListenBacklog = config.SocketListenBacklogSize,
        };
    }
}
