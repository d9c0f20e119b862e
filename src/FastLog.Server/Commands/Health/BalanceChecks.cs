using FastLog.Client;
using FastLog.Cluster.Health;

namespace FastLog.Server.Commands.Health;

/// <summary>The lines of <c>cluster health</c> on cordons and automatic balancing, where they are used.</summary>
internal static class BalanceChecks
{
    /// <summary>A cordon is wanted, and so are moves: only balancing that is stuck is a warning.</summary>
    public static IEnumerable<HealthCheck> Of(IEnumerable<BrokerDescription> brokers, BalancingStatus? balancing)
    {
        var cordoned = brokers.Where(broker => broker.IsCordoned).Select(broker => broker.NodeId).ToList();
        if (cordoned.Count > 0)
        {
            yield return HealthCheck.Ok(
                "cordoned", $"these brokers are cordoned, and get no new replicas: {HealthCheck.Some(cordoned)}");
        }

        if (balancing is { State: not BalancingState.Off })
        {
            yield return balancing.State == BalancingState.Stuck
                ? HealthCheck.Warning(
                    "balancing",
                    balancing.Text,
                    "Start or add a broker, free disk space, or raise auto.balance.throttle.bytes.per.second.")
                : HealthCheck.Ok("balancing", balancing.Text);
        }
    }
}
