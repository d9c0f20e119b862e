using FastLog.Security.Authentication.Kerberos;
using FastLog.Security.Authentication.Tokens;
using static FastLog.Security.Properties.PropertyValues;

namespace FastLog.Security.Authentication;

/// <summary>How the clients of one listener log in.</summary>
public sealed record SaslServerOptions
{
    /// <summary>The mechanisms that are offered, in the order given (sasl.enabled.mechanisms).</summary>
    public required IReadOnlyList<SaslServerMechanism> Mechanisms { get; init; }

    /// <summary>The largest request of a client that has not logged in yet (sasl.server.max.receive.size).</summary>
    public int RequestBytesMax { get; init; } = 524_288;

    /// <summary>How long a client waits for the answer that its login failed
    /// (connection.failed.authentication.delay.ms).</summary>
    public int FailureDelayMs { get; init; } = 100;

    /// <summary>Reads Kafka's keys for a listener.</summary>
    /// <param name="find">The value of a key; null when it is not set.</param>
    /// <param name="findOf">The value of a key for one mechanism; null when it is not set.</param>
    /// <exception cref="FormatException">A value cannot be used; the message names its key and holds no
    /// secret.</exception>
    public static SaslServerOptions Read(Func<string, string?> find, Func<string, string, string?> findOf)
    {
        ArgumentNullException.ThrowIfNull(find);
        const string key = "sasl.enabled.mechanisms";
        var names = Words(find, key);
        if (names.Length == 0)
        {
            throw new FormatException(
                $"{key}: a listener with SASL needs one of {string.Join(", ", SaslMechanism.All)}");
        }

        return new SaslServerOptions
        {
            Mechanisms =
            [
                .. names.Select(name => SaslMechanism.Find(name) ?? throw new FormatException(
                    $"{key}: {name} is not supported (expected some of {string.Join(", ", SaslMechanism.All)})"))
                    .Distinct()
                    .Select(name => SaslServerMechanism.Read(name, findOf)),
            ],
            RequestBytesMax = (int)SaslKeys.Number(find, "sasl.server.max.receive.size", 524_288),
            FailureDelayMs = (int)SaslKeys.Number(find, "connection.failed.authentication.delay.ms", 100),
        };
    }
}

/// <summary>One mechanism of a listener, and what its logins are checked against.</summary>
public sealed record SaslServerMechanism
{
    private const string PlainHandler = "org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler";
    private const string ScramHandler = "org.apache.kafka.common.security.scram.internals.ScramServerCallbackHandler";
    private const string TokenHandler =
        "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler";
    private const string OldTokenHandler =
        "org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerValidatorCallbackHandler";
    private const string UnsecuredHandler =
        "org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler";

    /// <summary>Its name.</summary>
    public required string Name { get; init; }

    /// <summary>How long a login lasts at most (connections.max.reauth.ms); 0 for as long as the connection.</summary>
    public long SessionMsMax { get; init; }

    /// <summary>The users of PLAIN.</summary>
    public PlainUsers Users { get; init; } = new([]);

    /// <summary>Which tokens of OAUTHBEARER are believed.</summary>
    public TokenRules Tokens { get; init; } = new();

    /// <summary>Where the keys are that sign them; null where tokens that nobody signed are believed.</summary>
    public KeySetOptions? Keys { get; init; }

    /// <summary>The principal and the keytab of GSSAPI; null for other mechanisms.</summary>
    public KerberosLogin? Kerberos { get; init; }

    /// <summary>What makes users of the principals of GSSAPI; null for other mechanisms.</summary>
    public PrincipalToLocalRules? ShortNames { get; init; }

    internal static SaslServerMechanism Read(string name, Func<string, string, string?> findOf)
    {
        string? Find(string key) => findOf(name, key);
        var login = SaslKeys.Login(Find, name);
        var mechanism = new SaslServerMechanism
        {
            Name = name,
            SessionMsMax = Math.Max(0, SaslKeys.Number(Find, "connections.max.reauth.ms", 0)),
        };
        if (name == SaslMechanism.OAuthBearer)
        {
            return ReadTokens(mechanism, Find, login);
        }

        if (Given(Find, SaslKeys.ServerHandler) is not (null or PlainHandler or ScramHandler))
        {
            throw new FormatException(
                $"{SaslKeys.ServerHandler}: FastLog runs no Java classes, so {name} cannot have a custom handler "
                + "(remove the key)");
        }

        if (name == SaslMechanism.Gssapi)
        {
            return ReadKerberos(mechanism, Find, login);
        }

        if (name != SaslMechanism.Plain)
        {
            // The users of SCRAM are in the metadata.
            return mechanism;
        }

        const string prefix = "user_";
        var users = login?.Options
            .Where(option => option.Key.StartsWith(prefix, StringComparison.Ordinal))
            .Select(option => KeyValuePair.Create(option.Key[prefix.Length..], option.Value))
            .ToList();
        return users is { Count: > 0 }
            ? mechanism with { Users = new PlainUsers(users) }
            : throw new FormatException(
                $"{SaslKeys.Jaas}: PLAIN has no users (expected user_NAME=\"PASSWORD\" in its login)");
    }

