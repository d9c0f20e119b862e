using FastLog.Client.Errors;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>Tiered storage.</content>
public sealed partial class AdminClient
{
    /// <summary>Why a broker's work with the object store fails.</summary>
    /// <returns>The reason; null while it does not fail, and from brokers that do not tell.</returns>
    /// <exception cref="KafkaException">The broker is not known, cannot be reached, or refuses.</exception>
    public Task<string?> DescribeRemoteStorageProblemAsync(
        int brokerId, CancellationToken cancellationToken = default) =>
        RetryAsync(
            AdminErrors.OfNamedBroker,
            async () =>
            {
                var request = new DescribeLogDirsRequest { Topics = [], IncludeTiers = true };
                var response = await AskBrokerAsync(brokerId, request, cancellationToken).ConfigureAwait(false);
                ThrowOnError(response.ErrorCode, $"broker {brokerId}", null);
                return response.RemoteProblem is { Length: > 0 } problem ? problem : null;
            },
            cancellationToken);

    private static ReplicaTiers? TiersOf(DescribeLogDirsResponse.DescribeLogDirsPartition told) => told.RemoteSize < 0
        ? null
        : new(told.LocalStartOffset, told.RemoteEndOffset, told.RemoteSize, told.RemoteSegments)
        {
            LocalOnlyBytes = told.LocalOnlySize,
            PendingAgeMs = told.PendingAgeMs < 0 ? null : told.PendingAgeMs,
            UploadLag = told.UploadLagBytes < 0
                ? null
                : new(told.UploadLagSegments, told.UploadLagBytes, told.UploadLagMs),
        };
}
