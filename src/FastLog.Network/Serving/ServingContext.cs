using FastLog.Network.Transport;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.ObjectPool;

namespace FastLog.Network;

/// <summary>What all connections of a listener share.</summary>
internal sealed class ServingContext
{
    private readonly ObjectPool<PendingResponse> _freeResponses;
    private NetworkMetrics? _metrics;
    private long _warnedMinute = -1;

    public ServingContext(
        NetworkOptions options, IRequestProcessor processor, BlockPool pool, TimeProvider time, ILogger logger)
    {
        (Options, Processor, Pool, Time, Logger) = (options, processor, pool, time, logger);
        _freeResponses = ObjectPools.Of(() => new PendingResponse(pool), keptMax: 8192);
        Plaintext = new(options.FileRegionSending);

        var shares = new TrafficShares(options.QueuedBytesMax);
        var isBounded = options.QueuedBytesMax >= 0;
        Total = new(options.TotalBytesMax, CountBorrowed, pool);
        Budget = BudgetOf(options.QueuedBytesMax - options.WriteBytesMax);
        Writes = options.WriteBytesMax > 0 ? BudgetOf(options.WriteBytesMax) : null;
        LoginBudget = new(options.LoginBytesMax, BlockPool.SmallBytes + options.RequestOverheadBytes);
        Arrivals = new(isBounded ? shares.ArrivingBytes : -1, options.SocketRequestBytesMax);
        OtherArrivals = new(isBounded ? shares.OtherArrivingBytes : -1, shares.OtherRequestBytesMax);
        ReceiveBuffers = new(options.BufferBytesMax / 2, Total);
        SendBuffers = new(options.BufferBytesMax / 2, Total);
    }

    public NetworkOptions Options { get; }

    public IRequestProcessor Processor { get; }

    public BlockPool Pool { get; }

    public TimeProvider Time { get; }

    public ILogger Logger { get; }

    public NetworkCounters Counters { get; } = new();

    public ConnectionCounts Connections { get; } = new();

    /// <summary>What all the shares below borrow from.</summary>
    public TrafficTotal Total { get; }

    /// <summary>The one of all requests that <see cref="Writes"/> does not count, and of their answers.</summary>
    public RequestBytesBudget Budget { get; }

    /// <summary>The one of writes, and of the requests of nodes, which writes wait for; null for none.</summary>
    public RequestBytesBudget? Writes { get; }

    /// <summary>The one of arriving writes, and of whatever is too long for <see cref="OtherArrivals"/>.</summary>
    public ArrivalBudget Arrivals { get; }

    /// <summary>The one of fetches, commits, joins and the like. Blocked writes may be waiting for those.</summary>
    public ArrivalBudget OtherArrivals { get; }

    public BufferShare ReceiveBuffers { get; }

    public BufferShare SendBuffers { get; }

    public ConnectionReserve Reserve { get; } = new();

    /// <summary>The one of clients that have not logged in yet: they take nothing from those that have. Small requests,
    /// which most logins are, never wait for those who want much.</summary>
    public RequestBytesBudget LoginBudget { get; }

    /// <summary>For listeners that name no other.</summary>
    public PlaintextChannelBuilder Plaintext { get; }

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
        var minute = Time.GetTimestamp() / Time.TimestampFrequency / 60;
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
    private RequestBytesBudget BudgetOf(long bytesMax) =>
        new(bytesMax, headroomBytes: Options.SocketRequestBytesMax + (bytesMax / 4));

    private long CountBorrowed() =>
        Math.Min((long)Connections.Open * TrafficShares.ConnectionBytes, Options.ConnectionsBytesMax)
        + LoginBudget.Bytes + Budget.Bytes + (Writes?.Bytes ?? 0) + Arrivals.HeldBytes + OtherArrivals.HeldBytes
        + ReceiveBuffers.Bytes + SendBuffers.Bytes;
}
