using System.CommandLine;
using System.CommandLine.Parsing;

namespace FastLog.Server.Commands;

/// <summary>Options for partitions that need somebody's attention. Each has kafka-topics' name too.</summary>
internal sealed class TroubleOptions
{
    private readonly List<(PartitionTrouble Trouble, Option<bool> Option)> _options = [];

    /// <summary>Gives a command the options.</summary>
    /// <param name="command">The command.</param>
    /// <param name="shown">How the descriptions begin: what is shown of partitions that ...</param>
    public void AddTo(Command command, string shown)
    {
        Add(
            PartitionTrouble.UnderReplicated,
            "under-replicated",
            "under-replicated-partitions",
            "have replicas that are out of sync");
        Add(PartitionTrouble.Offline, "offline", "unavailable-partitions", "have no leader");
        Add(
            PartitionTrouble.UnderMinIsr,
            "under-min-isr",
            "under-min-isr-partitions",
            "reject acks=all, with fewer in-sync replicas than min.insync.replicas");
        Add(
            PartitionTrouble.AtMinIsr,
            "at-min-isr",
            "at-min-isr-partitions",
            "would reject acks=all if one more replica fell out of sync");

        void Add(PartitionTrouble trouble, string name, string kafkasName, string what)
        {
            var option = new Option<bool>($"--{name}", $"--{kafkasName}") { Description = $"{shown} {what}." };
            _options.Add((trouble, option));
            command.Add(option);
        }
    }

    /// <summary>Whether a command line has any of the options.</summary>
    public bool AreGiven(CommandResult result) =>
        _options.Exists(item => result.GetResult(item.Option) is { Implicit: false });

    /// <summary>What was asked for; a partition with any of it is shown.</summary>
    public IReadOnlyList<PartitionTrouble> In(ParseResult parsed) =>
        [.. _options.Where(item => parsed.GetValue(item.Option)).Select(item => item.Trouble)];
}
