using System.CommandLine;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Server.Commands.Output;
using FastLog.Server.Commands.Topics;

namespace FastLog.Server.Commands;

/// <summary><c>fastlog topic</c>: creates, shows, changes and deletes topics.</summary>
internal static class TopicCommand
{
    /// <summary>The command.</summary>
    public static Command Create() => new(
        "topic", "Create, list, describe, alter and delete topics; add partitions or replicas, delete old records.")
    {
        CreateTopic(),
        ListTopics(),
        DescribeTopics(),
        AlterTopicCommand.Create(),
        DeleteTopicCommand.Create(),
        DeletedTopicCommands.Undelete(),
        DeletedTopicCommands.Purge(),
        AddPartitions(),
        ReplicateCommand.Create(),
        DeleteRecordsCommand.Create(),
        RulesCommand.Create(),
    };

    private static Command CreateTopic()
    {
        var names = Names();
        var (server, json) = (ClientCommand.BootstrapServer(), Json());
        var command = new Command("create", "Create topics.") { names };
        var wanted = new NewTopicOptions(command);
        command.Add(server);
        command.Add(json);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var topic = wanted.In(parsed);
            await using var admin = ClientCommand.Connect(parsed);
            List<CreatedTopic> created = [];
            var exitCode = await SeveralNames.ForEachAsync(parsed, names, CreateAsync, cancellationToken)
                .ConfigureAwait(false);
            if (parsed.GetRequiredValue(names).Length > 1)
            {
                TopicOutput.Created(created, parsed.GetValue(json));
            }
            else if (created is [var only])
            {
                TopicOutput.Created(only, parsed.GetValue(json));
            }

            return exitCode;

            async Task CreateAsync(string name) => created.Add(await admin
                .CreateTopicAsync(topic with { Name = name }, cancellationToken: cancellationToken)
                .ConfigureAwait(false));
        });
        return command;
    }

    private static Command ListTopics()
    {
        var withInternal = new Option<bool>("--internal") { Description = "Also show internal topics." };
        var (server, json) = (ClientCommand.BootstrapServer(), Json());
        var deleted = new Option<bool>("--deleted")
        {
            Description = "List the deleted topics instead, and until when they can be restored.",
        };
        var needing = new Option<int[]>("--needing-broker")
        {
            Description = "List only the deleted topics that cannot be restored without this broker. Repeat it for "
                + "brokers that are removed together.",
            HelpName = "ID",
        };
        var command = new Command("list", "List the topics.") { withInternal, deleted, needing, server, json };
        var troubles = new TroubleOptions();
        troubles.AddTo(command, "List only topics, including internal ones, with partitions that");
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var asked = troubles.In(parsed);
            var leaving = parsed.GetValue(needing) ?? [];
            if (parsed.GetValue(deleted) || leaving.Length > 0)
            {
                var listing = asked.Count > 0
                    ? throw new FormatException("--deleted cannot be combined with a filter for partitions")
                    : leaving.Length > 0 ? admin.ListDeletedTopicsNeedingAsync(leaving, cancellationToken)
                    : admin.ListDeletedTopicsAsync(cancellationToken);
                DeletedTopicCommands.List(await listing.ConfigureAwait(false), parsed.GetValue(json));
                return;
            }

            var topics = await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false);
            if (asked.Count == 0)
            {
                topics = [.. topics.Where(topic => !topic.IsInternal || parsed.GetValue(withInternal))];
            }
            else
            {
                var states = await PartitionState.ReadAsync(admin, topics, cancellationToken).ConfigureAwait(false);
                topics = [.. topics.Where(topic => states[topic.Name].Any(state => asked.Any(state.Has)))];
            }

            var mirrors = await TopicMirrors.ReadNamesAsync(admin, cancellationToken).ConfigureAwait(false);
            TopicOutput.List(topics, parsed.GetValue(json), mirrors: mirrors);
            await EmptyList.ExplainAsync(admin, topics.Count, "topics", cancellationToken).ConfigureAwait(false);
        });
        return command;
    }

    private static Command DescribeTopics()
    {
        var names = new Argument<string[]>("name")
        {
            Description = "The topics. Default: all.",
            HelpName = "NAME",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var (server, json) = (ClientCommand.BootstrapServer(), Json());
        var command = new Command(
            "describe", "Show partitions, leaders, replicas, offsets, tiers and the configs that were set.")
        {
            names, server, json,
        };
        var troubles = new TroubleOptions();
        troubles.AddTo(command, "Show only partitions, including those of internal topics, that");
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var asked = troubles.In(parsed);
            IReadOnlyList<TopicMetadata> topics = parsed.GetValue(names) is { Length: > 0 } named
                ? await Task.WhenAll(named.Distinct().Select(name => admin.DescribeTopicAsync(name, cancellationToken)))
                    .ConfigureAwait(false)
                : [.. (await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false))
                    .Where(topic => !topic.IsInternal || asked.Count > 0)];
            var states = await PartitionState.ReadAsync(admin, topics, cancellationToken).ConfigureAwait(false);
            var mirrors = await TopicMirrors.ReadAsync(admin, cancellationToken).ConfigureAwait(false);
            List<TopicDescription> described = [];
            foreach (var topic in topics)
            {
                var shown = states[topic.Name].Where(state => asked.Count == 0 || asked.Any(state.Has)).ToList();
                if (shown.Count > 0)
                {
                    var description = await TopicDescription.ReadAsync(admin, topic, cancellationToken)
                        .ConfigureAwait(false);
                    described.Add(description with { States = shown, Mirror = mirrors.GetValueOrDefault(topic.Name) });
                }
            }

            TopicOutput.Describe(described, parsed.GetValue(json));
        });
        return command;
    }

    private static Command AddPartitions()
    {
        var name = Name();
        var partitions = new Option<int>("--partitions", "-p")
        {
            Description = "The new total number of partitions. Keys may then go to other partitions than before.",
            HelpName = "N",
            Required = true,
        };
        var server = ClientCommand.BootstrapServer();
        var command = new Command("add-partitions", "Add partitions to a topic.")
        {
            name, partitions, ForceOption.Create(), server,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var count = parsed.GetValue(partitions);
            ForceOption.Protect(parsed, parsed.GetRequiredValue(name));
            await admin
                .CreatePartitionsAsync(parsed.GetRequiredValue(name), count, cancellationToken: cancellationToken)
                .ConfigureAwait(false);
            Console.WriteLine($"topic {parsed.GetValue(name)} has {count} partitions");
        });
        return command;
    }

    private static Argument<string> Name() => new("name") { Description = "The topic.", HelpName = "NAME" };

    private static Argument<string[]> Names() => SeveralNames.Argument("name", "The topics.");

    private static Option<bool> Json() => ClientCommand.Json();
}
