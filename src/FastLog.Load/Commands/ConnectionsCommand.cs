using System.CommandLine;
using FastLog.Load.Loads;

namespace FastLog.Load.Commands;

/// <summary><c>connections</c>: how fast clients can connect.</summary>
internal static class ConnectionsCommand
{
    private const int ClientsDefault = 16;

    /// <summary>Makes the command.</summary>
    public static Command Create()
    {
        Command command = new(
            "connections",
            "Open and close connections, with the TLS handshake and authentication that --command-config asks for. "
            + "Each connection counts as one record.");
        var clients = command.Positive("--clients", "Number of clients that connect concurrently.", ClientsDefault);
        LoadOptions load = new(command);
        command.SetLoad(load, (parsed, cancellationToken) => new ConnectionLoad(
            load.TargetOf(parsed), parsed.GetValue(clients), load.ExtentOf(parsed, null)).RunAsync(cancellationToken));
        return command;
    }
}
