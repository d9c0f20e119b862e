using System.CommandLine;
using FastLog.Operations.Moves;

namespace FastLog.Server.Commands.Moves;

/// <summary><c>fastlog cluster balance</c>: shares partitions evenly by the brokers.</summary>
internal static class BalanceCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var command = new Command(
            "balance", "Even out replicas, leaders and sizes over the brokers, by as few moves as it takes.");
        var moves = new MoveOptions();
        moves.AddTo(command);
        command.SetRun((parsed, cancellationToken) =>
            moves.RunAsync(parsed, MovePlans.Balance, _ => true, cancellationToken));
        return command;
    }
}
