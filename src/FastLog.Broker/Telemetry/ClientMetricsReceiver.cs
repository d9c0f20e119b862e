using System.Diagnostics.Metrics;
using System.Globalization;
using FastLog.Broker.Requests;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Broker.Telemetry;

/// <summary>
/// Where clients' metrics come in, and where those who watch the broker find them.
/// </summary>
public sealed class ClientMetricsReceiver(IBrokerView broker, int bytesMax, TimeProvider time)
{
    /// <summary>A push may unpack to so many times what it may have packed.</summary>
    private const int UnpackedTimesMax = 16;

    private readonly Lock _lock = new();
    private readonly ClientTelemetry _clients = new(bytesMax);
    private long _pushesCount;
    private long _receivedBytes;
    private int _versionShown;

    /// <summary>Called when clients push other metrics than before, or none any more.</summary>
    public Action? MetricsChanged { get; set; }

    /// <summary>telemetry.max.bytes.</summary>
    public int BytesMax => bytesMax;

    /// <summary>Clients remembered.</summary>
    public int ClientsCount
    {
        get
        {
            lock (_lock)
            {
                _clients.Expire(NowMs());
                return _clients.InstancesCount;
            }
        }
    }

    /// <summary>Series that clients pushed and that are not kept since there are too many.</summary>
    public int HiddenSeriesCount
    {
        get
        {
            lock (_lock)
            {
                return _clients.Pushed.HiddenSeriesCount;
            }
        }
    }

    /// <summary>Pushes taken.</summary>
    public long PushesCount => Volatile.Read(ref _pushesCount);

    /// <summary>Bytes of them, as they came.</summary>
    public long ReceivedBytes => Volatile.Read(ref _receivedBytes);

    /// <summary>GetTelemetrySubscriptions: what a client is to push.</summary>
    public (ErrorCode Error, ClientSubscription Subscription) Ask(in RequestContext context, Guid id)
    {
        (ErrorCode, ClientSubscription) answer;
        lock (_lock)
        {
            answer = _clients.Ask(id, TraitsOf(context, id), broker.Image, NowMs());
        }

        TellChanges();
        return answer;
    }

    /// <summary>PushTelemetry: takes a push; INVALID_RECORD when it cannot be read.</summary>
    public ErrorCode Push(in RequestContext context, Guid id, in TelemetryPush push, ReadOnlyMemory<byte> metrics)
    {
        ErrorCode error;
        lock (_lock)
        {
            error = _clients.Push(id, TraitsOf(context, id), broker.Image, push, NowMs());
        }

        if (error == ErrorCode.None && push.SizeBytes > 0)
        {
            Interlocked.Increment(ref _pushesCount);
            Interlocked.Add(ref _receivedBytes, push.SizeBytes);
            error = Keep(id, context.Header.ClientId ?? "", push.CompressionType, metrics);
        }

        TellChanges();
        return error;
    }

    /// <summary>The metrics that clients push, and whether each only grows.</summary>
    public IReadOnlyList<(string Name, bool IsCounter)> PushedMetrics()
    {
        lock (_lock)
        {
            return [.. _clients.Pushed.Metrics];
        }
    }

    /// <summary>What clients that are still there pushed last of a metric.</summary>
    public IReadOnlyList<Measurement<double>> SeriesOf(string metric)
    {
        lock (_lock)
        {
            _clients.Expire(NowMs());
            return _clients.Pushed.SeriesOf(metric);
        }
    }

    private ErrorCode Keep(Guid id, string clientId, sbyte compressionType, ReadOnlyMemory<byte> metrics)
    {
        try
        {
            using var unpacked = new PooledBufferWriter();
            CompressionCodecs.For((CompressionType)compressionType)
                .Decompress(metrics.Span, unpacked, (int)Math.Min((long)bytesMax * UnpackedTimesMax, Array.MaxLength));
            var points = OtlpReader.Read(unpacked.WrittenSpan);
            lock (_lock)
            {
                _clients.Keep(id, clientId, points);
            }

            return ErrorCode.None;
        }
        catch (Exception e) when (e is RecordFormatException or InvalidDataException)
        {
            return ErrorCode.InvalidRecord;
        }
    }

    private void TellChanges()
    {
        int version;
        lock (_lock)
        {
            version = _clients.Pushed.Version;
        }

        if (Interlocked.Exchange(ref _versionShown, version) != version)
        {
            MetricsChanged?.Invoke();
        }
    }

    private long NowMs() => (long)time.GetElapsedTime(0, time.GetTimestamp()).TotalMilliseconds;

    private static ClientTraits TraitsOf(in RequestContext context, Guid id)
    {
        var peer = context.Connection.RemoteEndPoint;
        var address = peer.Address.IsIPv4MappedToIPv6 ? peer.Address.MapToIPv4() : peer.Address;
        return new ClientTraits(
            context.Header.ClientId ?? "",
            UuidText.Format(id),
            context.State.SoftwareName,
            context.State.SoftwareVersion,
            address.ToString(),
            peer.Port.ToString(CultureInfo.InvariantCulture));
    }
}
