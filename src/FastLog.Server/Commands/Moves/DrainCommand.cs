using System.CommandLine;
using FastLog.Operations.Moves;
using FastLog.Server.Commands.Topics;

namespace FastLog.Server.Commands.Moves;

/// <summary><c>fastlog cluster drain</c>: moves all that a broker holds to others.</summary>
internal static class DrainCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var broker = new Argument<int>("broker") { Description = "The broker's id.", HelpName = "BROKER" };
        var ignore = DeletedTopicGuard.Ignore();
        var command = new Command(
            "drain",
            "Cordon a broker and move all partitions off it. Each partition keeps its replication factor.")
        {
            broker, ignore,
        };
        var moves = new MoveOptions();
        moves.AddTo(command);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var id = parsed.GetValue(broker);
            var exitCode = await moves.RunAsync(
                parsed,
                layout => MovePlans.Drain(layout, id),
                move => move.RemovingReplicas.Contains(id),
                drained: id,
                cancellationToken).ConfigureAwait(false);

            // After the moves, which end no deleted topic, and during which more topics may have been deleted.
            if (!moves.Cancels(parsed) && !parsed.GetValue(ignore))
            {
                await using var admin = ClientCommand.Connect(parsed);
                await DeletedTopicGuard.CheckAsync(admin, id, cancellationToken).ConfigureAwait(false);
            }

            return exitCode;
        });
        return command;
    }
}
