using System.CommandLine;
using FastLog.Client;
using FastLog.Operations.Moves;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Moves;

/// <summary><c>fastlog cluster auto-balance</c>: shows automatic balancing, and turns it on or off.</summary>
internal static class AutoBalanceCommand
{
    /// <summary>The command.</summary>
    public static Command Create() => new("auto-balance", "Show automatic balancing, or turn it on or off.")
    {
        Status(),
        Turn("on", "Let the active controller balance the cluster by itself.", "automatic balancing is on"),
        Turn(
            "off",
            "Stop automatic balancing, and cancel its moves.",
            "automatic balancing is off; the controller cancels its moves within seconds"),
    };

    private static Command Status()
    {
        var json = ClientCommand.Json();
        var command = new Command("status", "Show what automatic balancing is doing, and the partitions that move.")
        {
            ClientCommand.BootstrapServer(), json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var (state, text) = await admin.DescribeBalancingAsync(cancellationToken).ConfigureAwait(false);
            var moving = Reassignment.Ongoing(
                await admin.ListPartitionReassignmentsAsync(cancellationToken).ConfigureAwait(false));
            if (moving.Partitions.Count > 0)
            {
                var layout = await ClusterLayout.ReadAsync(admin, cancellationToken).ConfigureAwait(false);
                moving = moving.With(layout.Partitions, layout.Sizes);
            }

            CommandOutput.Write(
                new BalancingDocument(state, text, moving.Partitions), parsed.GetValue(json), WriteForPeople);
        });
        return command;
    }

    private static Command Turn(string name, string description, string outcome)
    {
        var command = new Command(name, description) { ClientCommand.BootstrapServer() };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            await admin.SetAutoBalanceAsync(name == "on", cancellationToken).ConfigureAwait(false);
            Console.WriteLine(outcome);
        });
        return command;
    }

    private static void WriteForPeople(BalancingDocument status, TextWriter writer)
    {
        writer.WriteLine($"{status.State.ToString().ToLowerInvariant()}: {ShownText.Of(status.Text)}");
        if (status.Partitions.Count > 0)
        {
            writer.WriteLine();
            MovesOutput.WritePartitions(new(Executed: true, status.Partitions), writer);
        }
    }

    internal sealed record BalancingDocument(
        BalancingState State, string Text, IReadOnlyList<PartitionMove> Partitions);
}
