using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Client;

/// <content>What the client's own user may do.</content>
public sealed partial class AdminClient
{
    /// <summary>Whether the user has a right on the cluster. Some changes, as of ACLs, have no dry run.</summary>
    internal Task<bool> MayOnClusterAsync(AclOperation operation, CancellationToken cancellationToken) => RetryAsync(
        AdminErrors.Read,
        async () =>
        {
            var connection = await _cluster.AnyBrokerAsync(cancellationToken).ConfigureAwait(false);
            var request = new DescribeClusterRequest { IncludeClusterAuthorizedOperations = true };
            var response = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
            return response.ErrorCode == ErrorCode.None
                ? AclOperations.Has(response.ClusterAuthorizedOperations, operation)
                : throw KafkaException.For(response.ErrorCode, "the cluster", response.ErrorMessage);
        },
        cancellationToken);

    /// <summary>Those of some topics that the user may describe but not read; none before Kafka 2.3.</summary>
    internal Task<List<string>> FindUnreadableAsync(IEnumerable<string> topics, CancellationToken cancellationToken) =>
        RetryAsync<List<string>>(
            AdminErrors.Read,
            async () =>
            {
                var connection = await _cluster.AnyBrokerAsync(cancellationToken).ConfigureAwait(false);
                if (!connection.Supports(ApiKey.Metadata, 8))
                {
                    return [];
                }

                var request = new MetadataRequest
                {
                    AllowAutoTopicCreation = false,
                    IncludeTopicAuthorizedOperations = true,
                    Topics = [],
                };
                foreach (var name in topics)
                {
                    request.Topics.Add().Name = name;
                }

                var response = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);

                // A broker that does not say leaves the number negative.
                return
                [
                    .. from topic in response.Topics
                       where topic is { ErrorCode: ErrorCode.None, TopicAuthorizedOperations: >= 0 }
                       where !AclOperations.Has(topic.TopicAuthorizedOperations, AclOperation.Read)
                       select topic.Name!,
                ];
            },
            cancellationToken);
}
