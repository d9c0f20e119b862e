using System.CommandLine;
using System.Globalization;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Health;

/// <summary><c>fastlog cluster events</c>: what has happened lately.</summary>
internal static class EventsCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var json = ClientCommand.Json();
        var command = new Command("events", "List recent cluster events: failovers, disk trouble, repairs, balancing.")
        {
            ClientCommand.BootstrapServer(), json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var events = await RecentEvents.ReadAsync(admin, cancellationToken).ConfigureAwait(false);
            CommandOutput.Write(new EventReport(events), parsed.GetValue(json), WriteForPeople);
        });
        return command;
    }

    private static void WriteForPeople(EventReport report, TextWriter writer)
    {
        var table = new TextTable().Text("TIME").Number("NODE").Text("SEVERITY").Text("KIND").Text("EVENT");
        foreach (var one in report.Events)
        {
            var time = DateTimeOffset.FromUnixTimeMilliseconds(one.TimeMs)
                .ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
            table.Row(time, one.NodeId, one.Severity.ToString().ToLowerInvariant(), one.Kind, one.Text);
        }

        table.WriteTo(writer);
    }

    internal sealed record EventReport(IReadOnlyList<ClusterEvent> Events);
}
