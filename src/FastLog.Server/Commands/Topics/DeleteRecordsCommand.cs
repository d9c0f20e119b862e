using System.CommandLine;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Protocol;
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
            Description = "The first record to keep: an OFFSET, or the first at or after a TIMESTAMP; end keeps none. "
                + $"A bare number is an offset. A TIMESTAMP is {TimeText.Forms}.",
            HelpName = "WHERE",
            Required = true,
        };
        var execute = Preview.Execute();
        var (server, json) = (ClientCommand.BootstrapServer(), ClientCommand.Json());
        var command = new Command("delete-records", "Delete the oldest records of a topic, up to an offset or a time.")
        {
            topic, before, execute, ForceOption.Create(), server, json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var position = ConsumeStart.Parse(parsed.GetRequiredValue(before), before.Name);
            await using var admin = ClientCommand.Connect(parsed);
            var chosen = TopicPartitions.Parse(parsed.GetRequiredValue(topic));
            ForceOption.Protect(parsed, chosen.Topic);
            await TopicMirrors.ProtectAsync(admin, chosen.Topic, cancellationToken).ConfigureAwait(false);
            var deletion = await PlanAsync(admin, chosen, position, cancellationToken).ConfigureAwait(false);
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
                    item.NewStartOffset - item.StartOffset, item.Error ?? (item.AllRecords ? "all records" : null));
            }

            table.WriteTo(to);
            if (shown.Time is { } time)
            {
                to.WriteLine($"each partition keeps its records from the first one at or after {time}");
            }

            if (shown.Partitions.Count(item => item.AllRecords) is > 0 and var emptied)
            {
                to.WriteLine(
                    $"ALL records of {Plural.Partitions(emptied)} {(shown.Executed ? "were" : "would be")} deleted");
            }

            to.WriteLine(shown.Executed
                ? $"deleted {shown.Partitions.Sum(item => item.NewStartOffset - item.StartOffset)} offsets"
                : Preview.Ending);
        },
        writer);

    private static async Task<RecordDeletion> PlanAsync(
        AdminClient admin,
        (string, IReadOnlyList<int>) topic,
        StartPosition before,
        CancellationToken cancellationToken)
    {
        try
        {
            return await RecordDeletion.PlanAsync(admin, topic, before, cancellationToken).ConfigureAwait(false);
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.OffsetOutOfRange)
        {
            throw new KafkaException(
                e.ErrorCode,
                $"{e.Message}, and nothing was deleted: for a time write --before s@MILLISECONDS, and to delete all "
                + "records write --before end",
                e);
        }
    }
}
