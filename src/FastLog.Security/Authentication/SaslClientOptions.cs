using FastLog.Security.Authentication.Kerberos;
using FastLog.Security.Authentication.Tokens;
using static FastLog.Security.Properties.PropertyValues;

namespace FastLog.Security.Authentication;

/// <summary>As whom a client logs in.</summary>
public sealed record SaslClientOptions
{
    /// <summary>The mechanism (sasl.mechanism), such as SCRAM-SHA-256.</summary>
    public required string Mechanism { get; init; }

    /// <summary>The login in JAAS notation (sasl.jaas.config); null for none.</summary>
    public Password? JaasConfig { get; init; }

    /// <summary>Where OAUTHBEARER gets its tokens: a file that holds one, or an HTTP address that makes them for a
    /// client's id and secret (sasl.oauthbearer.token.endpoint.url).</summary>
    public Uri? TokenEndpoint { get; init; }

    /// <summary>Supplies the tokens in place of that address. It is called for the first login, and for the first one
    /// after 80 % of a token's life. If it throws, it is called again after a pause.</summary>
    public Func<CancellationToken, ValueTask<BearerToken>>? TokenCallback { get; init; }

    /// <summary>How long either may take to answer, and how long one login retries (sasl.login.read.timeout.ms).
    /// </summary>
    public int TokenTimeoutMs { get; init; } = 10_000;

    /// <summary>The first part of the brokers' principals, for GSSAPI (sasl.kerberos.service.name).</summary>
    public string? KerberosServiceName { get; init; }

    /// <summary>The share of a ticket's life after which GSSAPI gets a new one with its keytab
    /// (sasl.kerberos.ticket.renew.window.factor).</summary>
    public double TicketRenewWindowFactor { get; init; } = 0.8;

    /// <summary>What the token endpoint is shown, as far as keys say it and not the JAAS login.</summary>
    internal TokenGrant Grant { get; init; } = new();

    /// <summary>The clock by which tokens end; for tests.</summary>
    internal TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Who logs in with GSSAPI; null for other mechanisms.</summary>
    /// <exception cref="FormatException">The login cannot be used.</exception>
    public KerberosLogin? FindKerberosLogin() => Mechanism == SaslMechanism.Gssapi
        ? KerberosLogin.Of(SaslKeys.Login(_ => JaasConfig?.Value, Mechanism))
        : null;

    /// <summary>Reads the sasl. keys of a Kafka client.</summary>
    /// <exception cref="FormatException">One cannot be used; the message names it.</exception>
    public static SaslClientOptions FromProperties(IReadOnlyDictionary<string, string> properties)
    {
        ArgumentNullException.ThrowIfNull(properties);
        return Read("sasl.mechanism", key => properties.GetValueOrDefault(key), mayAddTokenCallback: false);
    }

    /// <summary>Reads the sasl. keys of whoever connects.</summary>
    /// <param name="mechanismKey">The key that names the mechanism: a node has others than a client.</param>
    /// <param name="find">The value of a key; null when it is not set.</param>
    /// <exception cref="FormatException">One cannot be used; the message names it.</exception>
    public static SaslClientOptions Read(string mechanismKey, Func<string, string?> find)
    {
        ArgumentNullException.ThrowIfNull(find);

        // Only clients have that key, and a node must not be asked for one that its catalogue lacks.
        return Read(mechanismKey, key => key == TokenGrant.UrlEncodeKey ? null : find(key), mayAddTokenCallback: false);
    }

    internal static SaslClientOptions Read(string mechanismKey, Func<string, string?> find, bool mayAddTokenCallback)
    {
        ArgumentNullException.ThrowIfNull(find);
        var given = Given(find, mechanismKey) ?? SaslMechanism.Gssapi;
        var mechanism = SaslMechanism.Find(given) ?? throw new FormatException(
            $"{mechanismKey}: {given} is not supported (expected one of {string.Join(", ", SaslMechanism.All)})");
        var handler = Given(find, SaslKeys.LoginHandler);
        if (handler is not null && !handler.EndsWith(".OAuthBearerLoginCallbackHandler", StringComparison.Ordinal))
        {
            throw new FormatException(
                $"{SaslKeys.LoginHandler}: FastLog runs no Java classes (remove the key; tokens come from "
                + "sasl.oauthbearer.token.endpoint.url)");
        }

        var options = new SaslClientOptions
        {
            Mechanism = mechanism,
            JaasConfig = Password.Of(Given(find, SaslKeys.Jaas)),
            TokenEndpoint = SaslKeys.Address(find, "sasl.oauthbearer.token.endpoint.url"),
            Grant = mechanism == SaslMechanism.OAuthBearer ? TokenGrant.Read(find) : new(),
            TokenTimeoutMs = (int)SaslKeys.Number(find, "sasl.login.read.timeout.ms", 10_000),
            KerberosServiceName = Given(find, KerberosLogin.ServiceNameKey),
            TicketRenewWindowFactor = KerberosLogin.RenewalOf(find),
        };
        if (mechanism == SaslMechanism.Gssapi && options.KerberosServiceName is null
            && options.JaasConfig?.Value.Contains(KerberosLogin.ModuleClass, StringComparison.Ordinal) != true)
        {
            // Nothing speaks of Kerberos: most likely it is the mechanism that was forgotten.
            throw new FormatException(
                $"{mechanismKey}: GSSAPI, which is the default, needs {KerberosLogin.ServiceNameKey} and a Kerberos "
                + $"login (set them, or choose another of {string.Join(", ", SaslMechanism.All)})");
        }

        // What is missing is told now, not by the first connection.
        if (!mayAddTokenCallback || options is not { Mechanism: SaslMechanism.OAuthBearer, TokenEndpoint: null })
        {
            _ = new SaslLogin(options);
        }

        return options;
    }
}
