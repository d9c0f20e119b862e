using System.CommandLine;
using FastLog.Configs;
using FastLog.Operations;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Topics;

/// <summary><c>fastlog topic rules</c>: what new topics and changes of topics must keep to.</summary>
internal static class RulesCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var json = ClientCommand.Json();
        var command = new Command(
            "rules", "Show the rules for topics. 'fastlog config set --brokers RULE=VALUE' sets one.")
        {
            ClientCommand.BootstrapServer(), json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var (configs, note) = await RulesInForce.ReadAsync(admin, cancellationToken).ConfigureAwait(false);
            var rules =
                from config in configs
                let key = BrokerConfigDefinitions.Find(config.Name)
                select new Rule(config.Name, config.Value, config.Value != key?.Default, key?.Documentation);
            CommandOutput.Write(new RulesDocument([.. rules], note), parsed.GetValue(json), WriteForPeople);
        });
        return command;
    }

    private static void WriteForPeople(RulesDocument document, TextWriter writer)
    {
        var table = new TextTable().Text("RULE").Text("VALUE").Text("MEANING");
        foreach (var rule in document.Rules)
        {
            table.Row(rule.Name, rule.IsSet ? rule.Value : null, rule.Description);
        }

        if (document.Rules.Count > 0)
        {
            table.WriteTo(writer);
        }

        if (document.Note is { } note)
        {
            writer.WriteLine(ShownText.Of(note));
        }
    }

    internal sealed record Rule(string Name, string? Value, bool IsSet, string? Description);

    internal sealed record RulesDocument(IReadOnlyList<Rule> Rules, string? Note);
}
