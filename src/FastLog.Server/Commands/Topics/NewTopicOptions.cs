using System.CommandLine;
using FastLog.Client;

namespace FastLog.Server.Commands.Topics;

/// <summary>The options that say what a new topic is like, for <c>topic create</c> and <c>kafka-topics</c>.</summary>
internal sealed class NewTopicOptions
{
    private const short BrokersDefault = -1;

    private readonly Option<int?> _partitions = new("--partitions", "-p")
    {
        Description = "The number of partitions. Default: the broker's num.partitions.",
        HelpName = "N",
    };

    private readonly Option<short?> _replicationFactor = new("--replication-factor", "-r")
    {
        Description = "The number of replicas of each partition. Default: the cluster's choice, usually 3.",
        HelpName = "N",
    };

    private readonly Option<string?> _assignment = new("--replica-assignment")
    {
        Description = "The brokers of each partition, leader first, instead of --partitions and --replication-factor: "
            + "1:2,2:3 puts partition 0 on brokers 1 and 2, and partition 1 on brokers 2 and 3.",
        HelpName = "ID:ID,...",
    };

    private readonly Option<string[]> _configs = new("--config", "-c")
    {
        Description =
            "A topic config that overrides the broker's default, such as retention.ms=7d; may be repeated.",
        HelpName = "key=value",
        DefaultValueFactory = _ => [],
    };

    /// <summary>Gives a command the options.</summary>
    public NewTopicOptions(Command command)
    {
        command.Add(_partitions);
        command.Add(_replicationFactor);
        command.Add(_assignment);
        command.Add(_configs);
        command.Validators.Add(result =>
        {
            if (result.GetResult(_assignment) is not null
                && (result.GetResult(_partitions) ?? result.GetResult(_replicationFactor)) is not null)
            {
                result.AddError("--replica-assignment cannot be combined with --partitions or --replication-factor");
            }
        });
    }

    /// <summary>The topic that a command line asks for, still without its name.</summary>
    public NewTopic In(ParseResult parsed) => new(
        "", parsed.GetValue(_partitions) ?? BrokersDefault, parsed.GetValue(_replicationFactor) ?? BrokersDefault)
    {
        Configs = parsed.GetValue(_configs)!.Select(text => KeyValueText.ParseConfig(text, "--config"))
            .ToDictionary(),
        Replicas = ReplicaAssignment.Parse(parsed.GetValue(_assignment)),
    };
}
