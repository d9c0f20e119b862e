using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using FastLog.Network.Transport;
using FastLog.Platform;
using FastLog.Records;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Network;

/// <summary>
/// Accepts connections on one or more addresses and serves them with one <see cref="IRequestProcessor"/>.
/// </summary>
/// <remarks>All addresses share the bounds of <see cref="NetworkOptions"/>. A listener is started and stopped once.
/// </remarks>
public sealed class SocketListener : IAsyncDisposable
{
    private static readonly TimeSpan SweepPeriodMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan StallPeriod = TimeSpan.FromSeconds(1);
    private const int RefusedHeldMax = 1000;

    private readonly ServingContext _context;
    private readonly ConcurrentDictionary<long, (Connection Connection, Task Serving)> _connections = new();
    private readonly List<(string Name, IAcceptor Acceptor, Task Accepting)> _listening = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly ITimer _sweeper;
    private readonly ITimer _stallTimer;
    private long _lastId;
    private int _refusedHeld;
    private volatile int _kernelBytesOfEach = KernelBuffers.Unlimited;

    /// <summary>Makes a listener; nothing is bound before
    /// <see cref="Start(string, string, int, IChannelBuilder)"/>.</summary>
    /// <param name="options">Bounds and settings.</param>
    /// <param name="processor">Takes the requests of all connections.</param>
    /// <param name="pool">Where received and sent bytes live; stays the caller's.</param>
    /// <param name="time">The clock of timeouts.</param>
    /// <param name="logger">One line per connection that ends for a reason.</param>
    public SocketListener(
        NetworkOptions options,
        IRequestProcessor processor,
        BlockPool pool,
        TimeProvider? time = null,
        ILogger? logger = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(processor);
        ArgumentNullException.ThrowIfNull(pool);
        options.Check();
        _context = new ServingContext(
            options, processor, pool, time ?? NodeEnvironment.Current.Time, logger ?? NullLogger.Instance);
        TimeSpan period = TimeSpan.FromMilliseconds(Math.Max(1, options.ConnectionsIdleMsMax / 4));
        period = period < SweepPeriodMax ? period : SweepPeriodMax;
        _sweeper = _context.Time.CreateTimer(_ => Sweep(), null, period, period);
        _stallTimer = _context.Time.CreateTimer(_ => CloseStalled(), null, StallPeriod, StallPeriod);
    }

    /// <summary>How many connections there may be; asked whenever one comes. Null for the options' limits.</summary>
    public Func<ConnectionLimits>? FindConnectionLimits { get; set; }

    /// <summary>How fast connections may come; null for as fast as they do.</summary>
    public IConnectionRates? Rates { get; set; }

    /// <summary>The address of the first listener, with the port that the system chose for port 0.</summary>
    public IPEndPoint LocalEndPoint => EndPoints[0].EndPoint;

    /// <summary>All addresses that are listened on, with the names they were started with and in that order.</summary>
    public IReadOnlyList<(string Name, IPEndPoint EndPoint)> EndPoints =>
        [.. _listening.Select(entry => (entry.Name, entry.Acceptor.LocalEndPoint))];

    /// <summary>How many connections are open.</summary>
    public int ConnectionsOpen => _context.Connections.Open;

    /// <summary>The connections that are open.</summary>
    public IEnumerable<Connection> Connections => _connections.Values.Select(entry => entry.Connection);

    /// <summary>The bytes of requests in flight over all connections.</summary>
    public long QueuedBytes =>
        _context.Budget.Bytes + (_context.Writes?.Bytes ?? 0) + _context.LoginBudget.Bytes
        + _context.Arrivals.ArrivedBytes + _context.OtherArrivals.ArrivedBytes;

    /// <summary>What the large buffers of all connections count.</summary>
    internal long BufferBytes => _context.ReceiveBuffers.Bytes + _context.SendBuffers.Bytes;

    /// <summary>What was done so far.</summary>
    public NetworkCounters Counters => _context.Counters;

    /// <summary>Where the times of requests and sends are noted. Null while nobody measures.</summary>
    public NetworkMetrics? Metrics
    {
        get => _context.Metrics;
        set => _context.Metrics = value;
    }

    /// <summary>Binds and accepts on every address of a host. May be called several times for several names.</summary>
    /// <param name="listenerName">What <see cref="Connection.ListenerName"/> will say.</param>
    /// <param name="host">An address or a name; empty for all addresses: see <see cref="BoundSockets"/>.</param>
    /// <param name="port">The port; 0 lets the system choose one for all addresses.</param>
    /// <param name="channels">What the bytes of its connections are carried by; null for plaintext.</param>
    /// <returns>The first address that was bound; <see cref="EndPoints"/> has all.</returns>
    public IPEndPoint Start(string listenerName, string host, int port, IChannelBuilder? channels = null) =>
        Accept(listenerName, channels, () => INetwork.Current.Listen(host, port, _context.Options));

