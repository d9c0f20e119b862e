using System.CommandLine;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands;

/// <summary><c>fastlog group remove-member</c>: frees a member's partitions before its session ends.</summary>
internal static class RemoveMemberCommand
{
    public static Command Create()
    {
        var group = GroupCommand.Group();
        var members = SeveralNames.Argument(
            "member", "Member ids or instance ids, as 'group describe --members' shows them.", "MEMBER");
        var command = new Command(
            "remove-member", "Remove members from a group. A consumer that still runs joins again.")
        {
            group, members, ClientCommand.BootstrapServer(),
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var groupId = parsed.GetRequiredValue(group);
            return await SeveralNames.ForEachAsync(parsed, members, RemoveAsync, cancellationToken)
                .ConfigureAwait(false);

            async Task RemoveAsync(string member)
            {
                await admin.RemoveGroupMemberAsync(groupId, member, cancellationToken).ConfigureAwait(false);
                Console.WriteLine(ShownText.Of($"removed member {member} from group {groupId}"));
            }
        });
        return command;
    }
}
