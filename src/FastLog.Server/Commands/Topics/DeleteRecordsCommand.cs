using System.CommandLine;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands;

/// <summary><c>fastlog topic delete-records</c>: deletes the oldest records of a topic, which stays.</summary>
internal static class DeleteRecordsCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var topic = new Argument<string>("name")
        {
            Description = "The topic (T), or some of its partitions (T:0,1).",
            HelpName = "T[:0,1]",
        };
        var before = new Option<string>("--before")
        {
            Description =
                "The first record to keep: an OFFSET, a TIMESTAMP as for consume --from, or end to keep none.",
            HelpName = "WHERE",
            Required = true,
        };
        var execute = Preview.Execute();
        var (server, json) = (ClientCommand.BootstrapServer(), ClientCommand.Json());
        var command = new Command("delete-records", "Delete the oldest records of a topic, up to an offset or a time.")
        {
            topic, before, execute, server, json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var position = Position(parsed.GetRequiredValue(before));
            await using var admin = ClientCommand.Connect(parsed);
            var chosen = TopicPartitions.Parse(parsed.GetRequiredValue(topic));
            await TopicMirrors.ProtectAsync(admin, chosen.Topic, cancellationToken).ConfigureAwait(false);
            var deletion = await RecordDeletion.PlanAsync(admin, chosen, position, cancellationToken)
                .ConfigureAwait(false);
            if (parsed.GetValue(execute))
            {
                deletion = await deletion.ExecuteAsync(admin, cancellationToken).ConfigureAwait(false);
            }

            Write(deletion, parsed.GetValue(json));
            return deletion.Partitions.Any(partition => partition.Error is not null) ? 1 : 0;
        });
        return command;
    }

    /// <summary>Prints what goes, or went.</summary>
    internal static void Write(RecordDeletion deletion, bool isJson, TextWriter? writer = null) => CommandOutput.Write(
        deletion,
        isJson,
        static (shown, to) =>
        {
            var table = new TextTable().Text("TOPIC").Number("PARTITION").Number("START").Number("END")
                .Number("NEW START")
                .Number("OFFSETS").Text("NOTE");
            foreach (var item in shown.Partitions)
            {
                table.Row(
                    item.Topic, item.Partition, item.StartOffset, item.EndOffset, item.NewStartOffset,
                    item.NewStartOffset - item.StartOffset, item.Error);
            }

            table.WriteTo(to);
            to.WriteLine(shown.Executed
                ? $"deleted {shown.Partitions.Sum(item => item.NewStartOffset - item.StartOffset)} offsets"
                : Preview.Ending);
        },
        writer);

    private static StartPosition Position(string text)
    {
        try
        {
            return ConsumeStart.Parse(text);
        }
        catch (FormatException)
        {
            throw new FormatException($"--before {text}: not end, an offset, an ISO 8601 time or s@MILLISECONDS");
        }
    }
}
