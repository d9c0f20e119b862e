using System.Text.Json;

namespace FastLog.Schemas.Rest;

/// <summary>Finds the rules of a data contract that have a producer encrypt fields or whole records.</summary>
internal static class EncryptionRules
{
    private static readonly string[] RuleLists = ["domainRules", "encodingRules"];

    /// <summary>The name of the first such rule in a registry's answer about a schema, or null.</summary>
    public static string? FindIn(JsonElement answer) => RuleLists
        .Select(list => answer.Find("ruleSet")?.Find(list))
        .Where(rules => rules is { ValueKind: JsonValueKind.Array })
        .SelectMany(rules => rules!.Value.EnumerateArray())
        .Where(Encrypts)
        .Select(rule => rule.FindText("name") ?? "")
        .FirstOrDefault();

    // The types are ENCRYPT for tagged fields, and ENCRYPT_PAYLOAD for the whole key or value.
    private static bool Encrypts(JsonElement rule) =>
        rule.FindText("type")?.StartsWith("ENCRYPT", StringComparison.OrdinalIgnoreCase) == true
        && rule.FindText("mode") != "READ"
        && rule.Find("disabled") is not { ValueKind: JsonValueKind.True };
}
