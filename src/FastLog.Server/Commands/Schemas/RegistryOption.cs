using System.CommandLine;
using FastLog.Client;
using FastLog.Schemas.Rest;
using FastLog.Security.Authentication;
using FastLog.Security.Properties;
using FastLog.Security.Tls;

namespace FastLog.Server.Commands.Schemas;

/// <summary><c>--schema-registry</c>, and the client properties that say how to log in there.</summary>
internal static class RegistryOption
{
    public const string Name = "--schema-registry";
    public const string Variable = "FASTLOG_SCHEMA_REGISTRY";

    private const string Prefix = "schema.registry.";
    private const int DefaultPort = 8081;

    public static Option<string?> Create() => new(Name)
    {
        Description = $"The schema registry's URLs, separated by commas. Default: {Prefix}url of the client "
            + $"properties, the environment variable {Variable}, or port {DefaultPort} of the first broker.",
        HelpName = "URL",
    };

    /// <summary>False if its address would be a guess.</summary>
    public static bool IsNamed(ParseResult parsed) =>
        parsed.Given(Name) is not null || Environment.GetEnvironmentVariable(Variable) is { Length: > 0 }
        || ClientProperties.Read(parsed.Given(ClientCommand.CommandConfigName), Environment.GetEnvironmentVariables())
            .ContainsKey($"{Prefix}url");

    public static SchemaRegistryClient Connect(ParseResult parsed) => Connect(
        parsed,
        parsed.GetRequiredValue<string>(ClientCommand.BootstrapServerName),
        parsed.Given(ClientCommand.CommandConfigName));

    public static SchemaRegistryClient Connect(ParseResult parsed, string servers, string? file)
    {
        var properties = ClientProperties.Read(file, Environment.GetEnvironmentVariables());
        return new(Options(parsed.Given(Name), servers, properties, Environment.GetEnvironmentVariable));
    }

    /// <exception cref="FormatException">A URL or a property cannot be used.</exception>
    public static SchemaRegistryOptions Options(
        string? given,
        string servers,
        IReadOnlyDictionary<string, string> properties,
        Func<string, string?> environment)
    {
        var providers = new ConfigProviders(properties.GetValueOrDefault, environment);
        string? Own(string key) =>
            properties.GetValueOrDefault(Prefix + key) is { } value ? providers.Fill(Prefix + key, value) : null;
        string? Find(string key) =>
            Own(key) ?? (properties.GetValueOrDefault(key) is { } value ? providers.Fill(key, value) : null);

        var named = given ?? Own("url") ?? (environment(Variable) is { Length: > 0 } set ? set : null);
        var urls = named is null
            ? [new UriBuilder("http", BrokerEndpoint.ParseList(servers)[0].Host, DefaultPort).Uri]
            : Parse(named);

        // A password goes neither to a guessed address nor to another registry than the one that it stands beside.
        var logsIn = named is not null && (Own("url") is not { } own || urls.All(Parse(own).Contains));
        return new()
        {
            Urls = urls,
            BasicUserInfo = logsIn ? UserInfo(Find) : null,
            BearerToken = logsIn ? Find("bearer.auth.token") : null,
            Tls = urls.Any(url => url.Scheme == Uri.UriSchemeHttps) ? TlsClientChannels.ForHttps(Tls(Own, Find)) : null,
        };
    }

    private static List<Uri> Parse(string urls) =>
    [
        .. urls.Split(',', StringSplitOptions.TrimEntries).Select(text =>
            Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
                ? url
                : throw new FormatException("a schema registry's URL must start with http:// or https://")),
    ];

    private static string? UserInfo(Func<string, string?> find)
    {
        if (find("basic.auth.credentials.source") != "SASL_INHERIT")
        {
            return find("basic.auth.user.info");
        }

        var login = JaasLogin.Parse(find("sasl.jaas.config")
            ?? throw new FormatException("basic.auth.credentials.source=SASL_INHERIT needs sasl.jaas.config"));
        return $"{login.Find("username")}:{login.Find("password")}";
    }

    /// <summary>A store of the registry's own must not get the type or the password of the brokers' store.</summary>
    private static TlsClientOptions Tls(Func<string, string?> own, Func<string, string?> any)
    {
        string[] stores = ["truststore.location", "truststore.certificates", "keystore.location", "keystore.key"];
        return TlsProperties.OfClient(stores.Any(store => own("ssl." + store) is not null) ? own : any);
    }
}
