using FastLog.Broker.Loggers;
using FastLog.Broker.Usage;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Security.Properties;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Broker.Trouble;

/// <summary>At DEBUG, logs each finished request under the name that Kafka's logger for that has. A line has the
/// request's header, sizes and times, but nothing of its body except one topic's name.</summary>
internal sealed class RequestLog
{
    public const string Category = "kafka.request.logger";

    private const int NameLengthMax = 300;

    private readonly ILogger _log = NullLogger.Instance;
    private readonly double _msPerTick;

    // As in Kafka, it has a level of its own, so that root=DEBUG does not log every request. Loggers whose levels
    // cannot be set, such as those of a user's tests, never get these lines.
    public RequestLog(ILoggerFactory loggers, TimeProvider time)
    {
        _msPerTick = 1000.0 / time.TimestampFrequency;
        if (loggers is ILeveledLoggers leveled)
        {
            _log = loggers.CreateLogger(Category);
            leveled.Levels.Set(Category, LogLevel.Warning);
        }
    }

    public bool IsOn => _log.IsEnabled(LogLevel.Debug);

    public void Write(Connection connection, UsageClient client, PendingResponse response)
    {
        var (header, spent) = (response.Header, response.Spent);
        _log.LogDebug(
            "Completed {Api} v{Version} #{CorrelationId} of {Principal}, client {ClientId} on {Connection}: topic "
            + "{Topic}, {RequestBytes} bytes in, {ResponseBytes} out, {TotalMs} ms (memory {MemoryMs}, quota {QuotaMs}"
            + ", handling {HandlingMs}, disk {DiskMs}, replicas {ReplicasMs}, coordinator {CoordinatorMs}, socket "
            + "{SocketMs})",
            (ApiKey)header.ApiKey,
            header.ApiVersion,
            header.CorrelationId,
            Quoted.Plain(client.User ?? "", NameLengthMax),
            Quoted.Value(client.ClientId ?? "", NameLengthMax),
            connection.ToString(),
            response.Topic is { } topic ? Quoted.Value(topic, NameLengthMax) : "-",
            response.RequestBytes,
            response.ResponseBytes,
            Ms(spent.Total),
            Ms(spent[RequestPhase.Memory]),
            Ms(spent[RequestPhase.Quota]),
            Ms(spent[RequestPhase.Handling]),
            Ms(spent[RequestPhase.Disk]),
            Ms(spent[RequestPhase.Replicas]),
            Ms(spent[RequestPhase.Coordinator]),
            Ms(spent[RequestPhase.Socket]));
    }

    private double Ms(long ticks) => Math.Round(ticks * _msPerTick, 2);
}
