using System.CommandLine;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Usage;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Topics;

/// <summary><c>fastlog topic delete</c>.</summary>
internal static class DeleteTopicCommand
{
    public static Command Create()
    {
        var (names, yes) = (SeveralNames.Argument("name", "The topics."), Confirmation.Yes());
        var purge = new Option<bool>("--purge") { Description = "Erase them at once: they cannot be restored." };
        var command = new Command("delete", "Delete topics. At a terminal, show who has lately used them, and ask.")
        {
            names, purge, yes, ForceOption.Create(), ClientCommand.BootstrapServer(),
        };
        command.SetRun(Confirmation.FailIfInterrupted(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var mirrors = await TopicMirrors.ReadNamesAsync(admin, cancellationToken).ConfigureAwait(false);
            var (purges, wasDeclined) = (parsed.GetValue(purge), false);
            HashSet<string> deleted = [];
            var earlier = await ListKeptAsync(admin, cancellationToken).ConfigureAwait(false);
            var exitCode = await SeveralNames.ForEachAsync(parsed, names, DeleteAsync, cancellationToken)
                .ConfigureAwait(false);
            var kept = deleted.Count == 0 ? [] : await ListKeptAsync(admin, cancellationToken).ConfigureAwait(false);
            Notices.Tell(kept.ExceptBy(earlier.Select(topic => topic.Id), topic => topic.Id)
                .Where(topic => deleted.Contains(topic.Name))
                .Select(topic => topic.Problem is null
                    ? $"'fastlog topic undelete {topic.Name}' restores it until {TimeText.Show(topic.ExpiresMs)}"
                    : $"topic {topic.Name} cannot be restored now: {topic.Problem}"));
            return wasDeclined ? CommandLine.FailedExitCode : exitCode;

            async Task DeleteAsync(string name)
            {
                ForceOption.Protect(parsed, name);
                if (purges && earlier.Any(topic => topic.Name == name))
                {
                    Notices.Tell([$"a topic {name} that was deleted earlier stays: 'fastlog topic purge' erases it"]);
                }

                var id = Confirmation.IsNeeded(parsed, yes)
                    ? await AskAsync(admin, name, purges, cancellationToken).ConfigureAwait(false)
                    : Guid.Empty;
                if (id is null)
                {
                    wasDeclined = true;
                    return;
                }

                await admin.DeleteTopicByIdAsync(name, id.Value, purges, cancellationToken).ConfigureAwait(false);
                deleted.Add(name);
                Console.WriteLine($"deleted topic {name}");
                if (mirrors.TryGetValue(name, out var mirror) && mirror.Length > 0)
                {
                    Notices.Tell([$"if its source still has topic {name}, mirror {mirror} will copy it again, "
                        + "unless you exclude the topic from the mirror"]);
                }
            }
        }));
        return command;
    }

    /// <returns>The id of the topic that may be deleted; null for none.</returns>
    private static async Task<Guid?> AskAsync(
        AdminClient admin, string name, bool purges, CancellationToken cancellationToken)
    {
        var plan = await TopicDeletion.PlanAsync(admin, name, purges, cancellationToken).ConfigureAwait(false);
        var lines = await TopicUsers.DescribeAsync(admin, name, cancellationToken).ConfigureAwait(false);
        var isConfirmed = await Confirmation.AskAsync(
                [$"topic {name}:", .. lines.DefaultIfEmpty("no recent use was found").Select(line => $"  {line}")],
                plan.KeptMs switch
                {
                    null => $"Delete topic {name}?",
                    0 => $"Erase topic {name} for good?",
                    { } keptMs => $"Delete topic {name}? It can be restored for {Age.Show(keptMs)}.",
                },
                cancellationToken).ConfigureAwait(false)
            && Confirmation.StillHolds(
                plan.Preview,
                (await TopicDeletion.PlanAsync(admin, name, purges, cancellationToken).ConfigureAwait(false)).Preview,
                $"topic {name} was not deleted: it was created again, or its mirror or time for a restore has changed");
        return isConfirmed ? plan.TopicId : null;
    }

    // It only adds notices, so its failure neither stops a deletion nor makes one look failed.
    private static async Task<IReadOnlyList<DeletedTopic>> ListKeptAsync(
        AdminClient admin, CancellationToken cancellationToken)
    {
        try
        {
            return await admin.ListDeletedTopicsAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (KafkaException)
        {
            return [];
        }
    }
}