    private static SaslServerMechanism ReadKerberos(
        SaslServerMechanism mechanism, Func<string, string?> find, JaasLogin? login) =>
        KerberosLogin.Of(login) is { UsesKeytab: true } kerberos
            ? mechanism with
            {
                Kerberos = kerberos,
                ShortNames = PrincipalToLocalRules.Parse(find(PrincipalToLocalRules.Key)),
            }
            : throw new FormatException(
                "sasl.enabled.mechanisms: GSSAPI, which is the default, needs the listener's keytab (list other "
                + $"mechanisms, or set {SaslKeys.Jaas} to {KerberosLogin.Example})");

    private static SaslServerMechanism ReadTokens(
        SaslServerMechanism mechanism, Func<string, string?> find, JaasLogin? login)
    {
        SaslKeys.CheckValidator(find);
        var handler = Given(find, SaslKeys.ServerHandler);
        if (handler == UnsecuredHandler)
        {
            return mechanism with
            {
                Tokens = new TokenRules
                {
                    SubjectClaim = login?.Find("unsecuredValidatorPrincipalClaimName") ?? "sub",
                    ScopeClaim = login?.Find("unsecuredValidatorScopeClaimName") ?? "scope",
                    RequiredScopes = login?.Find("unsecuredValidatorRequiredScope")?
                        .Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [],
                    ClockSkewMs = SaslKeys.Number(
                        key => login?.Find(key), "unsecuredValidatorAllowableClockSkewMs", 0),
                },
            };
        }

        if (handler is not (null or TokenHandler or OldTokenHandler))
        {
            throw new FormatException(
                $"{SaslKeys.ServerHandler}: FastLog runs no Java classes (expected {TokenHandler}, or "
                + $"{UnsecuredHandler} to accept unsigned tokens)");
        }

        // Only false changes anything here: without an expected issuer, FastLog believes whoever has a trusted key.
        _ = AllowsUnverified(find, "sasl.oauthbearer.allow.unverified.issuer", "sasl.oauthbearer.expected.issuer");
        return mechanism with
        {
            Tokens = new TokenRules
            {
                AllowsUnverifiedAudience = AllowsUnverified(
                    find, "sasl.oauthbearer.allow.unverified.audience", "sasl.oauthbearer.expected.audience"),
                Issuer = Given(find, "sasl.oauthbearer.expected.issuer"),
                Audiences = Words(find, "sasl.oauthbearer.expected.audience"),
                ClockSkewMs = SaslKeys.Number(find, "sasl.oauthbearer.clock.skew.seconds", 30) * 1000,
                SubjectClaim = Given(find, "sasl.oauthbearer.sub.claim.name") ?? "sub",
                ScopeClaim = Given(find, "sasl.oauthbearer.scope.claim.name") ?? "scope",
            },
            Keys = new KeySetOptions
            {
                Url = SaslKeys.Address(find, "sasl.oauthbearer.jwks.endpoint.url")
                    ?? throw new FormatException(
                        "sasl.oauthbearer.jwks.endpoint.url: OAUTHBEARER needs the keys that tokens are signed with "
                        + "(expected file:///PATH or an HTTP address; to accept unsigned tokens, set the listener's "
                        + $"oauthbearer.{SaslKeys.ServerHandler} to {UnsecuredHandler})"),
                Tls = IssuerEndpoint.TlsOf(login),
                RefreshMs = SaslKeys.Number(find, "sasl.oauthbearer.jwks.endpoint.refresh.ms", 3_600_000),
                RetryMs = SaslKeys.Number(find, "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", 100),
                RetryMsMax = SaslKeys.Number(find, "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", 10_000),
            },
        };
    }

    /// <exception cref="FormatException">The key demands a check, and there is nothing to check against.</exception>
    private static bool AllowsUnverified(Func<string, string?> find, string key, string expectedKey)
    {
        var given = Given(find, key);
        var allows = bool.TrueString.Equals(given, StringComparison.OrdinalIgnoreCase);
        return allows || given is null || Words(find, expectedKey).Length > 0
            ? allows
            : throw new FormatException($"{key}: false needs {expectedKey}");
    }
}