    /// <summary>Binds and accepts on one address. May be called several times for several names.</summary>
    public IPEndPoint Start(string listenerName, IPEndPoint endPoint)
    {
        ArgumentNullException.ThrowIfNull(endPoint);
        return Accept(listenerName, channels: null, () => TcpNetwork.Listen(endPoint, _context.Options));
    }

    /// <summary>
    /// Accepts no further connection, takes no further request, answers what was taken, and closes everything.
    /// </summary>
    /// <param name="drainTimeout">How long to wait for pending responses before they are dropped.</param>
    public async Task StopAsync(TimeSpan drainTimeout)
    {
        if (_stop.IsCancellationRequested)
        {
            return;
        }

        await _stop.CancelAsync().ConfigureAwait(false);
        foreach ((_, IAcceptor socket, Task accepting) in _listening)
        {
            socket.Dispose();
            await accepting.ConfigureAwait(false);
        }

        foreach (Connection connection in Connections)
        {
            connection.Drain("the broker stops", LogLevel.Debug, null);
        }

        Task served = Task.WhenAll(_connections.Values.Select(entry => entry.Serving));
        try
        {
            await served.WaitAsync(drainTimeout, _context.Time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            foreach (Connection connection in Connections)
            {
                connection.Close(
                    "the broker is shutting down, and not all responses were sent in time", LogLevel.Warning, null);
            }
        }

        await served.ConfigureAwait(false);
        await _sweeper.DisposeAsync().ConfigureAwait(false);
        await _stallTimer.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Stops without waiting for pending responses.</summary>
    public async ValueTask DisposeAsync()
    {
        await StopAsync(TimeSpan.Zero).ConfigureAwait(false);
        await _sweeper.DisposeAsync().ConfigureAwait(false);
        await _stallTimer.DisposeAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    /// <summary>Serves a client in this process like one of a listener, and returns its end of the connection.
    /// </summary>
    /// <exception cref="SocketException">The listener has stopped.</exception>
    public TransportLayer ConnectInProcess(string listenerName)
    {
        if (_stop.IsCancellationRequested)
        {
            throw new SocketException((int)SocketError.ConnectionRefused);
        }

        var (client, server) = InProcessTransport.Open();
        Admit(listenerName, _context.Plaintext, server);
        return client;
    }

    private int KernelBytesOfEach() => KernelBuffers.BytesOfEach(_context.Options.KernelBytesMax, _connections.Count);

    private IPEndPoint Accept(string listenerName, IChannelBuilder? channels, Func<IReadOnlyList<IAcceptor>> listen)
    {
        ArgumentNullException.ThrowIfNull(listenerName);
        ObjectDisposedException.ThrowIf(_stop.IsCancellationRequested, this);
        var sockets = listen();
        channels ??= _context.Plaintext;
        _listening.AddRange(
            sockets.Select(socket => (listenerName, socket, AcceptAsync(listenerName, channels, socket))));
        return sockets[0].LocalEndPoint;
    }

    private async Task AcceptAsync(string listenerName, IChannelBuilder channels, IAcceptor listening)
    {
        var stop = _stop.Token;
        while (!stop.IsCancellationRequested)
        {
            try
            {
                var socket = await listening.AcceptAsync(stop).ConfigureAwait(false);
                if (Rates is not { } rates
                    || await MayServeAsync(rates, listenerName, socket, stop).ConfigureAwait(false))
                {
                    Admit(listenerName, channels, socket);
                }
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }
            catch (SocketException) when (stop.IsCancellationRequested)
            {
                // The stop closed the socket under an accept that had just begun.
                return;
            }
            catch (SocketException e)
            {
                // The process has no file descriptor left, or the peer left while it waited. The listener goes on.
                _context.Logger.LogWarning(
                    "Accepting a connection on {Listener} failed: {Reason}", listenerName, e.Message);
                await Task.Delay(AcceptPause, _context.Time, stop)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Waits until a connection may be served, or has it closed.</summary>
    private async ValueTask<bool> MayServeAsync(
        IConnectionRates rates, string listenerName, IAcceptedSocket socket, CancellationToken stop)
    {
        var address = ConnectionCounts.Plain(socket.RemoteEndPoint.Address);
        if (rates.RefusalOf(address) is var refusal && refusal > TimeSpan.Zero)
        {
            _context.Counters.CountRefused();
            _context.Logger.LogDebug(
                "Refused {Address} on {Listener}: it connects too often (connection_creation_rate)", address, listenerName);
            _ = CloseLaterAsync(socket, refusal, stop);
            return false;
        }

        if (rates.Delay(listenerName) is var delay && delay > TimeSpan.Zero)
        {
            try
            {
                await Task.Delay(delay, _context.Time, stop).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                socket.Dispose();
                throw;
            }
        }

        return true;
    }

    private async Task CloseLaterAsync(IAcceptedSocket socket, TimeSpan delay, CancellationToken stop)
    {
        // Who is refused by the thousand holds no more than so many sockets.
        if (Interlocked.Increment(ref _refusedHeld) <= RefusedHeldMax)
        {
            await Task.Delay(delay, _context.Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        socket.Dispose();
        Interlocked.Decrement(ref _refusedHeld);
    }

    private void Admit(string listenerName, IChannelBuilder channels, IAcceptedSocket socket)
    {
        var peer = socket.RemoteEndPoint;
        var limits = FindConnectionLimits?.Invoke() ?? _context.Options.ConnectionLimits;
        var reason = _context.Connections.TryAdd(peer.Address, limits, listenerName);
        var isOnTrial = reason is not null && limits.HasReserve && _context.Reserve.MayTry(peer.Address)
            && _context.Connections.TryAdd(peer.Address, limits, listenerName, ConnectionReserve.Count) is null;
        if (reason is not null && !isOnTrial)
        {
            var level = _context.NoteRefused();
            _context.Logger.Log(level, "Refused {Peer} on {Listener}: {Reason}", peer, listenerName, reason);
            socket.Dispose();
            return;
        }

        Connection connection;
        try
        {
            connection = new Connection(
                _context, socket.Open(channels), Interlocked.Increment(ref _lastId), listenerName)
            {
                ExceededLimit = isOnTrial ? limits.Max : null,
            };
        }
        catch (SocketException e)
        {
            _context.Connections.Remove(peer.Address, listenerName);
            _context.Logger.LogDebug(
                "A client disconnected from {Listener} before its connection was set up: {Reason}",
                listenerName,
                e.Message);
            socket.Dispose();
            return;
        }

        _context.Counters.CountAccepted();
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _connections[connection.Id] = (connection, ServeAsync(connection, started.Task));
        var kernelBytes = Math.Min(KernelBytesOfEach(), _kernelBytesOfEach);
        connection.FitKernelBuffers(kernelBytes);
        started.SetResult();

        // Only a sweep lets the buffers grow again, so a count that goes up and down costs nothing.
        if (kernelBytes < _kernelBytesOfEach)
        {
            FitKernelBuffers(kernelBytes);
        }

        if (isOnTrial)
        {
            _context.Reserve.Add(connection);
        }
    }

    private async Task ServeAsync(Connection connection, Task started)
    {
        await started.ConfigureAwait(false);
        try
        {
            await connection.RunAsync().ConfigureAwait(false);
        }
#pragma warning disable CA1031 // A failure in the processor's own ending must not take the listener along.
        catch (Exception e)
#pragma warning restore CA1031
        {
            _context.Logger.LogError(e, "Closing connection {Connection} failed", connection);
        }

        _context.Connections.Remove(connection.RemoteEndPoint.Address, connection.ListenerName);
        _context.Counters.CountClosed();
        // Last: whoever stops the listener waits for the connections that it finds here.
        _connections.TryRemove(connection.Id, out _);
    }

    private void Sweep()
    {
        _context.Pool.DropUnused(_context.Time);
        FitKernelBuffers(KernelBytesOfEach());
        foreach ((_, (Connection connection, _)) in _connections)
        {
            connection.Sweep();
        }
    }

    private void FitKernelBuffers(int bytes)
    {
        _kernelBytesOfEach = bytes;
        foreach (var (_, (connection, _)) in _connections)
        {
            connection.FitKernelBuffers(bytes);
        }
    }

    private void CloseStalled()
    {
        _context.Reserve.Tick();

        // Requests and connections may have grown without a buffer that asked for room.
        _context.Total.DropFreeBlocks();

        // If all that were woken have closed, no release comes that would wake the next.
        _context.Budget.Wake();
        _context.Writes?.Wake();
        _context.LoginBudget.Wake();
        var shortage = new Shortage(
            OfArrivals: _context.Arrivals.HasWaiters,
            OfOtherArrivals: _context.OtherArrivals.HasWaiters,
            OfWrites: _context.Writes is { HasWaiters: true } or { IsHalfFull: true },
            OfBudget: _context.Budget.HasWaiters);
        if (shortage != default)
        {
            foreach ((_, (Connection connection, _)) in _connections)
            {
                connection.StallWatch.Look(shortage);
            }
        }
    }
}
