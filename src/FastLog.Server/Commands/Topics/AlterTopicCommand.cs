using System.CommandLine;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Teams;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands;

/// <summary><c>fastlog topic alter</c>: changes the configs and the number of partitions of topics.</summary>
internal static class AlterTopicCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var names = SeveralNames.Argument("name", "The topics.");
        var partitions = new Option<int?>("--partitions", "-p")
        {
            Description = "The new total number of partitions. Keys may then go to other partitions than before.",
            HelpName = "N",
        };
        var set = new Option<string[]>("--config", "-c")
        {
            Description = "A config to set, such as retention.ms=7d; may be repeated.",
            HelpName = "key=value",
        };
        var deleted = new Option<string[]>("--delete-config")
        {
            Description = "A config to delete, so that the broker's value applies again; may be repeated.",
            HelpName = "key",
        };
        var dryRun = new Option<bool>("--dry-run") { Description = "Check the change without making it." };
        var command = new Command("alter", "Change the configs or the number of partitions of topics.")
        {
            names, partitions, set, deleted, dryRun, ForceOption.Create(), ClientCommand.BootstrapServer(),
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            ConfigChange[] changes =
            [
                .. parsed.GetValue(set)!.Select(text => KeyValueText.ParseConfig(text, set.Name))
                    .Select(pair => new ConfigChange(pair.Key, ConfigChangeKind.Set, pair.Value)),
                .. parsed.GetValue(deleted)!.Select(key => new ConfigChange(key, ConfigChangeKind.Delete, null)),
            ];
            var (count, isDryRun) = (parsed.GetValue(partitions), parsed.GetValue(dryRun));
            if (changes.Length == 0 && count is null)
            {
                throw new FormatException("nothing to change: give --partitions, --config or --delete-config");
            }

            await using var admin = ClientCommand.Connect(parsed);
            return await SeveralNames.ForEachAsync(parsed, names, AlterAsync, cancellationToken).ConfigureAwait(false);

            async Task AlterAsync(string topic)
            {
                // The change takes two requests. Both are checked first, so that a mistake changes nothing.
                await RequestAsync(topic, validateOnly: true).ConfigureAwait(false);
                var notSet = await ConfigOverrides
                    .FindNotSetAsync(admin, ConfigResourceType.Topic, topic, changes, cancellationToken)
                    .ConfigureAwait(false);
                if (!isDryRun)
                {
                    await RequestAsync(topic, validateOnly: false).ConfigureAwait(false);
                }

                ConfigOutput.Changed(ConfigResourceType.Topic, topic, changes, isDryRun, notSet: notSet);
                Notices.Tell(await MirroredConfigs
                    .FindUndoneAsync(admin, ConfigResourceType.Topic, topic, changes, cancellationToken)
                    .ConfigureAwait(false));
                if (count is not null)
                {
                    Console.WriteLine($"topic {topic} {(isDryRun ? "could have" : "has")} {count} partitions");
                }
            }

            async Task RequestAsync(string topic, bool validateOnly)
            {
                if (changes.Length > 0)
                {
                    await admin.IncrementalAlterConfigsAsync(
                            ConfigResourceType.Topic, topic, changes, validateOnly, cancellationToken)
                        .ConfigureAwait(false);
                }

                if (count is { } total)
                {
                    ForceOption.Protect(parsed, topic);
                    await admin.CreatePartitionsAsync(topic, total, validateOnly, cancellationToken)
                        .ConfigureAwait(false);
                }
            }
        });
        return command;
    }
}
