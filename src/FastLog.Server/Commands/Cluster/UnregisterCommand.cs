using System.CommandLine;
using FastLog.Server.Commands.Topics;

namespace FastLog.Server.Commands;

/// <summary><c>fastlog cluster unregister</c>: forgets a broker that is gone.</summary>
internal static class UnregisterCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var broker = new Argument<int>("broker") { Description = "The broker's node.id.", HelpName = "BROKER" };
        var address = new ClusterAddress();
        var ignore = DeletedTopicGuard.Ignore();
        var command = new Command("unregister", "Unregister a broker that has stopped permanently.") { broker, ignore };
        address.AddTo(command);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = address.Connect(parsed);
            var id = parsed.GetValue(broker);
            if (parsed.GetValue(ignore))
            {
                await admin.UnregisterBrokerIgnoringDeletedTopicsAsync(id, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                // The controller checks too, but does not know what is left on the disks.
                await DeletedTopicGuard.CheckAsync(admin, id, cancellationToken).ConfigureAwait(false);
                await admin.UnregisterBrokerAsync(id, cancellationToken).ConfigureAwait(false);
            }

            Console.WriteLine($"broker {id} is no longer registered");
        });
        return command;
    }
}
