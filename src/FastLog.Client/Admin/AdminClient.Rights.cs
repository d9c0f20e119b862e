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
}
