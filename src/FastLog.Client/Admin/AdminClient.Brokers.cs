using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>What one broker tells of itself.</content>
public sealed partial class AdminClient
{
    /// <summary>The open connections of a broker. It takes Describe on the cluster.</summary>
    /// <exception cref="KafkaException">UnsupportedVersion if the broker is Kafka or an older FastLog; or it cannot be
    /// reached, or refuses.</exception>
    public async Task<IReadOnlyList<ConnectionDescription>> ListConnectionsAsync(
        int brokerId, CancellationToken cancellationToken = default)
    {
        var response = await AskForDetailsAsync(brokerId, new() { IncludeConnections = true }, cancellationToken)
            .ConfigureAwait(false);

        // A broker that understands the question has at least the connection that it came on.
        return response.Connections.Count == 0
            ? throw new KafkaException(
                ErrorCode.UnsupportedVersion,
                $"broker {brokerId} does not list its connections: it is Kafka or an older FastLog")
            : [.. response.Connections.Select(open => new ConnectionDescription
            {
                BrokerId = brokerId,
                Listener = open.Listener,
                Host = open.Host,
                Port = open.Port,
                Principal = open.Principal,
                ClientId = open.ClientId,
                SoftwareName = open.SoftwareName.Length > 0 ? open.SoftwareName : null,
                SoftwareVersion = open.SoftwareVersion.Length > 0 ? open.SoftwareVersion : null,
                AgeMs = open.AgeMs,
                RequestsCount = open.RequestsCount,
                ReceivedBytes = open.ReceivedBytes,
                SentBytes = open.SentBytes,
                SaslMechanism = open.SaslMechanism,
                TlsVersion = open.TlsVersion,
                RequestsPerSecond = Rate(open.RecentRequestsCount, open.RecentMs),
                ReceivedBytesPerSecond = Rate(open.RecentReceivedBytes, open.RecentMs),
                SentBytesPerSecond = Rate(open.RecentSentBytes, open.RecentMs),
                ErrorsCount = open.ErrorsCount < 0 ? null : open.ErrorsCount,
                LastError = open.LastError,
            })];

        static double? Rate(long count, long ms) => ms > 0 ? Math.Round(1000.0 * count / ms, 2) : null;
    }

    /// <summary>The last lines of a broker's log; none if it is Kafka or an older FastLog. It takes DescribeConfigs on
    /// the cluster.</summary>
    /// <exception cref="KafkaException">The broker cannot be reached, or refuses.</exception>
    public async Task<IReadOnlyList<string>> ListLogLinesAsync(
        int brokerId, CancellationToken cancellationToken = default) =>
        [.. (await AskForDetailsAsync(brokerId, new() { IncludeLogLines = true }, cancellationToken)
            .ConfigureAwait(false)).LogLines];

    /// <summary>The APIs that a broker answers, sorted by their keys.</summary>
    /// <exception cref="KafkaException">The broker cannot be reached.</exception>
    public async Task<IReadOnlyList<(short ApiKey, short MinVersion, short MaxVersion)>> ListApiVersionsAsync(
        int brokerId, CancellationToken cancellationToken = default)
    {
        var request = new ApiVersionsRequest { ClientSoftwareName = SoftwareName, ClientSoftwareVersion = "1" };
        var response = await AskBrokerAsync(brokerId, request, cancellationToken).ConfigureAwait(false);
        ThrowOnError(response.ErrorCode, $"broker {brokerId}", null);
        return [.. response.ApiKeys.Select(api => (api.ApiKey, api.MinVersion, api.MaxVersion)).Order()];
    }

    /// <summary>Why the limits of a broker's disks last changed. It takes DescribeConfigs on the cluster.</summary>
    internal async Task<IReadOnlyList<string>> ListDiskLimitLinesAsync(
        int brokerId, CancellationToken cancellationToken) =>
        [.. (await AskForDetailsAsync(brokerId, new() { IncludeLogLines = true }, cancellationToken)
            .ConfigureAwait(false)).DiskLimitLines];

    /// <summary>The throttles that have lately held work back on a broker. It takes Describe on the cluster.</summary>
    internal async Task<IReadOnlyList<DescribeClusterResponse.DescribedThrottle>> ListThrottlesAsync(
        int brokerId, CancellationToken cancellationToken) =>
        [.. (await AskForDetailsAsync(brokerId, new() { IncludeThrottles = true }, cancellationToken)
            .ConfigureAwait(false)).Throttles];

    /// <summary>What a broker has counted by rack since its start. It takes Describe on the cluster.</summary>
    internal Task<DescribeClusterResponse> DescribeRackBytesAsync(int brokerId, CancellationToken cancellationToken) =>
        AskForDetailsAsync(brokerId, new() { IncludeRackBytes = true }, cancellationToken);

    private Task<DescribeClusterResponse> AskForDetailsAsync(
        int brokerId, DescribeClusterRequest request, CancellationToken cancellationToken) => RetryAsync(
        AdminErrors.OfNamedBroker,
        async () =>
        {
            var response = await AskBrokerAsync(brokerId, request, cancellationToken).ConfigureAwait(false);
            ThrowOnError(response.ErrorCode, $"broker {brokerId}", response.ErrorMessage);
            return response;
        },
        cancellationToken);
}
