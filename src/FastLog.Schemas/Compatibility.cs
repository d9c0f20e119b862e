namespace FastLog.Schemas;

/// <summary>What a new version of a subject must keep working.</summary>
public enum CompatibilityLevel
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>It reads what the latest version wrote.</summary>
    Backward,

    /// <summary>It reads what any version wrote.</summary>
    BackwardTransitive,

    /// <summary>The latest version reads what it writes.</summary>
    Forward,

    /// <summary>All versions read what it writes.</summary>
    ForwardTransitive,

    /// <summary>Both directions, with the latest version.</summary>
    Full,

    /// <summary>Both directions, with all versions.</summary>
    FullTransitive,
}

/// <summary>One reason why a schema cannot read what another wrote.</summary>
/// <param name="Rule">The rule that is broken, under Confluent's name if its registry has the rule.</param>
/// <param name="Path">The field or type that breaks it.</param>
/// <param name="Description">How it does.</param>
public sealed record Incompatibility(string Rule, string Path, string Description)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Path}: {Description} ({Rule})";
}

/// <summary>Holds a new schema against the versions of its subject.</summary>
public static class Compatibility
{
    /// <summary>The rule that a reader breaks if it would get another amount or time than was written.</summary>
    public const string AlteredValue = "LOGICAL_TYPE_MISMATCH";

    internal const string Undecided = "SCHEMA_TOO_COMPLEX";

    private static readonly string[] Names =
        ["NONE", "BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE", "FULL", "FULL_TRANSITIVE"];

    /// <summary>The level's name in a registry's API, such as BACKWARD_TRANSITIVE.</summary>
    public static string Name(this CompatibilityLevel level) => Names[(int)level];

    /// <summary>Reads a level's name in any case.</summary>
    public static bool TryParse(string? name, out CompatibilityLevel level)
    {
        var index = Array.IndexOf(Names, name?.ToUpperInvariant());
        level = (CompatibilityLevel)Math.Max(index, 0);
        return index >= 0;
    }

    /// <summary>Whether the level looks at all versions, not only at the latest.</summary>
    public static bool IsTransitive(this CompatibilityLevel level) => level
        is CompatibilityLevel.BackwardTransitive
        or CompatibilityLevel.ForwardTransitive
        or CompatibilityLevel.FullTransitive;

    /// <summary>Says why a schema may not become the next version. No message means that it may.</summary>
    /// <param name="level">The subject's level.</param>
    /// <param name="candidate">The new schema.</param>
    /// <param name="earlier">The live versions, oldest first.</param>
    /// <param name="lenient">Whether a JSON Schema may add and remove optional properties freely.</param>
    /// <exception cref="SchemaTooLargeException">The check gave up, so there is no verdict.</exception>
    public static IReadOnlyList<string> Check(
        CompatibilityLevel level,
        ParsedSchema candidate,
        IReadOnlyList<(int Version, ParsedSchema Schema)> earlier,
        bool lenient = false)
    {
        var versionsCount = level == CompatibilityLevel.None ? 0 : level.IsTransitive() ? earlier.Count : 1;
        List<string> messages = [];
        foreach (var (version, schema) in earlier.Reverse().Take(versionsCount))
        {
            if (level is not (CompatibilityLevel.Forward or CompatibilityLevel.ForwardTransitive))
            {
                messages.AddRange(Decided(candidate.CheckReading(schema, lenient), version)
                    .Select(found => $"the new schema cannot read what version {version} wrote: {found}"));
            }

            if (level is not (CompatibilityLevel.Backward or CompatibilityLevel.BackwardTransitive))
            {
                messages.AddRange(Decided(schema.CheckReading(candidate, lenient), version)
                    .Select(found => $"version {version} cannot read what the new schema writes: {found}"));
            }

            if (messages.Count > 0)
            {
                // Older versions would mostly repeat the same reasons.
                break;
            }
        }

        return messages;
    }

    private static IReadOnlyList<Incompatibility> Decided(IReadOnlyList<Incompatibility> found, int version) =>
        found is [{ Rule: Undecided } reason]
            ? throw new SchemaTooLargeException(
                $"The check against version {version} gave up without a verdict: {reason.Description}. To register "
                + "the schema unchecked, set the subject's compatibility to NONE.")
            : found;
}
