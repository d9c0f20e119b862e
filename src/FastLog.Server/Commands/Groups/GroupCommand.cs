using System.CommandLine;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Groups;
using FastLog.Protocol;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands;

/// <summary><c>fastlog group</c>: shows groups and their lag, moves their offsets, deletes them.</summary>
internal static class GroupCommand
{
    /// <summary>The command.</summary>
    public static Command Create() => new("group", "List, describe and delete consumer groups; reset their offsets.")
    {
        List(),
        Describe(),
        ResetOffsetsCommand.Create(),
        Delete(),
        RemoveMemberCommand.Create(),
    };

    internal static Argument<string> Group() => new("group") { Description = "The group.", HelpName = "GROUP" };

    private static Command List()
    {
        var states = new Option<string[]>("--state")
        {
            Description = "Only groups in this state, such as Stable or Empty; may be repeated.",
            HelpName = "STATE",
            DefaultValueFactory = _ => [],
        };
        var types = new Option<string[]>("--type")
        {
            Description = "Only groups of this type; may be repeated.",
            HelpName = "classic|consumer|streams",
            DefaultValueFactory = _ => [],
        };
        var lag = new Option<bool>("--lag") { Description = "Show each group's lag, topics and trend too." };
        var (server, json) = (ClientCommand.BootstrapServer(), ClientCommand.Json());
        var command = new Command("list", "List groups.") { states, types, lag, server, json };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var groups = await admin.ListGroupsAsync(parsed.GetValue(states), parsed.GetValue(types), cancellationToken)
                .ConfigureAwait(false);
            if (parsed.GetValue(lag))
            {
                await ListWithLagAsync(admin, groups, parsed.GetValue(json), cancellationToken).ConfigureAwait(false);
            }
            else
            {
                GroupOutput.List(groups, parsed.GetValue(json));
            }

            await EmptyList.ExplainAsync(admin, groups.Count, "groups", cancellationToken).ConfigureAwait(false);
            var partitions = await OffsetsTopic.PartitionsAsync(admin, cancellationToken).ConfigureAwait(false);
            if (partitions.Count(partition => partition.LeaderId < 0) is > 0 and var offline)
            {
                Notices.Tell([$"groups may be missing: {offline} of {Plural.Partitions(partitions.Count)} of "
                    + $"{InternalTopics.ConsumerOffsets} {(offline == 1 ? "has" : "have")} no leader"]);
            }
        });
        return command;
    }

    private static async Task ListWithLagAsync(
        AdminClient admin, IReadOnlyList<GroupListing> groups, bool isJson, CancellationToken cancellationToken)
    {
        var surveyed = await GroupSurvey.ReadAsync(admin, cancellationToken).ConfigureAwait(false);
        var shown = surveyed.IntersectBy(groups.Select(group => group.GroupId), one => one.Group.GroupId).ToList();
        var outlooks = await admin.DescribeGroupOutlooksAsync(shown.Select(one => one.Group.GroupId), cancellationToken)
            .ConfigureAwait(false);
        GroupOutput.ListWithLag(shown, outlooks, isJson);
        var read = shown.SelectMany(group => group.Topics.Keys).ToHashSet();
        Notices.Tell((await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false))
            .Where(topic => read.Contains(topic.Name) && topic.Partitions.Any(partition => partition.LeaderId < 0))
            .Select(topic => $"the lag may be higher: a partition of {topic.Name} has no leader"));
        Notices.Tell(shown.Where(one => one.IsPartial).Select(
            one => $"the lag of group {one.Group.GroupId} leaves out partitions "
                + (one.Group.Type == "share" ? "that no worker has begun, or " : "")
                + "whose end offsets could not be read"));
    }

    private static Command Describe()
    {
        var group = Group();
        var members = new Option<bool>("--members") { Description = "Show the members instead of the partitions." };
        var state = new Option<bool>("--state") { Description = "Show only the state." };
        var rebalances = new Option<bool>("--rebalances") { Description = "Show the last rebalances and why." };
        var (server, json) = (ClientCommand.BootstrapServer(), ClientCommand.Json());
        var command = new Command(
            "describe", "Show a group's lag and its trend, and the offsets and member of each partition.")
        {
            group, members, state, rebalances, server, json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var view = parsed.GetValue(state) ? GroupView.State
                : parsed.GetValue(members) ? GroupView.Members
                : parsed.GetValue(rebalances) ? GroupView.Rebalances
                : GroupView.Lag;
            var report = await GroupReport.ReadAsync(admin, parsed.GetRequiredValue(group), cancellationToken)
                .ConfigureAwait(false);
            GroupOutput.Describe(report, view, parsed.GetValue(json));
            Notices.Tell(report.Lag.Partitions.Where(item => item.Problem is not null).Select(item =>
                $"the lag is unknown: {item.Problem}"));
        });
        return command;
    }

    private static Command Delete()
    {
        var groups = SeveralNames.Argument("group", "The groups.", "GROUP");
        var topics = new Option<string[]>("--topic")
        {
            Description = "Delete only the offsets of this topic (T) or of some of its partitions (T:0,1); may be repeated.",
            HelpName = "T[:0,1]",
            DefaultValueFactory = _ => [],
        };
        var server = ClientCommand.BootstrapServer();
        var command = new Command("delete", "Delete groups that have no members, or some of their offsets.")
        {
            groups, topics, server,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var wanted = parsed.GetValue(topics)!.Select(TopicPartitions.Parse).ToList();
            return await SeveralNames
                .ForEachAsync(parsed, groups, wanted.Count == 0 ? DeleteAsync : DeleteOffsetsAsync, cancellationToken)
                .ConfigureAwait(false);

            async Task DeleteAsync(string groupId)
            {
                await admin.DeleteGroupAsync(groupId, cancellationToken).ConfigureAwait(false);
                Console.WriteLine($"deleted group {groupId}");
            }

            async Task DeleteOffsetsAsync(string groupId)
            {
                var committed = await admin.ListGroupOffsetsAsync([groupId], cancellationToken).ConfigureAwait(false);
                var known = committed[groupId].Keys.ToLookup(one => one.Topic, one => one.Partition);
                if (known.Count == 0)
                {
                    await RefuseShareGroupAsync(admin, groupId, cancellationToken).ConfigureAwait(false);
                }

                var partitions = wanted.SelectMany(topic => Find(groupId, topic, known)).Distinct().ToList();
                await admin.DeleteGroupOffsetsAsync(groupId, partitions, cancellationToken).ConfigureAwait(false);
                Console.WriteLine($"deleted the offsets of {Plural.Partitions(partitions.Count)} of group {groupId}");
            }
        });
        return command;
    }

    // A mistyped topic or partition must not pass for one whose offsets were deleted.
    private static IEnumerable<TopicAndPartition> Find(
        string groupId, (string Topic, IReadOnlyList<int> Partitions) wanted, ILookup<string, int> committed)
    {
        var (topic, numbers) = wanted;
        var lacking = committed.Contains(topic)
            ? numbers.Except(committed[topic]).Select(number => $"{topic}-{number}").FirstOrDefault()
            : $"topic {topic}";
        return lacking is null
            ? (numbers.Count > 0 ? numbers : committed[topic]).Select(number => new TopicAndPartition(topic, number))
            : throw new KafkaException(
                ErrorCode.ResourceNotFound,
                $"group {groupId} has no offset for {lacking}, so nothing was deleted: "
                + $"'fastlog group describe {groupId}' shows its offsets");
    }

    // A share group has no committed offsets, and another command deletes what it has instead.
    private static async Task RefuseShareGroupAsync(
        AdminClient admin, string groupId, CancellationToken cancellationToken)
    {
        try
        {
            await admin.DescribeShareGroupAsync(groupId, cancellationToken).ConfigureAwait(false);
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.GroupIdNotFound)
        {
            return;
        }

        throw new KafkaException(
            ErrorCode.GroupIdNotFound, $"group {groupId} is a share group: use 'fastlog share delete'");
    }
}
