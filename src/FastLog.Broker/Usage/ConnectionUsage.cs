using FastLog.Broker.Requests;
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

    /// <summary>Counts a request that the read loop is about to handle.</summary>
    public void CountRequest(ConnectionState state, long frameBytes)
    {
        NoteTime();
        _receivedBytes += sizeof(int) + frameBytes;
        _requestsCount++;

        // Nobody gets a meter without having logged in.
        if (!connection.HasProved)
        {
            return;
        }

        if (_client is null || !ReferenceEquals(_principal, state.Principal) || _clientId != state.ClientId)
        {
            (_principal, _clientId) = (state.Principal, state.ClientId);
            var user = state.IsOwn(connection) ? UsageClient.BrokerUser : _principal.ToString();
            _client = new(user, _clientId, state.AddressOf(connection));
        }

        service.Meters.CountRequest(_recent.LastMs, _client);
    }

    /// <summary>Reads the clock, once for all partitions of a request, or of an answer that has waited.</summary>
    public void NoteTime() => _recent.Note(service.NowMs, (_receivedBytes, connection.BytesSent, _requestsCount));

    /// <summary>Begins to count the partitions of a produce or a fetch. Any thread may call it.</summary>
    public UsageTally BeginTally(UsageKind kind) =>
        new(service.Meters, _recent.LastMs, _client ?? UsageClient.Others, kind);

    public void CountRecords(UsageKind kind, Guid topicId, int index, long bytes, long records) =>
        service.Meters.CountRecords(
            _recent.LastMs, _client ?? UsageClient.Others, new(kind, topicId, index), bytes, records);

    public void AddRatesTo(DescribeClusterResponse.OpenConnection entry)
    {
        var window = UsageWindow.Before(service.NowMs, RatesWindowMs);
        entry.RecentMs = window.LengthMs;
        if (_recent.AtStartOf(window) is { } start)
        {
            entry.RecentReceivedBytes = _receivedBytes - start.Received;
            entry.RecentSentBytes = connection.BytesSent - start.Sent;
            entry.RecentRequestsCount = _requestsCount - start.Requests;
        }
    }
}
