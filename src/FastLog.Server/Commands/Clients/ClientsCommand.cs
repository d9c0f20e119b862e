using System.CommandLine;
using FastLog.Client;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Clients;

/// <summary><c>fastlog cluster clients</c>: who is connected to the brokers.</summary>
internal static class ClientsCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var brokers = new Option<int[]>("--broker")
        {
            Description = "Ask only this broker; may be repeated.",
            HelpName = "ID",
        };
        var user = new Option<string?>("--user") { Description = "Show only this user.", HelpName = "NAME" };
        var clientId = new Option<string?>("--client-id")
        {
            Description = "Show only client ids that begin with this.",
            HelpName = "ID",
        };
        var json = ClientCommand.Json();
        var command = new Command(
            "clients", "List the brokers' connections with user, client id, login and traffic, the busiest now first.")
        {
            brokers, user, clientId, ClientCommand.BootstrapServer(), json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var all = await ClientList.ReadAsync(admin, parsed.GetValue(brokers)!, cancellationToken)
                .ConfigureAwait(false);
            var (name, prefix) = (parsed.GetValue(user), parsed.GetValue(clientId) ?? "");
            var shown = all.Connections
                .Where(open => name is null || open.Principal == name || open.Principal == $"User:{name}")
                .Where(open => (open.ClientId ?? "").StartsWith(prefix, StringComparison.Ordinal));
            (all with { Connections = [.. shown] }).Write(parsed.GetValue(json));
            Notices.Tell(all.Unlisted.Select(broker => broker.Reason));
            return all.Unlisted.Count == 0 ? 0 : CommandLine.FailedExitCode;
        });
        return command;
    }
}
