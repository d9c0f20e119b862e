using FastLog.Operations.Restarts;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Restart;

/// <summary>What <c>cluster restart</c> prints: its plan, and in JSON also how far it has come.</summary>
/// <param name="Nodes">The nodes to restart, in the planned order.</param>
/// <param name="Skipped">The nodes that have started since <c>--started-before</c>.</param>
/// <param name="Notices">What the operator should know.</param>
/// <param name="Refusals">Why nothing is restarted.</param>
internal sealed record RestartReport(
    IReadOnlyList<RestartReport.PlannedNode> Nodes,
    IReadOnlyList<int> Skipped,
    IReadOnlyList<string> Notices,
    IReadOnlyList<string> Refusals)
{
    /// <summary>The nodes that this run has restarted, in that order.</summary>
    public IReadOnlyList<int> Restarted { get; init; } = [];

    /// <summary>What went wrong, with advice; null if nothing did.</summary>
    public string? Trouble { get; init; }

    /// <summary>The command that goes on after the trouble; null if nothing is left to do.</summary>
    public string? ResumeCommand { get; init; }

    public static RestartReport Of(RestartPlan plan)
    {
        var nodes = plan.Pending.Select(node => new PlannedNode(
            node.Id,
            RolesOf(node, plan.Cluster.ControllerId),
            node.Address?.ToString(),
            node.Process.Version,
            plan.Request.Template.For(node)));
        var source = "A broker's host is the one that it advertises on the listener that this command has connected to."
            + (plan.Pending.All(node => node.IsBroker) ? "" : " A controller's is that of its controller listener.");
        return new(
            [.. nodes],
            [.. plan.Done.Select(node => node.Id)],
            [.. plan.Request.Template.UsesHost ? [source] : (string[])[], .. plan.Notices],
            plan.Refusals);
    }

    public static void WritePlan(RestartReport report, TextWriter writer)
    {
        var table = new TextTable().Number("NODE").Text("ROLES").Text("ADDRESS").Text("VERSION").Text("COMMAND");
        foreach (var node in report.Nodes)
        {
            table.Row(node.Id, node.Roles, node.Address, node.Version, node.Command);
        }

        if (report.Nodes.Count > 0)
        {
            table.WriteTo(writer);
            writer.WriteLine();
        }

        var skipped = report.Skipped.Select(id =>
            $"Node {id} has started since the given time, and is left out. If it was not your command that started it, "
            + $"restart it afterwards with --node {id} and without --started-before.");
        foreach (var line in skipped.Concat(report.Notices))
        {
            writer.WriteLine(ShownText.Of(line));
        }

        foreach (var refusal in report.Refusals)
        {
            writer.WriteLine($"{Colours.Paint("refused:", Colour.Red, writer)} {ShownText.Of(refusal)}");
        }
    }

    private static string RolesOf(NodeState node, int controllerId) =>
        (node.IsBroker, node.Id == controllerId ? "active controller" : "controller") switch
        {
            _ when !node.IsVoter => "broker",
            (true, var role) => $"broker, {role}",
            (false, var role) => role,
        };

    internal sealed record PlannedNode(int Id, string Roles, string? Address, string? Version, string? Command);
}
