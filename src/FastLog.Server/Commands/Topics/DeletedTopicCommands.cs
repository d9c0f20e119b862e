using System.CommandLine;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Topics;

/// <summary><c>fastlog topic undelete</c>, <c>topic purge</c> and <c>topic list --deleted</c>.</summary>
internal static class DeletedTopicCommands
{
    public static Command Undelete()
    {
        var (name, id, json) = (Name(), Id(), ClientCommand.Json());
        var newName = new Option<string?>("--as")
        {
            Description = "The name that it gets. Default: the one that it had.",
            HelpName = "NEW",
        };
        var command = new Command("undelete", "Restore a deleted topic with its records, configs and positions.")
        {
            name, newName, id, ClientCommand.BootstrapServer(), json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var topic = Choose(
                await admin.ListDeletedTopicsAsync(cancellationToken).ConfigureAwait(false),
                parsed.GetRequiredValue(name),
                parsed.GetValue(id));
            var restoredName = parsed.GetValue(newName) ?? topic.Name;
            try
            {
                var newId = await admin.UndeleteTopicAsync(topic, restoredName, cancellationToken)
                    .ConfigureAwait(false);
                CommandOutput.Write(
                    new RestoredDocument(restoredName, UuidText.Format(newId), topic.Name, UuidText.Format(topic.Id)),
                    parsed.GetValue(json),
                    static (done, to) => to.WriteLine(
                        $"restored topic {done.DeletedName}"
                        + (done.Name == done.DeletedName ? "" : $" as {done.Name}")));
                var mirrors = await TopicMirrors.ReadNamesAsync(admin, cancellationToken).ConfigureAwait(false);
                if (mirrors.GetValueOrDefault(restoredName) is { Length: > 0 } mirror)
                {
                    Notices.Tell([$"topic {restoredName} is a read-only copy of mirror {mirror} again: "
                        + $"'fastlog mirror failover {mirror} --topic {restoredName}' opens it for writes"]);
                }
            }
            catch (KafkaException e) when (e.ErrorCode == ErrorCode.TopicAlreadyExists)
            {
                throw new KafkaException(
                    e.ErrorCode,
                    $"another topic is called {restoredName} by now: choose a name with --as, or delete that one");
            }
        });
        return command;
    }

    public static Command Purge()
    {
        var (name, id, yes) = (Name(), Id(), Confirmation.Yes());
        var command = new Command("purge", "Erase a deleted topic at once, so that it cannot be restored.")
        {
            name, id, yes, ClientCommand.BootstrapServer(),
        };
        command.SetRun(Confirmation.FailIfInterrupted(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var topic = Choose(
                await admin.ListDeletedTopicsAsync(cancellationToken).ConfigureAwait(false),
                parsed.GetRequiredValue(name),
                parsed.GetValue(id));
            var question = $"Erase the topic {topic.Name} that was deleted at {TimeText.Show(topic.DeletedMs)}?";
            if (Confirmation.IsNeeded(parsed, yes)
                && !await Confirmation.AskAsync([], question, cancellationToken).ConfigureAwait(false))
            {
                return CommandLine.FailedExitCode;
            }

            await admin.PurgeDeletedTopicAsync(topic, cancellationToken).ConfigureAwait(false);
            Console.WriteLine($"purged deleted topic {topic.Name}");
            return 0;
        }));
        return command;
    }

    public static void List(IEnumerable<DeletedTopic> topics, bool isJson, TextWriter? writer = null) =>
        CommandOutput.Write(topics.Select(ToDocument).ToList(), isJson, WriteForPeople, writer);

    /// <summary>The one topic that is meant. Among several of one name it never guesses: the newest is often one that a
    /// client has made again by itself.</summary>
    internal static DeletedTopic Choose(IEnumerable<DeletedTopic> topics, string name, string? id)
    {
        var meant = topics.Where(one => one.Name == name && (id is null || id == UuidText.Format(one.Id))).ToList();
        if (meant.Count > 1)
        {
            using var table = new StringWriter();
            List(meant, isJson: false, table);
            throw new InvalidDataException(
                $"several deleted topics were called {name}: choose one with --id"
                + $"{Environment.NewLine}{table}".TrimEnd());
        }

        return meant is [var only] ? only : throw new InvalidDataException(
            $"no deleted topic {name}{(id is null ? "" : $" with the id {id}")} is kept: "
            + "'fastlog topic list --deleted' shows those that are. A topic is gone once it was purged, has expired "
            + "or gave way on a full disk. Nothing is kept of internal topics, while a node of Kafka or 0.8.0 is in "
            + "the cluster, or with delete.topic.retention.ms=0");
    }

    private static Argument<string> Name() =>
        new("name") { Description = "The name that the topic had.", HelpName = "NAME" };

    private static Option<string?> Id() => new("--id")
    {
        Description = "The id that it had, if several deleted topics had that name.",
        HelpName = "ID",
    };

    private static DeletedDocument ToDocument(DeletedTopic topic) => new(
        topic.Name,
        UuidText.Format(topic.Id),
        topic.PartitionsCount,
        topic.ReplicationFactor,
        topic.SizeInBytes,
        topic.DeletedMs,
        topic.ExpiresMs,
        topic.Problem);

    private static void WriteForPeople(List<DeletedDocument> topics, TextWriter writer)
    {
        var table = new TextTable()
            .Text("TOPIC").Number("PARTITIONS").Number("SIZE").Text("DELETED").Text("RESTORABLE UNTIL").Text("ID");
        topics.ForEach(topic => table.Row(
            topic.Name,
            topic.Partitions,
            ByteSize.Show(topic.SizeInBytes),
            TimeText.Show(topic.DeletedMs),
            topic.Problem is null ? TimeText.Show(topic.ExpiresMs) : "not now",
            topic.TopicId));
        table.WriteTo(writer);
        foreach (var topic in topics.Where(topic => topic.Problem is not null))
        {
            writer.WriteLine($"{topic.Name} ({topic.TopicId}): {topic.Problem}");
        }
    }

    internal sealed record DeletedDocument(
        string Name,
        string TopicId,
        int Partitions,
        short ReplicationFactor,
        long SizeInBytes,
        long DeletedMs,
        long ExpiresMs,
        string? Problem);

    internal sealed record RestoredDocument(string Name, string TopicId, string DeletedName, string DeletedTopicId);
}
