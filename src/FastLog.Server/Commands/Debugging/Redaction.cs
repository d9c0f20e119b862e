using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using FastLog.Configs;

namespace FastLog.Server.Commands.Debugging;

/// <summary>
/// Keeps secrets out of a bundle in two ways. Of a configuration it shows only what it knows to be harmless. From all
/// texts it takes the secrets that it has met, and what looks like one.
/// </summary>
internal sealed partial class Redaction
{
    /// <summary>What stands in a secret's place.</summary>
    public const string Hidden = "[hidden]";

    // To take a short word out everywhere would spoil the texts, and tell which word it is.
    private const int SecretLengthMin = 6;

    private const string SecretWords =
        "password|passwd|passphrase|secret|token|hmac|credentials?|user.info|api.?key|access.?key";

    private readonly HashSet<string> _secrets = [];

    /// <summary>A configuration as the lines of a file. The value of a key that FastLog does not know may be a
    /// plug-in's secret, and a name that is no key may be a line of one that lost its backslash.</summary>
    public static string Show(IEnumerable<KeyValuePair<string, string>> properties) => string.Concat(
        properties.Select(pair => !Key().IsMatch(pair.Key) ? $"{Hidden}\n"
            : BrokerConfigDefinitions.Find(pair.Key) is { IsSensitive: false }
                ? $"{pair.Key}={pair.Value.ReplaceLineEndings(" ")}\n"
                : $"{pair.Key}={Hidden}\n"));

    /// <summary>Notes the secrets among properties or environment variables.</summary>
    public void Learn(IEnumerable<KeyValuePair<string, string>> pairs)
    {
        foreach (var (name, value) in pairs)
        {
            if (BrokerConfigDefinitions.Find(name)?.IsSensitive ?? SecretName().IsMatch(name))
            {
                Learn(value);
            }
        }
    }

    /// <summary>Notes a secret, which may be a list of them, or a login module with passwords.</summary>
    public void Learn(string secret)
    {
        Add(secret);
        Array.ForEach(secret.Split(','), Add);
        foreach (Match option in SecretValue().Matches(secret))
        {
            Add(option.Groups["value"].Value);
        }
    }

    /// <summary>A text without secrets.</summary>
    public string Clean(string text)
    {
        foreach (var secret in _secrets.OrderByDescending(secret => secret.Length))
        {
            text = text.Replace(secret, Hidden, StringComparison.Ordinal);
        }

        text = SecretValue().Replace(text, "${name}${quote}" + Hidden);
        text = UnknownKey().Replace(text, name => Key().IsMatch(name.Value) ? name.Value : Hidden);
        return SecretShape().Replace(text, "${kept}" + Hidden);
    }

    private void Add(string value)
    {
        if (value.Trim() is { Length: >= SecretLengthMin } secret)
        {
            _secrets.Add(secret);
            _secrets.Add(JsonEncodedText.Encode(secret, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).Value);
        }
    }

    [GeneratedRegex(@"\A(?:[a-z][a-z0-9]*(?:\.[a-zA-Z0-9_-]{1,40})+|listeners)\z")]
    private static partial Regex Key();

    [GeneratedRegex($@"(?:{SecretWords}|[._]key|jaas.config)s?\z", RegexOptions.IgnoreCase)]
    private static partial Regex SecretName();

    // password=VALUE and a login module's user_NAME=VALUE: bare, in quotation marks, or in those of a JSON string.
    [GeneratedRegex(
        $$"""
        (?<name>(?:{{SecretWords}}|secret.key|\buser_[\w.@-]+)[ ]*=[ ]*)
        (?: (?<quote>\\")(?<value>(?:(?!\\").)*)
          | (?<quote>")(?<value>(?:[^"\\\n]|\\.)*)(?="[ ;,}\]]|"$)
          | (?<quote>')(?<value>[^'\n]*)
          | (?<value>[^\s"'\\\[,;][^\s"\\;]*))
        """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace | RegexOptions.Multiline)]
    private static partial Regex SecretValue();

    // The broker warns of such a line by its beginning.
    [GeneratedRegex("""(?<![^\s"])[^\s"]+(?=: unknown key)""")]
    private static partial Regex UnknownKey();

    // A private key, a URL's user and query, HTTP's credentials, a JSON web token.
    [GeneratedRegex("""
        -----BEGIN[ A-Z]*PRIVATE[ ]KEY-----(?:[\w\s+/=:,]|\\[nr]|-(?!----))*
        | (?<kept>://)[^\s/"]+(?=@)
        | (?<kept>\?(?<=https?://[^\s"?]+\?))[^\s"\\]+
        | (?<kept>\b(?:Bearer|Basic)[ ])[\w+/=.-]{12,}
        | \beyJ[\w-]+\.[\w-]+\.[\w-]*
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex SecretShape();
}
