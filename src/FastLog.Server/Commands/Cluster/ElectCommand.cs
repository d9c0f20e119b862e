using System.CommandLine;
using FastLog.Client;
using FastLog.Server.Commands.Health;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands;

/// <summary><c>fastlog cluster elect</c>: gives partitions the leader that they should have, or any.</summary>
internal static class ElectCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var topics = TopicPartitions.Option(
            "Only this topic (T) or some of its partitions (T:0,1); may be repeated.");
        var unclean = new Option<bool>("--unclean")
        {
            Description =
                "Unclean election: for each partition without a leader, elect the live replica with the longest log. "
                + "Records that it lacks are lost.",
        };
        var execute = Preview.Execute();
        var (server, json) = (ClientCommand.BootstrapServer(), ClientCommand.Json());
        var command = new Command("elect", "Elect the preferred leader of each partition: its first replica.")
        {
            topics, unclean, execute, server, json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var partitions = await TopicPartitions.FindAsync(admin, parsed.GetValue(topics)!, cancellationToken)
                .ConfigureAwait(false);
            var election = LeaderElection.Plan(
                parsed.GetValue(unclean) ? LeaderElectionType.Unclean : LeaderElectionType.Preferred, partitions);
            if (parsed.GetValue(unclean))
            {
                election = election.With(
                    await Outages.ReadAsync(admin, partitions, cancellationToken).ConfigureAwait(false));
            }

            if (parsed.GetValue(execute))
            {
                election = await election.ExecuteAsync(admin, cancellationToken).ConfigureAwait(false);
            }

            Write(election, parsed.GetValue(json));
            return election.Partitions.Any(partition => partition.Error is not null) ? 1 : 0;
        });
        return command;
    }

    /// <summary>Prints the partitions that need an election, or had one.</summary>
    internal static void Write(LeaderElection election, bool isJson, TextWriter? writer = null) => CommandOutput.Write(
        election,
        isJson,
        static (shown, to) =>
        {
            if (shown.Partitions.Count == 0)
            {
                to.WriteLine(shown.Type == LeaderElectionType.Preferred
                    ? "every partition has its preferred leader"
                    : "every partition has a leader");
                return;
            }

            var table = new TextTable()
                .Text("TOPIC").Number("PARTITION").Number("LEADER").Text("REPLICAS").Text("ISR").Text("NOTE");
            foreach (var item in shown.Partitions)
            {
                table.Row(
                    item.Topic,
                    item.Partition,
                    item.Leader < 0 ? "none" : item.Leader,
                    string.Join(',', item.Replicas),
                    string.Join(',', item.Isr),
                    item.Error ?? item.Outage
                        ?? (item.LostRecordsMin > 0 ? $"lost at least {item.LostRecordsMin} record(s)" : null));
            }

            table.WriteTo(to);
            to.WriteLine(shown.Executed
                ? $"elected leaders of {Plural.Partitions(shown.Partitions.Count(item => item.Error is null))}"
                : Preview.Ending);
        },
        writer);
}
