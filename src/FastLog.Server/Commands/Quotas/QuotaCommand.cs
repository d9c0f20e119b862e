using System.CommandLine;
using FastLog.Operations;

namespace FastLog.Server.Commands.Quotas;

/// <summary><c>fastlog quota</c>: shows and changes what clients are limited to.</summary>
internal static class QuotaCommand
{
    /// <summary>The command.</summary>
    public static Command Create() => new(
        "quota", "List, set and delete quotas of users, client ids and addresses.")
    {
        List(),
        Set(),
        Delete(),
    };

    private static Command List()
    {
        var (target, json) = (new QuotaTarget(), ClientCommand.Json());
        var command = new Command("list", "List all quotas, or those of the given user, client id or address.")
        {
            ClientCommand.BootstrapServer(),
            json,
        };
        target.AddTo(command, isRequired: false);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var quotas = await admin
                .DescribeClientQuotasAsync(target.From(parsed), cancellationToken).ConfigureAwait(false);
            QuotaOutput.List(quotas, parsed.GetValue(json));
        });
        return command;
    }

    private static Command Set()
    {
        var pairs = new Argument<string[]>("quota=value")
        {
            Description = "The quotas to set. For users and client ids: producer_byte_rate and consumer_byte_rate "
                + "(bytes per second per broker), request_percentage (percent of one core), controller_mutation_rate "
                + "(partitions per second). For addresses: connection_creation_rate (connections per second).",
            HelpName = "QUOTA=VALUE",
            Arity = ArgumentArity.OneOrMore,
        };
        return Change(
            new Command("set", "Set quotas. They take effect at once and survive a restart.") { pairs },
            parsed => parsed.GetRequiredValue(pairs).Select(text => KeyValueText.Parse(text, "set")).ToDictionary(
                pair => pair.Key,
                pair => (double?)ConfigAmounts.ToLimit(pair.Key, pair.Value),
                StringComparer.Ordinal));
    }

    private static Command Delete()
    {
        var keys = new Argument<string[]>("quota")
        {
            Description = "The quotas to delete.",
            HelpName = "QUOTA",
            Arity = ArgumentArity.OneOrMore,
        };
        return Change(
            new Command("delete", "Delete quotas. The next matching default then applies, if there is one.") { keys },
            parsed => parsed.GetRequiredValue(keys)
                .ToDictionary(key => key, _ => (double?)null, StringComparer.Ordinal));
    }

    private static Command Change(Command command, Func<ParseResult, Dictionary<string, double?>> changesIn)
    {
        var target = new QuotaTarget();
        var dryRun = new Option<bool>("--dry-run") { Description = "Check the change without making it." };
        command.Add(dryRun);
        command.Add(ClientCommand.BootstrapServer());
        target.AddTo(command, isRequired: true);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var (entity, changes, isDryRun) = (target.From(parsed), changesIn(parsed), parsed.GetValue(dryRun));
            await using var admin = ClientCommand.Connect(parsed);
            if (changes.Values.Any(limit => limit is not null))
            {
                await QuotaMistakes.CheckAsync(admin, entity, cancellationToken).ConfigureAwait(false);
            }

            await admin.AlterClientQuotasAsync(entity, changes, isDryRun, cancellationToken).ConfigureAwait(false);
            QuotaOutput.Changed(entity, changes, isDryRun);
        });
        return command;
    }
}
