using FastLog.Broker;
using FastLog.Cluster.Health;
using FastLog.WebConsole.Health;

namespace FastLog.Server.Hosting;

/// <summary>Connects a node's health to the HTTP listener, which knows nothing of nodes.</summary>
internal static class BrokerHealth
{
    /// <summary><c>/health</c> and <c>/ready</c> of a node.</summary>
    public static HealthEndpoint EndpointOf(BrokerServer server)
    {
        var metrics = server.AttachMetrics();
        return new HealthEndpoint(() =>
        {
            var report = metrics.CheckHealth();
            return new HealthAnswer(
                report.Status != HealthStatus.Failed, report.Ready, new { report.Status, report.Ready }, report);
        });
    }
}
