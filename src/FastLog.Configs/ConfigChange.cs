namespace FastLog.Configs;

/// <summary>What became of a key whose value in the properties file is another one than before.</summary>
public enum ConfigChangeEffect
{
    /// <summary>The new value is in force.</summary>
    InForce,

    /// <summary>A value that was set at run time is stronger.</summary>
    Overridden,

    /// <summary>The key does not change at run time: the old value holds until a restart.</summary>
    NeedsRestart,
}

/// <summary>A key that was given another value while the broker runs.</summary>
/// <param name="Name">The key.</param>
/// <param name="Before">The value before as text; null when there was none, or it is a secret.</param>
/// <param name="After">The value now, likewise.</param>
/// <param name="Effect">What became of it.</param>
public sealed record ConfigChange(string Name, string? Before, string? After, ConfigChangeEffect Effect)
{
    /// <summary>The change as <c>key: before -> after</c>.</summary>
    public override string ToString() => $"{Name}: {Shown(Before)} -> {Shown(After)}";

    /// <summary>The keys that FastLog acts on and that have other values, in the order of their names.</summary>
    /// <param name="before">What was given before.</param>
    /// <param name="after">What is given now.</param>
    /// <param name="inForce">What is in force now.</param>
    public static IReadOnlyList<ConfigChange> Between(
        BrokerConfigValues before, BrokerConfigValues after, BrokerConfigValues inForce) =>
    [
        .. from definition in BrokerConfigDefinitions.All
           where definition.InUse
           let old = Value(definition, before)
           let now = Value(definition, after.WithDefaults(before.OwnDefaults))
           where old != now
           let isSecret = before.IsSecret(definition) || after.IsSecret(definition)
           select new ConfigChange(
               definition.Name,
               isSecret ? null : old,
               isSecret ? null : now,
               definition.UpdateMode == ConfigUpdateMode.ReadOnly ? ConfigChangeEffect.NeedsRestart
                   : inForce.Get(definition.Name).Source is ConfigSource.Static or ConfigSource.Default
                       ? ConfigChangeEffect.InForce
                   : ConfigChangeEffect.Overridden),
    ];

    private static string? Value(ConfigDefinition definition, BrokerConfigValues values) =>
        values.Get(definition.Name).Value is { } text ? definition.Normalize(text) : null;

    private static string Shown(string? value) => value is null ? "(none)" : Quoted.Plain(value);
}
