using System.Net.Security;
using System.Security.Authentication;

namespace FastLog.Security.Tls;

/// <summary>What both sides of a TLS connection have to say.</summary>
public abstract record TlsOptions
{
    /// <summary>This side's certificate and private key (ssl.keystore keys); null for none.</summary>
    public KeyStoreOptions? KeyStore { get; init; }

    /// <summary>Whose certificates are trusted (ssl.truststore keys); null for those that the system trusts.</summary>
    public TrustStoreOptions? TrustStore { get; init; }

    /// <summary>The versions of TLS that are spoken (ssl.enabled.protocols, ssl.protocol).</summary>
    public SslProtocols EnabledProtocols { get; init; } = SslProtocols.Tls12 | SslProtocols.Tls13;

    /// <summary>The cipher suites that are offered (ssl.cipher.suites); none for what the system offers.</summary>
    public IReadOnlyList<TlsCipherSuite> CipherSuites { get; init; } = [];

    /// <summary>Whether nodes connect to each other this way, so that the peer trusts what this side trusts.</summary>
    public bool IsBetweenNodes { get; init; }

    /// <summary>Whether others say the same; cipher suites count by their names.</summary>
    public virtual bool Equals(TlsOptions? other) =>
        other is not null && EqualityContract == other.EqualityContract && HasStoresOf(other)
        && (EnabledProtocols, IsBetweenNodes) == (other.EnabledProtocols, other.IsBetweenNodes)
        && CipherSuites.SequenceEqual(other.CipherSuites);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(KeyStore, TrustStore, EnabledProtocols);

    /// <summary>Whether others name the same key store and trust store.</summary>
    public bool HasStoresOf(TlsOptions other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return KeyStore == other.KeyStore && TrustStore == other.TrustStore;
    }
}

/// <summary>The connecting side.</summary>
public sealed record TlsClientOptions : TlsOptions
{
    /// <summary>Whether the broker's certificate has to name the host that was connected to
    /// (ssl.endpoint.identification.algorithm, where an empty value switches it off).</summary>
    public bool ChecksHostName { get; init; } = true;
}

/// <summary>A listener.</summary>
public sealed record TlsServerOptions : TlsOptions
{
    /// <summary>Whether clients show a certificate (ssl.client.auth).</summary>
    public ClientCertificates ClientCertificates { get; init; }

    /// <summary>How the names of clients' certificates become principals (ssl.principal.mapping.rules).</summary>
    public PrincipalMappingRules PrincipalMappingRules { get; init; } = PrincipalMappingRules.Default;

    /// <summary>Whether a new certificate may have another distinguished name (ssl.allow.dn.changes).</summary>
    public bool AllowsNameChanges { get; init; }

    /// <summary>Whether a new certificate may lack hosts that the old one names (ssl.allow.san.changes).</summary>
    public bool AllowsAlternativeNameChanges { get; init; }
}

/// <summary>Whether the clients of a listener show a certificate. One that is shown has to be trusted.</summary>
public enum ClientCertificates
{
    /// <summary>None is asked for.</summary>
    None,

    /// <summary>One is asked for, and a client without one is served as well.</summary>
    Requested,

    /// <summary>Only clients with one are served.</summary>
    Required,
}
