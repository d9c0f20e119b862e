using System.Net.Security;
using System.Security.Authentication;
using FastLog.Security.Properties;
using static FastLog.Security.Properties.PropertyValues;

namespace FastLog.Security.Tls;

/// <summary>Reads Kafka's ssl. keys, most of which are the same for clients and listeners.</summary>
public static class TlsProperties
{
    private const string SuitesKey = "ssl.cipher.suites";

    // Java lists it among its suites, but it only signals what OpenSSL signals by itself.
    private const string RenegotiationSignal = "TLS_EMPTY_RENEGOTIATION_INFO_SCSV";

    // Java has these switched off, so a Kafka that names them does not speak them either.
    private static readonly string[] VersionsOfThePast = ["TLSv1", "TLSv1.1", "SSLv2Hello", "SSLv3"];
    private static readonly string[] StoreTypes = ["JKS", "PKCS12", "PEM"];

    /// <summary>The options of a client.</summary>
    /// <param name="find">The value of a key; null when it is not set.</param>
    /// <exception cref="FormatException">A value cannot be used; the message names its key.</exception>
    public static TlsClientOptions OfClient(Func<string, string?> find)
    {
        var read = Read(find, new TlsClientOptions());
        return read with
        {
            ChecksHostName = (find("ssl.endpoint.identification.algorithm") ?? "https").Trim().ToUpperInvariant() switch
            {
                "HTTPS" => true,
                "" => false,
                var other => throw Unusable(
                    "ssl.endpoint.identification.algorithm",
                    other,
                    "https, or an empty value to skip host name verification"),
            },
        };
    }

    /// <summary>The options of a listener.</summary>
    /// <param name="find">The value of a key; null when it is not set.</param>
    /// <exception cref="FormatException">A value cannot be used; the message names its key.</exception>
    public static TlsServerOptions OfListener(Func<string, string?> find)
    {
        var read = Read(find, new TlsServerOptions());
        if (read.KeyStore is null)
        {
            throw new FormatException(
                "ssl.keystore.location: a listener with TLS needs a certificate (expected a PEM, PKCS12 or JKS file, "
                + "or ssl.keystore.certificate.chain with ssl.keystore.key)");
        }

        return read with
        {
            ClientCertificates = (Given(find, "ssl.client.auth") ?? "none").ToUpperInvariant() switch
            {
                "NONE" => ClientCertificates.None,
                "REQUESTED" => ClientCertificates.Requested,
                "REQUIRED" => ClientCertificates.Required,
                var other => throw Unusable("ssl.client.auth", other, "none, requested or required"),
            },
            PrincipalMappingRules = PrincipalMappingRules.Parse(find("ssl.principal.mapping.rules") ?? ""),
            AllowsNameChanges = IsTrue(find, "ssl.allow.dn.changes"),
            AllowsAlternativeNameChanges = IsTrue(find, "ssl.allow.san.changes"),
        };
    }

    private static TOptions Read<TOptions>(Func<string, string?> find, TOptions options)
        where TOptions : TlsOptions
    {
        ArgumentNullException.ThrowIfNull(find);
        if (Given(find, "ssl.engine.factory.class")
            is { } factory and not "org.apache.kafka.common.security.ssl.DefaultSslEngineFactory")
        {
            throw Unusable("ssl.engine.factory.class", factory, "none, as FastLog runs no Java classes");
        }

        var suites = ReadSuites(find);
        return options with
        {
            KeyStore = ReadKeyStore(find),
            TrustStore = ReadTrustStore(find),
            EnabledProtocols = VersionsFor(suites, ReadVersions(find)),
            CipherSuites = suites,
        };
    }

    private static KeyStoreOptions? ReadKeyStore(Func<string, string?> find)
    {
        CheckType(find, "ssl.keystore.type");
        var location = Given(find, "ssl.keystore.location");
        var (chain, key) = (Given(find, "ssl.keystore.certificate.chain"), Given(find, "ssl.keystore.key"));
        if (chain is null != key is null)
        {
            throw new FormatException(
                chain is null
                    ? "ssl.keystore.certificate.chain: is missing, although ssl.keystore.key is set (expected both)"
                    : "ssl.keystore.key: is missing, although ssl.keystore.certificate.chain is set (expected both)");
        }

        if (location is not null && key is not null)
        {
            throw new FormatException(
                "ssl.keystore.location: ssl.keystore.key is also set (expected either the file or the key)");
        }

        return location is null && key is null ? null : new KeyStoreOptions
        {
            Location = location,
            Password = Password.Of(find("ssl.keystore.password")),
            KeyPassword = Password.Of(find("ssl.key.password")),
            CertificateChain = chain,
            Key = Password.Of(key),
        };
    }

