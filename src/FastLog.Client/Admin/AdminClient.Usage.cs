using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>Who causes the load of one broker, and who is refused or slow there.</content>
public sealed partial class AdminClient
{
    /// <summary>What a broker has counted lately, of one topic or of all that the user may describe.</summary>
    /// <exception cref="KafkaException">UnsupportedVersion if the broker is Kafka or an older FastLog; or it cannot be
    /// reached.</exception>
    internal async Task<DescribeClusterResponse> DescribeUsageAsync(
        int brokerId, int windowMs, string? topic, CancellationToken cancellationToken)
    {
        var request = new DescribeClusterRequest { UsageWindowMs = windowMs, UsageOfTopic = topic };
        var response = await AskForDetailsAsync(brokerId, request, cancellationToken).ConfigureAwait(false);
        return response.UsageMs > 0
            ? response
            : throw new KafkaException(ErrorCode.UnsupportedVersion, "it is Kafka or an older FastLog");
    }

    /// <summary>The errors and slow requests that a broker has had lately, as far as the user may see them.</summary>
    /// <exception cref="KafkaException">UnsupportedVersion if the broker is Kafka or an older FastLog; or it cannot be
    /// reached.</exception>
    internal async Task<DescribeClusterResponse> DescribeTroubleAsync(
        int brokerId, int windowMs, CancellationToken cancellationToken)
    {
        var request = new DescribeClusterRequest { TroubleWindowMs = windowMs };
        var response = await AskForDetailsAsync(brokerId, request, cancellationToken).ConfigureAwait(false);
        return response.CountsErrors
            ? response
            : throw new KafkaException(ErrorCode.UnsupportedVersion, "it is Kafka or an older FastLog");
    }
}
