namespace FastLog.Security.Authentication;

/// <summary>A login in the notation of Java's JAAS, as <c>sasl.jaas.config</c> has it: a module's class, a flag, and
/// options as <c>name="value"</c>, ended by a semicolon.</summary>
public sealed class JaasLogin
{
    private const string Packages = "org.apache.kafka.common.security.";
    private const string Form = "(expected MODULE required name=\"value\" ...;)";

    private static readonly string[] Flags = ["required", "requisite", "sufficient", "optional"];

    private readonly Dictionary<string, string> _options;

    private JaasLogin(string module, Dictionary<string, string> options) => (Module, _options) = (module, options);

    /// <summary>The module's class without its package, such as PlainLoginModule.</summary>
    public string Module { get; }

    /// <summary>All options.</summary>
    public IReadOnlyDictionary<string, string> Options => _options;

    /// <summary>The class that a mechanism logs in with.</summary>
    public static string ClassOf(string mechanism) => mechanism switch
    {
        SaslMechanism.Plain => Packages + "plain.PlainLoginModule",
        SaslMechanism.OAuthBearer => Packages + "oauthbearer.OAuthBearerLoginModule",
        SaslMechanism.Gssapi => Kerberos.KerberosLogin.ModuleClass,
        _ => Packages + "scram.ScramLoginModule",
    };

    /// <summary>The same without its package.</summary>
    public static string ModuleOf(string mechanism) => WithoutPackage(ClassOf(mechanism));

    /// <summary>The login of a user with a password.</summary>
    public static string TextOf(string mechanism, string user, string password) =>
        $"{ClassOf(mechanism)} required username={JaasWords.Quote(user)} password={JaasWords.Quote(password)};";

    /// <summary>A login with any options.</summary>
    public static string TextOf(string mechanism, IEnumerable<KeyValuePair<string, string>> options) =>
        $"{ClassOf(mechanism)} required"
        + string.Concat(options.Select(option =>
            $" {(option.Key.All(char.IsAsciiLetter) ? option.Key : JaasWords.Quote(option.Key))}="
            + JaasWords.Quote(option.Value)))
        + ";";

    /// <summary>The login of a listener that accepts these passwords, by user name, with PLAIN.</summary>
    public static string OfPlainUsers(IEnumerable<KeyValuePair<string, string>> users) =>
        TextOf(SaslMechanism.Plain, users.Select(user => KeyValuePair.Create($"user_{user.Key}", user.Value)));

    /// <summary>The option of a name, or null.</summary>
    public string? Find(string name) => _options.GetValueOrDefault(name);

    /// <summary>Reads a login. What goes wrong is told without the text, which holds secrets.</summary>
    /// <exception cref="FormatException">It is none, or of a module that FastLog does not know.</exception>
    public static JaasLogin Parse(string text)
    {
        if (JaasWords.Of(text) is not [(var name, false), (var flag, false), .. var rest, (";", true)]
            || !Flags.Contains(flag, StringComparer.OrdinalIgnoreCase) || rest.Count % 3 != 0)
        {
            throw new FormatException($"it is not a single JAAS entry {Form}");
        }

        var options = new Dictionary<string, string>(StringComparer.Ordinal);
        for (var i = 0; i < rest.Count; i += 3)
        {
            if (rest[i..(i + 3)] is not [(var key, false), ("=", true), (var value, false)])
            {
                throw new FormatException($"its option {i / 3 + 1} cannot be read {Form}");
            }

            // The last of two counts, as in Java.
            options[key] = value;
        }

        var known = SaslMechanism.All.Select(ClassOf).Distinct();
        return known.Contains(name)
            ? new JaasLogin(WithoutPackage(name), options)
            : throw new FormatException(
                $"its login module is not known (expected one of {string.Join(", ", known)})");
    }

    /// <summary>The module alone: options may be secrets.</summary>
    public override string ToString() => Module;

    private static string WithoutPackage(string name) => name[(name.LastIndexOf('.') + 1)..];
}
