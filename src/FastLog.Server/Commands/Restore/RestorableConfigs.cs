using FastLog.Configs;
using FastLog.Configs.Stored;

namespace FastLog.Server.Commands.Restore;

/// <summary>Chooses what is restored of a resource's configs, so that one refused value does not cost the others.
/// </summary>
internal static class RestorableConfigs
{
    /// <summary>The values that the new cluster accepts, with safe ones in place of the rest.</summary>
    /// <param name="find">Finds a key of the resource.</param>
    /// <param name="saved">What the lost cluster had stored.</param>
    /// <returns>The values, and a note for each one that is not restored.</returns>
    public static (Dictionary<string, string> Values, List<string> Notes) Of(
        Func<string, ConfigDefinition?> find, IEnumerable<KeyValuePair<string, string>> saved)
    {
        Dictionary<string, string> values = [];
        List<UnusableConfig> unusable = [];
        foreach (var (name, value) in saved)
        {
            var key = find(name);

            // An earlier release may have stored a spelling that is refused now.
            var text = key?.WhyRefused(value) is null ? value : key.Normalize(value);
            if ((key is null ? UnusableConfig.UnknownKey : key.WhyRefused(text)) is { } reason)
            {
                unusable.Add(new UnusableConfig(name, value, ConfigSource.Unknown, reason));
            }
            else
            {
                values[name] = text;
            }
        }

        // Stand-ins have the keys of topics, which a broker calls otherwise.
        foreach (var (name, safe) in StandIn.ValuesFor(unusable))
        {
            values[find(name)?.Name ?? TopicConfigDefinitions.Catalog[name].BrokerKey!] = safe;
        }

        return (values, unusable.ConvertAll(one => $"does not get {one}"));
    }
}
