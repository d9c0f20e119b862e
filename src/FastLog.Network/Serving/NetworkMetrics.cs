using System.Buffers;
using System.Diagnostics.Metrics;
using FastLog.Protocol;

namespace FastLog.Network;

/// <summary>
/// The instruments of this room: what a listener counts anyway, read when somebody asks, and the latency of requests,
/// for which the clock is read while somebody listens.
/// </summary>
public sealed class NetworkMetrics
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "FastLog.Network";

    private static readonly InstrumentAdvice<long> Responses = new()
    {
        HistogramBucketBoundaries = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512],
    };

    private readonly Lock _gate = new();
    private readonly Meter _meter;
    private readonly TimeProvider _time;
    private readonly RequestLatency?[] _latencies = new RequestLatency?[ApiCatalog.All.Max(api => (int)api.Key) + 1];
    private readonly Histogram<long> _responsesPerSend;
    private RequestLatency? _unknown;

    /// <summary>Makes the instruments; they live as long as the meter. Takes effect by <see cref="SocketListener.Metrics"/>.
    /// </summary>
    /// <param name="meter">The broker's meter of this room.</param>
    /// <param name="listener">What is measured.</param>
    /// <param name="time">The clock.</param>
    public NetworkMetrics(Meter meter, SocketListener listener, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(meter);
        ArgumentNullException.ThrowIfNull(listener);
        ArgumentNullException.ThrowIfNull(time);
        _meter = meter;
        _time = time;
        _responsesPerSend = meter.CreateHistogram(
            "fastlog.network.send.responses", null, "Responses sent together in one write.", advice: Responses);
        NetworkCounters counters = listener.Counters;
        meter.CreateObservableGauge(
            "fastlog.connections.open", () => listener.ConnectionsOpen, null, "Client connections that are open.");
        meter.CreateObservableCounter(
            "fastlog.connections.accepted", () => counters.ConnectionsAccepted, null, "Client connections accepted.");
        meter.CreateObservableCounter(
            "fastlog.connections.closed", () => counters.ConnectionsClosed, null, "Client connections that ended.");
        meter.CreateObservableCounter(
            "fastlog.connections.refused", () => counters.ConnectionsRefused, null,
            "Client connections closed at once since there were too many (max.connections, max.connections.per.ip).");
        meter.CreateObservableCounter(
            "fastlog.connections.handshakes.failed", () => counters.HandshakesFailed, null,
            "Client connections whose TLS handshake failed: the log says why.");
        meter.CreateObservableCounter(
            "fastlog.network.requests", () => counters.Requests, null, "Requests taken.");
        meter.CreateObservableCounter(
            "fastlog.network.received", () => counters.BytesIn, "By", "Bytes received from clients.");
        meter.CreateObservableCounter(
            "fastlog.network.sent", () => counters.BytesOut, "By", "Bytes sent to clients.");
        meter.CreateObservableGauge(
            "fastlog.network.queued",
            () => listener.QueuedBytes,
            "By",
            "Bytes of received requests and unsent responses (bounded by queued.max.request.bytes).");
    }

    /// <summary>Whether the fetches of consumers and of followers are also measured apart, as Kafka does.</summary>
    public bool TellsFetchesApart { get; init; }

    /// <summary>The clock of the latencies.</summary>
    internal TimeProvider Time => _time;

    /// <summary>Whether anybody listens.</summary>
    internal bool IsOn => _responsesPerSend.Enabled;

    /// <summary>The latency of the request's API, whose key a frame begins with.</summary>
    internal RequestLatency Of(in ReadOnlySequence<byte> frame)
    {
        var reader = new SequenceReader<byte>(frame);
        if (!reader.TryReadBigEndian(out short key) || (uint)key >= (uint)_latencies.Length)
        {
            return Volatile.Read(ref _unknown) ?? Create(ref _unknown, "unknown");
        }

        ref RequestLatency? latency = ref _latencies[key];
        return Volatile.Read(ref latency) ?? (ApiCatalog.TryGet(key, out ApiInfo? api)
            ? Create(ref latency, api.Key.ToString())
            : Create(ref _unknown, "unknown"));
    }

    internal void RecordSend(int responsesCount) => _responsesPerSend.Record(responsesCount);

    // An API's instruments come with its first request: most APIs never have one.
    private RequestLatency Create(ref RequestLatency? latency, string api)
    {
        lock (_gate)
        {
            if (latency is null)
            {
                var isSplit = TellsFetchesApart && api == nameof(ApiKey.Fetch);
                Volatile.Write(ref latency, new RequestLatency(_meter, api, _time)
                {
                    OfConsumers = isSplit ? new RequestLatency(_meter, "FetchConsumer", _time, "fastlog.fetch") : null,
                    OfFollowers = isSplit ? new RequestLatency(_meter, "FetchFollower", _time, "fastlog.fetch") : null,
                });
            }

            return latency!;
        }
    }
}
