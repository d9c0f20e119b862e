using System.CommandLine;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Teams;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands;

/// <summary><c>fastlog config</c>: shows and changes configs while the broker runs.</summary>
internal static class ConfigCommand
{
    /// <summary>The command.</summary>
    public static Command Create() => new(
        "config", "Describe, set and delete configs of topics, brokers, loggers, groups and client metrics.")
    {
        Describe(),
        Set(),
        Delete(),
    };

    private static Command Describe()
    {
        var target = new ConfigTarget();
        var all = new Option<bool>("--all") { Description = "Also show configs that are not set, with their defaults." };
        var (address, json) = (new ClusterAddress(), ClientCommand.Json());
        var command = new Command("describe", "Show the configs that were set.") { all, json };
        address.AddTo(command);
        target.AddTo(command);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var (type, name) = target.From(parsed);
            await using var admin = address.Connect(parsed);
            var configs = await admin.DescribeConfigsAsync(type, name, cancellationToken).ConfigureAwait(false);
            ConfigOutput.Describe(
                type, name, [.. configs.Where(config => parsed.GetValue(all) || ConfigOutput.IsOwn(type, config))], parsed.GetValue(json));
        });
        return command;
    }

    private static Command Set()
    {
        var pairs = new Argument<string[]>("key=value")
        {
            Description = "The configs to set. Times and sizes may have a unit, such as retention.ms=7d.",
            HelpName = "KEY=VALUE",
            Arity = ArgumentArity.OneOrMore,
        };
        return Change(
            new Command("set", "Set configs. They take effect at once and survive a restart.") { pairs },
            parsed =>
            [
                .. parsed.GetRequiredValue(pairs)
                    .Select(text => KeyValueText.ParseConfig(text, "set"))
                    .Select(pair => new ConfigChange(pair.Key, ConfigChangeKind.Set, pair.Value)),
            ]);
    }

    private static Command Delete()
    {
        var keys = new Argument<string[]>("key")
        {
            Description = "The configs to delete.",
            HelpName = "KEY",
            Arity = ArgumentArity.OneOrMore,
        };
        return Change(
            new Command("delete", "Delete configs, so that the value they override applies again.") { keys },
            parsed => [.. parsed.GetRequiredValue(keys).Select(key => new ConfigChange(key, ConfigChangeKind.Delete, null))]);
    }

    private static Command Change(Command command, Func<ParseResult, IReadOnlyList<ConfigChange>> changesIn)
    {
        var target = new ConfigTarget();
        var dryRun = new Option<bool>("--dry-run") { Description = "Check the change without making it." };
        var address = new ClusterAddress();
        command.Options.Add(dryRun);
        address.AddTo(command);
        target.AddTo(command);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var (type, name) = target.From(parsed);
            var (changes, isDryRun) = (changesIn(parsed), parsed.GetValue(dryRun));
            await using var admin = address.Connect(parsed);
            var notSet = await ConfigOverrides.FindNotSetAsync(admin, type, name, changes, cancellationToken)
                .ConfigureAwait(false);
            await admin.IncrementalAlterConfigsAsync(type, name, changes, isDryRun, cancellationToken).ConfigureAwait(false);
            ConfigOutput.Changed(type, name, changes, isDryRun, notSet: notSet);
            Notices.Tell(await MirroredConfigs.FindUndoneAsync(admin, type, name, changes, cancellationToken)
                .ConfigureAwait(false));
        });
        return command;
    }
}
