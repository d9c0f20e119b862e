using System.CommandLine;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Server.Commands.Topics;

namespace FastLog.Server.Commands.Scripts;

/// <summary><c>kafka-topics</c>: what <c>fastlog topic</c> does, with Kafka's options and in its words.</summary>
internal sealed class TopicsScript
{
    private readonly Option<bool> _list = Flag("--list", "List topics.");
    private readonly Option<bool> _create = Flag("--create", "Create a topic.");
    private readonly Option<bool> _describe = Flag("--describe", "Show topics and their partitions.");
    private readonly Option<bool> _alter = Flag("--alter", "Raise the number of partitions to --partitions.");
    private readonly Option<bool> _delete = Flag("--delete", "Delete topics.");
    private readonly Option<bool> _ifExists = Flag("--if-exists", "Succeed when no topic matches.");
    private readonly Option<bool> _ifNotExists = Flag("--if-not-exists", "Succeed when the topic exists already.");
    private readonly Option<bool> _excludeInternal = Flag("--exclude-internal", "Leave internal topics out.");
    private readonly Option<bool> _overrides = Flag("--topics-with-overrides", "Show only topics that have configs.");
    private readonly Option<string?> _topic = new("--topic")
    {
        Description = "The topic; except with --create, a regular expression.",
        HelpName = "NAME",
    };

    private readonly TroubleOptions _troubles = new();
    private readonly NewTopicOptions _wanted;

    private TopicsScript(Command command)
    {
        Option<bool>[] actions = [_list, _describe, _create, _alter, _delete];
        Option[] others =
            [_topic, _ifExists, _ifNotExists, _excludeInternal, _overrides, ClientCommand.BootstrapServer()];
        foreach (var option in actions.Concat(others))
        {
            command.Add(option);
        }

        _wanted = new NewTopicOptions(command);
        _troubles.AddTo(command, "Show only partitions that");
        command.Validators.Add(result =>
        {
            if (actions.Count(Has) != 1)
            {
                result.AddError("give exactly one of --list, --describe, --create, --alter and --delete");
            }
            else if (!Has(_list) && !Has(_describe) && !Has(_topic))
            {
                result.AddError("--topic is missing");
            }
            else if (!Has(_create) && (Names("--config") || Names("--replica-assignment")
                || Names("--replication-factor")))
            {
                result.AddError("--config, --replication-factor and --replica-assignment go only with --create");
            }
            else if (Has(_alter) && !Names("--partitions"))
            {
                result.AddError("--partitions is missing");
            }
            else if (Has(_delete) && (Names("--partitions") || Has(_overrides) || _troubles.AreGiven(result)))
            {
                result.AddError("--delete deletes whole topics by name, and takes neither --partitions nor a filter");
            }

            bool Has(Option option) => result.GetResult(option) is { Implicit: false };

            bool Names(string name) => Has(command.Options.First(option => option.Name == name));
        });
    }

    /// <summary>Makes a command this script.</summary>
    public static void AddTo(Command command) => command.SetScript(new TopicsScript(command).RunAsync);

    private static Option<bool> Flag(string name, string description) => new(name) { Description = description };

    // As a regular expression, the name orders.eu also matches orders-eu, which its writer hardly means.
    private static void RefuseLookalikes(string given, List<TopicMetadata> topics)
    {
        var names = given.Trim('"', '\'').Split(',', StringSplitOptions.TrimEntries);
        var isPlain = names.All(name => name.All(one => char.IsAsciiLetterOrDigit(one) || "._- ".Contains(one)));
        if (isPlain && topics.Find(topic => !names.Contains(topic.Name)) is { } other)
        {
            throw new KafkaException(
                ErrorCode.InvalidRequest,
                $"'{given}' is a regular expression that also matches topic {other.Name}, so nothing was changed: "
                + "write [.] for a dot, or (.) for any character");
        }
    }

    private static void Write(string topic, PartitionState state, LeaderCandidates? candidates)
    {
        var partition = state.Partition;
        var moves = state.AddingReplicas.Count + state.RemovingReplicas.Count == 0
            ? ""
            : $"\tAdding Replicas: {Ids(state.AddingReplicas)}\tRemoving Replicas: {Ids(state.RemovingReplicas)}";
        Console.WriteLine(
            $"\tTopic: {topic}\tPartition: {partition.Index}"
            + $"\tLeader: {(partition.LeaderId < 0 ? "none" : $"{partition.LeaderId}")}"
            + $"\tReplicas: {Ids(partition.Replicas)}\tIsr: {Ids(partition.Isr)}{moves}"
            + $"\tElr: {Ids(state.EligibleLeaders)}\tLastKnownElr: {Ids(candidates?.LastKnown ?? [])}");

        static string Ids(IEnumerable<int> ids) => string.Join(',', ids);
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        await using var admin = ClientCommand.Connect(parsed);
        try
        {
            await ScriptClient.WaitAsync(admin, parsed, cancellationToken).ConfigureAwait(false);
            await (parsed.GetValue(_create)
                ? CreateAsync(admin, parsed, cancellationToken)
                : ActOnMatchesAsync(admin, parsed, cancellationToken)).ConfigureAwait(false);
            return 0;
        }
        catch (KafkaException e)
        {
            // On stdout, where Kafka prints it and scripts look for it.
            Console.WriteLine($"Error while executing topic command : {e.Message}");
            return CommandLine.FailedExitCode;
        }
    }