    private static TrustStoreOptions? ReadTrustStore(Func<string, string?> find)
    {
        CheckType(find, "ssl.truststore.type");
        var location = Given(find, "ssl.truststore.location");
        var certificates = Given(find, "ssl.truststore.certificates");
        if (location is not null && certificates is not null)
        {
            throw new FormatException(
                "ssl.truststore.location: ssl.truststore.certificates is also set (expected one of them)");
        }

        return location is null && certificates is null ? null : new TrustStoreOptions
        {
            Location = location,
            Password = Password.Of(find("ssl.truststore.password")),
            Certificates = certificates,
        };
    }

    // The file itself tells its format, so the key only has to name one that there is.
    private static void CheckType(Func<string, string?> find, string key)
    {
        if (Given(find, key) is { } type && !StoreTypes.Contains(type, StringComparer.OrdinalIgnoreCase))
        {
            throw Unusable(key, type, "PEM, PKCS12 or JKS");
        }
    }

    private static SslProtocols ReadVersions(Func<string, string?> find)
    {
        const string key = "ssl.enabled.protocols";
        var newest = Given(find, "ssl.protocol") ?? "TLSv1.3";
        var spoken = newest switch
        {
            "TLSv1.3" or "TLS" => SslProtocols.Tls12 | SslProtocols.Tls13,
            "TLSv1.2" => SslProtocols.Tls12,
            _ => throw Unusable("ssl.protocol", newest, "TLSv1.3 or TLSv1.2"),
        };
        var enabled = SslProtocols.None;
        var words = Words(find, key);
        foreach (var word in words.Length > 0 ? words : ["TLSv1.2", "TLSv1.3"])
        {
            enabled |= word switch
            {
                "TLSv1.3" => SslProtocols.Tls13,
                "TLSv1.2" => SslProtocols.Tls12,
                _ when VersionsOfThePast.Contains(word) => SslProtocols.None,
                _ => throw Unusable(key, word, "TLSv1.2 or TLSv1.3"),
            };
        }

        return (enabled & spoken) is not SslProtocols.None and var both
            ? both
            : throw Unusable(key, string.Join(',', words), "TLSv1.2 or TLSv1.3, consistent with ssl.protocol");
    }

    // Java prints a list in brackets.
    private static TlsCipherSuite[] ReadSuites(Func<string, string?> find)
    {
        var names = Words(key => Given(find, key)?.Trim('[', ']'), SuitesKey);
        TlsCipherSuite[] suites = [.. names.Where(name => name != RenegotiationSignal).Select(ReadSuite)];
        return suites.Length > 0 || names.Length == 0
            ? suites
            : throw Unusable(SuitesKey, names[0], "a cipher suite beside it");
    }

    // Java's names of suites that are older than TLS begin with SSL.
    private static TlsCipherSuite ReadSuite(string name)
    {
        var standard = name.StartsWith("SSL_", StringComparison.Ordinal) ? $"TLS{name[3..]}" : name;
        return Enum.TryParse<TlsCipherSuite>(standard, out var suite) && suite.ToString() == standard
            ? suite
            : throw Unusable(SuitesKey, name, "names such as TLS_AES_256_GCM_SHA384");
    }

    // Java leaves out a version for which the list has no suite, where .NET would fail every handshake.
    private static SslProtocols VersionsFor(TlsCipherSuite[] suites, SslProtocols enabled)
    {
        var served = suites.Aggregate(SslProtocols.None, (versions, suite) => versions | (
            suite is >= TlsCipherSuite.TLS_AES_128_GCM_SHA256 and <= TlsCipherSuite.TLS_AES_128_CCM_8_SHA256
                ? SslProtocols.Tls13
                : SslProtocols.Tls12));
        return suites.Length == 0 ? enabled
            : (enabled & served) is not SslProtocols.None and var both ? both
            : throw Unusable(SuitesKey, string.Join(',', suites), "a suite of a version in ssl.enabled.protocols");
    }

    private static bool IsTrue(Func<string, string?> find, string key) =>
        string.Equals(Given(find, key), "true", StringComparison.OrdinalIgnoreCase);

    private static FormatException Unusable(string key, string value, string expected) =>
        new($"{key}: {Quoted.Value(value)} cannot be used (expected {expected})");
}
