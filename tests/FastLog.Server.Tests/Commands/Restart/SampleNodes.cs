using FastLog.Client;
using FastLog.Operations.Restarts;

namespace FastLog.Server.Tests.Commands.Restart;

/// <summary>Healthy nodes that are broker and voter, in a cluster whose active controller is node 1.</summary>
internal static class SampleNodes
{
    public const string Ssh = "ssh {host} restart";
    public const long TimeMs = 1_800_000_000_000;

    public static NodeState Node(int id, string? host = null) => new(id, new BrokerEndpoint(host ?? $"host{id}", 9092))
    {
        IsBroker = true,
        IsVoter = true,
        IsRunning = true,
        Process = new() { IncarnationId = Guid.NewGuid(), Version = "0.9.0" },
    };

    public static RestartPlan Plan(string template, params NodeState[] nodes) =>
        new(new(new(template)), new(nodes, 1) { TimeMs = TimeMs });

    public static RestartPlan With(RestartPlan plan, Func<RestartRequest, RestartRequest> change) =>
        plan with { Request = change(plan.Request) };
}