    private async Task CreateAsync(AdminClient admin, ParseResult parsed, CancellationToken cancellationToken)
    {
        var topic = _wanted.In(parsed) with { Name = parsed.GetValue(_topic)! };
        try
        {
            await admin.CreateTopicAsync(topic, cancellationToken: cancellationToken).ConfigureAwait(false);
            Console.WriteLine($"Created topic {topic.Name}.");
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.TopicAlreadyExists)
        {
            if (!parsed.GetValue(_ifNotExists))
            {
                throw new KafkaException(e.ErrorCode, $"Topic '{topic.Name}' already exists.", e);
            }
        }
    }

    private async Task ActOnMatchesAsync(AdminClient admin, ParseResult parsed, CancellationToken cancellationToken)
    {
        // Kafka takes a list with commas too, and quotation marks that a shell left in.
        var given = parsed.GetValue(_topic);
        var text = given?.Replace(',', '|').Replace(" ", "", StringComparison.Ordinal).Trim('"', '\'') ?? ".*";
        var topics = await new TopicPattern([text])
            .FindAsync(admin, !parsed.GetValue(_excludeInternal), cancellationToken).ConfigureAwait(false);
        if (parsed.GetValue(_list))
        {
            Console.WriteLine(string.Join('\n', topics.Select(topic => topic.Name)));
        }
        else if (topics.Count == 0)
        {
            if (given is not null && !parsed.GetValue(_ifExists))
            {
                throw new KafkaException(
                    ErrorCode.UnknownTopicOrPartition, $"Topic '{given}' does not exist as expected");
            }
        }
        else if (parsed.GetValue(_describe))
        {
            await DescribeAsync(admin, topics, parsed, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            RefuseLookalikes(given!, topics);
            topics.ForEach(topic =>
                InternalTopics.Protect(topic.Name, isForced: false, "--force to the same command of fastlog topic"));
            var count = _wanted.In(parsed).PartitionsCount;
            foreach (var topic in topics)
            {
                await (parsed.GetValue(_delete)
                    ? admin.DeleteTopicAsync(topic.Name, cancellationToken)
                    : admin.CreatePartitionsAsync(topic.Name, count, cancellationToken: cancellationToken))
                    .ConfigureAwait(false);
            }
        }
    }

    private async Task DescribeAsync(
        AdminClient admin, List<TopicMetadata> topics, ParseResult parsed, CancellationToken cancellationToken)
    {
        var (asked, onlyOverrides) = (_troubles.In(parsed), parsed.GetValue(_overrides));
        var states = await PartitionState.ReadAsync(admin, topics, cancellationToken).ConfigureAwait(false);
        var candidates = await admin.ListLeaderCandidatesAsync([.. states.Keys], cancellationToken)
            .ConfigureAwait(false);
        foreach (var topic in topics)
        {
            var all = await admin.DescribeConfigsAsync(ConfigResourceType.Topic, topic.Name, cancellationToken)
                .ConfigureAwait(false);
            var configs = all.Where(config => config.Source != ConfigSource.Default).ToList();
            if (asked.Count == 0 && (!onlyOverrides || configs.Count > 0))
            {
                var first = states[topic.Name][0];
                Console.WriteLine(
                    $"Topic: {topic.Name}\tTopicId: {UuidText.Format(topic.Id)}"
                    + $"\tPartitionCount: {topic.Partitions.Count}"
                    + $"\tReplicationFactor: {first.Partition.Replicas.Count - first.AddingReplicas.Count}"
                    + $"\tConfigs: {string.Join(',', configs.Select(config => $"{config.Name}={config.Value}"))}");
            }

            foreach (var state in states[topic.Name])
            {
                if (!onlyOverrides && (asked.Count == 0 || asked.Any(state.Has)))
                {
                    Write(topic.Name, state, candidates.GetValueOrDefault(new(topic.Name, state.Partition.Index)));
                }
            }
        }
    }
}
