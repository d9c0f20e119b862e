namespace FastLog.Configs.Stored;

/// <summary>A stored value that is not in force.</summary>
/// <param name="Name">Its key.</param>
/// <param name="Value">The value, which may be a secret.</param>
/// <param name="Source">Where it is stored.</param>
/// <param name="Reason">Why it cannot be used.</param>
public sealed record UnusableConfig(string Name, string Value, ConfigSource Source, string Reason)
{
    /// <summary>The reason for a key that FastLog does not know.</summary>
    public const string UnknownKey = "the key is unknown";

    // DescribeConfigs has no field for this, so the documentation carries it.
    private const string Mark = "Not in force: ";

    /// <summary>Whether a protection would be missing without the value.</summary>
    public bool Protects { get; init; }

    /// <summary>Why it cannot be used, and what holds in its place.</summary>
    public string Problem => $"{Reason}, so " + (Protects
        ? "that protection is missing"
        : (Reason == UnknownKey ? null : StandIn.For(Name)?.Effect) ?? "the value has no effect");

    /// <summary>What DescribeConfigs says of it.</summary>
    public string Documentation => Mark + Problem;

    /// <summary>The problem that a key's documentation from DescribeConfigs names; null for none.</summary>
    public static string? ProblemIn(string? documentation) =>
        documentation?.StartsWith(Mark, StringComparison.Ordinal) == true ? documentation[Mark.Length..] : null;

    /// <summary>The key and the problem.</summary>
    public override string ToString() => $"{Quoted.Plain(Name)}: {Problem}";
}
