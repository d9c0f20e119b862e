using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using FastLog.Security.Properties;

namespace FastLog.Security.Tls;

/// <summary>Checks certificates from somebody else's CA before nodes are given them.</summary>
public static class BroughtCertificates
{
    /// <summary>The certificates of a CA's PEM text, without any private key that it holds.</summary>
    /// <exception cref="CryptographicException">It has none, or a damaged one.</exception>
    public static string ReadAuthorities(string text) => PemOf(CertificatesIn(PemText.Normalize(text)));

    /// <summary>Checks that peers will accept a node's certificate.</summary>
    /// <param name="text">PEM: the certificate, then any intermediate ones; and the private key.</param>
    /// <param name="host">The name or address under which the node is reached.</param>
    /// <param name="authorities">PEM: the certificates that peers trust.</param>
    /// <param name="now">The time.</param>
    /// <returns>A PEM keystore.</returns>
    /// <exception cref="CryptographicException">They will not; the message says why.</exception>
    public static string ReadNode(string text, string host, string authorities, DateTimeOffset now)
    {
        var pem = PemText.Normalize(text);
        var chain = CertificatesIn(pem);
        var reason = WhyNotForHost(chain[0], host) ?? WhyKeyIsUnusable(pem)
            ?? WhyNotTrusted(chain, CertificatesIn(authorities), now);
        return reason is null ? pem : throw new CryptographicException(Quoted.Plain(reason, lengthMax: 1_000));
    }

    private static X509Certificate2Collection CertificatesIn(string pem)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(pem);
        return certificates.Count > 0
            ? certificates
            : throw new CryptographicException("it has no certificate in PEM format (-----BEGIN CERTIFICATE-----)");
    }

    private static string PemOf(X509Certificate2Collection certificates) => certificates.ExportCertificatePems() + "\n";

    private static string? WhyNotForHost(X509Certificate2 own, string host)
    {
        var extensions = own.Extensions;
        if (extensions.OfType<X509BasicConstraintsExtension>().Any(constraints => constraints.CertificateAuthority))
        {
            return $"its first certificate ({own.Subject}) is a CA's; the node's own must come first";
        }

        // Most clients ignore the subject's CN.
        if (!own.MatchesHostname(host, allowWildcards: true, allowCommonName: false))
        {
            return $"the certificate is not for {host}: its subject alternative names are "
                + string.Join(", ", CertificateChange.NamesOf(own).DefaultIfEmpty("missing"));
        }

        return extensions.OfType<X509EnhancedKeyUsageExtension>()
                .Any(usage => usage.EnhancedKeyUsages[CertificateAuthority.ServerUse] is null)
                ? "the certificate is not for servers: its extended key usage lacks serverAuth"
            : extensions.OfType<X509KeyUsageExtension>()
                .Any(usage => !usage.KeyUsages.HasFlag(X509KeyUsageFlags.DigitalSignature))
                ? "the certificate is not for TLS 1.3: its key usage lacks digitalSignature"
            : null;
    }

    private static string? WhyKeyIsUnusable(string pem)
    {
        // Each key has a BEGIN and an END line.
        var keysCount = pem.AsSpan().Count("PRIVATE KEY-----") / 2;
        if (keysCount != 1)
        {
            return keysCount == 0 ? "the private key is missing" : "it has several private keys; keep only the node's";
        }

        if (pem.Contains("ENCRYPTED PRIVATE KEY", StringComparison.Ordinal))
        {
            return "the private key is encrypted; decrypt it with: openssl pkey -in FILE";
        }

        try
        {
            X509Certificate2.CreateFromPem(pem, pem).Dispose();
            return null;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return "the private key does not belong to the certificate, or is neither an RSA nor an ECDSA key";
        }
    }

    private static string? WhyNotTrusted(
        X509Certificate2Collection shown, X509Certificate2Collection trusted, DateTimeOffset now)
    {
        using var chain = new X509Chain { ChainPolicy = PeerCheck.PolicyOf(trusted) };
        chain.ChainPolicy.ExtraStore.AddRange(shown);
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(CertificateAuthority.ServerUse));
        chain.ChainPolicy.VerificationTimeIgnored = false;
        chain.ChainPolicy.VerificationTime = now.UtcDateTime;
        chain.Build(shown[0]);
        if (PeerCheck.WhyNotTrusted(chain, trusted) is not { } reason)
        {
            return null;
        }

        return chain.ChainElements.Select(element => element.Certificate)
                .Select(link => new ShownCertificate(
                    link.Subject, link.NotBefore.ToUniversalTime(), link.NotAfter.ToUniversalTime()).WhyInvalidAt(now))
                .FirstOrDefault(fault => fault is not null)
            ?? $"the certificate, issued by {shown[0].Issuer}, is not trusted by the CA {trusted[0].Subject}: "
                + $"{reason}. If there are intermediate certificates, put them after the node's";
    }
}
