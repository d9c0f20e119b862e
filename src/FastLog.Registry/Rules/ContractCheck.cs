using System.Text.Json.Nodes;
using FastLog.Registry.State;

namespace FastLog.Registry.Rules;

/// <summary>Refuses tags and rules that clients would pass over, and so write in clear what was to be hidden.</summary>
internal static class ContractCheck
{
    private static readonly string[] MigrationModes = ["UPGRADE", "DOWNGRADE", "UPDOWN"];
    private static readonly string[] RecordModes = ["WRITE", "READ", "WRITEREAD"];

    public static void Run(string? metadata, string? ruleSet)
    {
        if (Json.ParseObject(metadata)["tags"] is { } tags
            && !(tags is JsonObject paths && paths.All(path => path.Value is JsonArray)))
        {
            throw new RegistryException(
                RegistryError.InvalidRequest, "The tags of the metadata must be an object with a list for each path.");
        }

        var lists = Json.ParseObject(Contract.Completed(ruleSet));
        HashSet<string> names = [];
        foreach (var list in Contract.RuleLists.Where(lists.ContainsKey))
        {
            foreach (var item in lists[list] as JsonArray ?? throw Invalid($"{list} must be a list"))
            {
                if (item is not JsonObject rule || rule.Text("name") is not { Length: > 0 } name || !names.Add(name))
                {
                    throw Invalid($"each rule of {list} needs a name of its own");
                }

                if (LackOf(rule, list == Contract.MigrationRules ? MigrationModes : RecordModes) is { } lack)
                {
                    throw Invalid($"the rule '{name}' of {list} needs {lack}");
                }
            }
        }
    }

    private static string? LackOf(JsonObject rule, string[] modes) =>
        rule.Text("type") is null ? "a type"
        : rule.Text("kind") is not ("TRANSFORM" or "CONDITION") ? "the kind TRANSFORM or CONDITION"
        : !modes.Contains($"{rule["mode"]}") ? $"one of the modes {string.Join(", ", modes)}"
        : rule["tags"] is not (null or JsonArray) ? "its tags in a list"
        : null;

    private static RegistryException Invalid(string why) => new(RegistryError.InvalidRuleSet, $"Invalid rules: {why}.");
}
