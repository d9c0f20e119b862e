using FastLog.Broker.Requests;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Security;

namespace FastLog.Broker.Usage;

/// <summary>Counts what one connection does, for its own rates and in the meters of its client.</summary>
internal sealed class ConnectionUsage(UsageService service, Connection connection)
{
    private const int RatesWindowMs = 10_000;

    private RecentTotals<(long Received, long Sent, long Requests)> _recent;
    private long _receivedBytes;
    private long _requestsCount;
    private KafkaPrincipal? _principal;
    private string? _clientId;
    private volatile UsageClient? _client;
    private long _errorsCount;
    private ErrorCode _lastError;

    /// <summary>Who has sent the last request; <see cref="UsageClient.Others"/> before the login.</summary>
    public UsageClient Client => _client ?? UsageClient.Others;

    /// <summary>Counts a request that the read loop is about to handle.</summary>
    public void CountRequest(ConnectionState state, long frameBytes)
    {
        NoteTime();
        _receivedBytes += sizeof(int) + frameBytes;
        _requestsCount++;

        // Nobody gets a meter without having logged in.
        if (connection.HasProved)
        {
            Identify(state);
            service.Meters.CountRequest(_recent.LastMs, Client);
        }
    }

    /// <summary>Brings <see cref="Client"/> up to date. Only the read loop calls it, after the login.</summary>
    public void Identify(ConnectionState state)
    {
        if (_client is null || !ReferenceEquals(_principal, state.Principal) || _clientId != state.ClientId)
        {
            (_principal, _clientId) = (state.Principal, state.ClientId);
            var user = state.IsOwn(connection) ? UsageClient.BrokerUser : _principal.ToString();
            _client = new(user, _clientId, state.AddressOf(connection));
        }
    }

    /// <summary>Reads the clock, once for all partitions of a request, or of an answer that has waited.</summary>
    public void NoteTime() => _recent.Note(service.NowMs, (_receivedBytes, connection.BytesSent, _requestsCount));

    /// <summary>Begins to count the partitions of a produce or a fetch. Any thread may call it.</summary>
    public UsageTally BeginTally(UsageKind kind) =>
        new(service.Meters, _recent.LastMs, Client, kind);

    public void CountRecords(UsageKind kind, Guid topicId, int index, long bytes, long records) =>
        service.Meters.CountRecords(_recent.LastMs, Client, new(kind, topicId, index), bytes, records);

    /// <summary>Counts an error that is not routine. Any thread may call it.</summary>
    /// <param name="error">The error.</param>
    /// <param name="topic">Null if it concerns no topic that exists.</param>
    /// <param name="index">The partition that the client has named, if any. It need not exist.</param>
    /// <param name="nowMs">The time.</param>
    public void CountError(ErrorCode error, TopicImage? topic, int? index, long nowMs)
    {
        Interlocked.Increment(ref _errorsCount);
        _lastError = error;
        service.Meters.ClientMeterOf(UsageKind.Errors, topic?.Id ?? Guid.Empty, Client, nowMs).Add(nowMs, 0, 0);
        if (topic is not null)
        {
            var (kind, at) = index is { } named && topic.FindPartition(named) is not null
                ? (UsageKind.Errors, named)
                : (UsageKind.TopicErrors, 0);
            service.Meters.PartitionsOf(kind, topic.Id).Of(at, nowMs).Add(nowMs, 0, 0);
        }
    }

    public void AddRatesTo(DescribeClusterResponse.OpenConnection entry)
    {
        var window = UsageWindow.Before(service.NowMs, RatesWindowMs);
        entry.RecentMs = window.LengthMs;
        (entry.ErrorsCount, entry.LastError) = (_errorsCount, _lastError == ErrorCode.None ? null : _lastError.Name());
        if (_recent.AtStartOf(window) is { } start)
        {
            entry.RecentReceivedBytes = _receivedBytes - start.Received;
            entry.RecentSentBytes = connection.BytesSent - start.Sent;
            entry.RecentRequestsCount = _requestsCount - start.Requests;
        }
    }
}
