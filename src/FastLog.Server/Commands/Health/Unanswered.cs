using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Protocol;

namespace FastLog.Server.Commands.Health;

/// <summary>What a check says when the cluster has not answered its question.</summary>
internal static class Unanswered
{
    /// <summary>Advice on rights or logins comes only after a refusal, because it would mislead in an outage.</summary>
    public static HealthCheck Check(string name, KafkaException failure) => HealthCheck.Failed(
        name,
        failure.Message,
        IsRefusal(failure)
            ? "Give this user Describe on the cluster, and Describe and DescribeConfigs on all topics."
            : failure.IsLoginFailure ? "Check the login and the security settings of this client."
            : "Check that the nodes run, and that this machine reaches them.");

    public static bool IsRefusal(KafkaException failure) => failure.ErrorCode
        is ErrorCode.ClusterAuthorizationFailed
        or ErrorCode.TopicAuthorizationFailed
        or ErrorCode.GroupAuthorizationFailed;
}
