using System.CommandLine;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Share;

/// <summary><c>fastlog share</c>: uses topics as work queues.</summary>
internal static class ShareCommand
{
    /// <summary>The command.</summary>
    public static Command Create() =>
        new("share", "Consume a topic as a queue; list, describe, reset and delete share groups.")
        {
            ShareConsumeCommand.Create(),
            List(),
            Describe(),
            ResetOffsetsCommand.Create(
                "reset", "Reset the start offsets of a share group that has no members.", isShare: true),
            Delete(),
        };

    private static Command List()
    {
        var json = ClientCommand.Json();
        var command = new Command("list", "List share groups.") { ClientCommand.BootstrapServer(), json };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var groups = await admin.ListGroupsAsync(null, ["share"], cancellationToken).ConfigureAwait(false);
            GroupOutput.List(groups, parsed.GetValue(json));
            await EmptyList.ExplainAsync(admin, groups.Count, "groups", cancellationToken).ConfigureAwait(false);
        });
        return command;
    }

    private static Command Describe()
    {
        var (group, json) = (GroupCommand.Group(), ClientCommand.Json());
        var members = new Option<bool>("--members") { Description = "Show the members instead of the partitions." };
        var command = new Command("describe", "Show a share group's lag: its unfinished records in each partition.")
        {
            group, members, ClientCommand.BootstrapServer(), json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            CommandOutput.Write(
                await ShareGroupReport.ReadAsync(admin, parsed.GetRequiredValue(group), cancellationToken)
                    .ConfigureAwait(false),
                parsed.GetValue(json),
                (report, to) => report.WriteTo(to, parsed.GetValue(members)));
        });
        return command;
    }

    private static Command Delete()
    {
        var group = GroupCommand.Group();
        var topics = new Option<string[]>("--topic")
        {
            Description = "Delete only the group's offsets in this topic; may be repeated.",
            HelpName = "TOPIC",
        };
        var command = new Command("delete", "Delete a share group that has no members, or its offsets in some topics.")
        {
            group, topics, ClientCommand.BootstrapServer(),
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var groupId = parsed.GetRequiredValue(group);
            // The broker would delete a consumer group of that name just as well.
            await admin.DescribeShareGroupAsync(groupId, cancellationToken).ConfigureAwait(false);
            if (parsed.GetValue(topics) is { Length: > 0 } names)
            {
                await admin.DeleteShareGroupOffsetsAsync(groupId, names, cancellationToken).ConfigureAwait(false);
                Console.WriteLine($"deleted the offsets of share group {groupId} in {string.Join(", ", names)}");
                return 0;
            }

            await admin.DeleteGroupAsync(groupId, cancellationToken).ConfigureAwait(false);
            Console.WriteLine($"deleted share group {groupId}");
            return 0;
        });
        return command;
    }
}
