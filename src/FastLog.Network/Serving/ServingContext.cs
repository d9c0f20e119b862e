using FastLog.Network.Transport;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.ObjectPool;

namespace FastLog.Network;

/// <summary>What all connections of a listener share.</summary>
internal sealed class ServingContext(
    NetworkOptions options, IRequestProcessor processor, BlockPool pool, TimeProvider time, ILogger logger)
{
    private readonly ObjectPool<PendingResponse> _freeResponses =
        ObjectPools.Of(() => new PendingResponse(pool), keptMax: 8192);

    private NetworkMetrics? _metrics;
    private long _warnedMinute = -1;

    public NetworkOptions Options => options;

    public IRequestProcessor Processor => processor;

    public BlockPool Pool => pool;

    public TimeProvider Time => time;

    public ILogger Logger => logger;

    public NetworkCounters Counters { get; } = new();

    /// <summary>The one of all requests that <see cref="Writes"/> does not count, and of their answers.</summary>
    public RequestBytesBudget Budget { get; } = BudgetOf(options.QueuedBytesMax - options.WriteBytesMax, options);

    /// <summary>The one of writes, and of the requests of nodes, which writes wait for; null for none.</summary>
    public RequestBytesBudget? Writes { get; } =
        options.WriteBytesMax > 0 ? BudgetOf(options.WriteBytesMax, options) : null;

    /// <summary>The one of arriving writes, and of whatever is too long for <see cref="OtherArrivals"/>.</summary>
    public ArrivalBudget Arrivals { get; } =
        new(options.QueuedBytesMax < 0 ? -1 : options.QueuedBytesMax / 2, options.SocketRequestBytesMax);

    /// <summary>The one of fetches, commits, joins and the like. Blocked writes may be waiting for those.</summary>
    public ArrivalBudget OtherArrivals { get; } = new(
        options.QueuedBytesMax < 0 ? -1 : options.QueuedBytesMax / 8,
        (int)Math.Clamp(options.QueuedBytesMax / 16, BlockPool.LargestPooledBytes, int.MaxValue));

    public BufferShare ReceiveBuffers { get; } = new(options.BufferBytesMax / 2);

    public BufferShare SendBuffers { get; } = new(options.BufferBytesMax / 2);

    public ConnectionReserve Reserve { get; } = new();

    /// <summary>The one of clients that have not logged in yet: they take nothing from those that have. Small requests,
    /// which most logins are, never wait for those who want much.</summary>
    public RequestBytesBudget LoginBudget { get; } =
        new(options.LoginBytesMax, BlockPool.SmallBytes + options.RequestOverheadBytes);

    /// <summary>For listeners that name no other.</summary>
    public PlaintextChannelBuilder Plaintext { get; } = new PlaintextChannelBuilder(options.FileRegionSending);

    /// <summary>Where the times of requests and sends are noted; null while nobody measures.</summary>
    public NetworkMetrics? Metrics
    {
        get => Volatile.Read(ref _metrics);
        set => Volatile.Write(ref _metrics, value);
    }

    /// <summary>Counts a connection that is one too many. Refused clients come back at once, and would bury all other
    /// warnings, so only the first of each minute is one.</summary>
    /// <returns>The level at which to log it.</returns>
    public LogLevel NoteRefused()
    {
        Counters.CountRefused();
        var minute = time.GetTimestamp() / time.TimestampFrequency / 60;
        return Interlocked.Exchange(ref _warnedMinute, minute) == minute ? LogLevel.Debug : LogLevel.Warning;
    }

    public PendingResponse RentResponse() => _freeResponses.Get();

    /// <summary>Clears a response and keeps it, unless somebody may still hold on to it.</summary>
    public void Recycle(PendingResponse response)
    {
        if (response.State == ResponseState.Abandoned)
        {
            response.Frame.Clear();
            return;
        }

        response.Reset();
        _freeResponses.Return(response);
    }

    // The last request that is taken may exceed the bound by all of its size.
    private static RequestBytesBudget BudgetOf(long bytesMax, NetworkOptions options) =>
        new(bytesMax, headroomBytes: options.SocketRequestBytesMax + (bytesMax / 4));
}
