using FastLog.Configs.Variables;

namespace FastLog.Configs;

/// <summary>
/// The keys and values of a properties file, in the order in which they first appear. Of two lines with the same
/// key the later wins, and overrides of the command line win over both.
/// </summary>
public sealed class ServerProperties
{
    /// <summary>The largest file that is read.</summary>
    public const int FileBytesMax = PropertiesFile.BytesMax;

    private readonly Dictionary<string, string> _values;

    private ServerProperties(
        Dictionary<string, string> values,
        IReadOnlyList<string> names,
        IReadOnlyList<string> warnings,
        IReadOnlyDictionary<string, ConfigOrigin> origins)
    {
        Origins = origins;
        _values = values;
        Names = names;
        Warnings = warnings;
    }

    /// <summary>No keys at all.</summary>
    public static ServerProperties Empty { get; } = From([], []);

    /// <summary>The keys, in the order in which they first appear.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>The values by key; the values are trimmed.</summary>
    public IReadOnlyDictionary<string, string> Values => _values;

    /// <summary>What the owner of the file should know of how it was read, one line each.</summary>
    internal IReadOnlyList<string> Warnings { get; }

    /// <summary>Where the values came from that are not lines of the file.</summary>
    internal IReadOnlyDictionary<string, ConfigOrigin> Origins { get; }

    /// <summary>Parses the text of a properties file.</summary>
    /// <exception cref="ConfigException">An escape is malformed.</exception>
    public static ServerProperties Parse(string text)
    {
        try
        {
            return From(PropertiesFile.Parse(text), []);
        }
        catch (FormatException e)
        {
            throw new ConfigException(e.Message, e);
        }
    }

    /// <summary>Reads a properties file: UTF-8, or the encoding that its byte-order mark names.</summary>
    /// <exception cref="ConfigException">The file cannot be read, is too large or malformed.</exception>
    public static ServerProperties ReadFile(string path)
    {
        try
        {
            var pairs = PropertiesFile.Read(path);
            return From(
                pairs, pairs.Count > 0 ? [] : [$"{Quoted.Plain(path)}: it has no keys, so the defaults apply"]);
        }
        catch (FormatException e)
        {
            throw new ConfigException(e.Message, e);
        }
    }

    /// <summary>The same properties with <c>key=value</c> overrides laid over them, the last one strongest.</summary>
    /// <exception cref="ConfigException">An override has no equals sign or no key.</exception>
    public ServerProperties With(IEnumerable<string> overrides)
    {
        List<KeyValuePair<string, string>> pairs = [.. Names.Select(name => KeyValuePair.Create(name, _values[name]))];
        foreach (var text in overrides)
        {
            var equalsSign = text.IndexOf('=', StringComparison.Ordinal);
            var name = equalsSign < 0 ? "" : text[..equalsSign].Trim();
            if (name.Length == 0)
            {
                throw ConfigException.About(
                    "--override", $"{Quoted.Value(text)} is not an override (expected key=value)");
            }

            pairs.Add(KeyValuePair.Create(name, text[(equalsSign + 1)..].Trim()));
        }

        return From(pairs, Warnings);
    }

    /// <summary>A message that begins with keys, with where their values came from, and without those that are
    /// secret.</summary>
    internal string Explained(string message)
    {
        foreach (var name in Names.Where(name => Origins.GetValueOrDefault(name)?.IsSecret == true))
        {
            message = message.Replace(Quoted.Value(_values[name].Trim()), "its value", StringComparison.Ordinal);
        }

        var origins = message.Split(": ")[0].Split(", ").Select(name => Origins.GetValueOrDefault(name)?.Name)
            .OfType<string>().Where(name => name != NodeSettings.OverrideOrigin.Name).Distinct();
        return string.Join(", ", origins) is { Length: > 0 } names ? $"{message} [set by {names}]" : message;
    }

    internal static ServerProperties From(
        IEnumerable<KeyValuePair<string, string>> pairs,
        IReadOnlyList<string> warnings,
        IReadOnlyDictionary<string, ConfigOrigin>? origins = null)
    {
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        var names = new List<string>();
        foreach ((var name, var value) in pairs)
        {
            if (!values.ContainsKey(name))
            {
                names.Add(name);
            }

            values[name] = value;
        }

        return new ServerProperties(values, names, warnings, origins ?? new Dictionary<string, ConfigOrigin>());
    }
}
