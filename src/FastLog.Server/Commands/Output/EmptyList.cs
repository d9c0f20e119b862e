using FastLog.Client;
using FastLog.Security.Authorization;

namespace FastLog.Server.Commands.Output;

/// <summary>Brokers silently leave out what a user may not describe, so an empty list does not show that there is
/// nothing.</summary>
internal static class EmptyList
{
    /// <summary>Says so on stderr if a list is empty and the user is no administrator of the cluster.</summary>
    public static async Task ExplainAsync(
        AdminClient admin, int count, string things, CancellationToken cancellationToken)
    {
        try
        {
            if (count == 0
                && !await admin.MayOnClusterAsync(AclOperation.Alter, cancellationToken).ConfigureAwait(false))
            {
                Notices.Tell([$"only the {things} that your ACLs let you describe are listed"]);
            }
        }
        catch (KafkaException)
        {
            // The list itself has been read, so the command has not failed.
        }
    }
}
