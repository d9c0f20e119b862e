using System.CommandLine;
using FastLog.Client;

namespace FastLog.Server.Commands.Topics;

/// <summary>Fails a step of a broker's removal while a deleted topic cannot be restored without that broker.</summary>
internal static class DeletedTopicGuard
{
    public static Option<bool> Ignore() => new("--ignore-deleted-topics")
    {
        Description = "Succeed although deleted topics cannot be restored without this broker.",
    };

    /// <exception cref="InvalidDataException">A deleted topic needs the broker.</exception>
    public static async Task CheckAsync(AdminClient admin, int brokerId, CancellationToken cancellationToken)
    {
        var topics = await admin.ListDeletedTopicsNeedingAsync([brokerId], cancellationToken).ConfigureAwait(false);
        if (topics.Count > 0)
        {
            using var table = new StringWriter();
            DeletedTopicCommands.List(topics, isJson: false, table);
            throw new InvalidDataException(
                $"these deleted topics need broker {brokerId}, because no other running and uncordoned broker has "
                + "their records: restore or purge them, wait until they expire, or add --ignore-deleted-topics"
                + $"{Environment.NewLine}{table}".TrimEnd());
        }
    }
}
