using FastLog.Cluster.Health;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;
using FastLog.Server.Commands.Mirrors;

namespace FastLog.Server.Commands.Health;

/// <summary>The line of <c>cluster health</c> on a mirror.</summary>
internal static class MirrorChecks
{
    /// <summary>Only a partition that needs an operator is a failure: with all else this cluster is sound.</summary>
    public static HealthCheck Of(MirrorStatus mirror)
    {
        var status = mirror switch
        {
            { State: MirrorState.Failed } => HealthStatus.Failed,
            { IsHealthy: true } => HealthStatus.Ok,
            _ => HealthStatus.Warning,
        };
        List<string> remarks = [.. mirror.Problems, .. mirror.Notices];
        var more = remarks.Count > 1 ? $" (and {remarks.Count - 1} more)" : "";
        return new HealthCheck(
            "mirror",
            status,
            string.Join("; ", remarks.Take(1).Prepend($"{mirror.Name}: {MirrorOutput.Sentence(mirror)}")) + more,
            status == HealthStatus.Ok ? null : $"'fastlog mirror describe {mirror.Name}' shows the details.");
    }
}
