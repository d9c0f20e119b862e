using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace FastLog.Security.Tls;

/// <summary>A private certificate authority: it signs certificates of brokers and clients.</summary>
public sealed class CertificateAuthority : IDisposable
{
    /// <summary>The extended key usage of a TLS server.</summary>
    internal const string ServerUse = "1.3.6.1.5.5.7.3.1";
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";
    private const int SerialBytes = 16;

    private static readonly TimeSpan ClockSkewMax = TimeSpan.FromHours(1);

    private CertificateAuthority(X509Certificate2 certificate) => Certificate = certificate;

    /// <summary>Its own certificate, with the key.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>Makes an authority that nobody knows yet.</summary>
    /// <param name="name">Its distinguished name.</param>
    /// <param name="end">Until when it is valid, and what it signs at most.</param>
    public static CertificateAuthority Create(string name, DateTimeOffset end)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        return new CertificateAuthority(request.CreateSelfSigned(DateTimeOffset.UtcNow - ClockSkewMax, end));
    }

    /// <summary>Goes on with an authority that was kept.</summary>
    /// <param name="pem">Its certificate and its key.</param>
    /// <exception cref="CryptographicException">They are none, or do not belong together.</exception>
    public static CertificateAuthority FromPem(string pem) => new(X509Certificate2.CreateFromPem(pem, pem));

    /// <summary>A certificate that was made here, followed by its private key.</summary>
    public static string PemOf(X509Certificate2 certificate)
    {
        using var key = certificate.GetECDsaPrivateKey()!;
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    /// <summary>Signs a certificate, for either side of a connection.</summary>
    /// <param name="name">Its distinguished name.</param>
    /// <param name="hosts">Names and addresses that it is for; none for a client.</param>
    /// <param name="start">From when on it is valid.</param>
    /// <param name="end">Until when.</param>
    /// <returns>The certificate with its key.</returns>
    public X509Certificate2 Issue(
        string name, IReadOnlyCollection<string> hosts, DateTimeOffset start, DateTimeOffset end)
    {
        ArgumentNullException.ThrowIfNull(hosts);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(
            new X509EnhancedKeyUsageExtension([new Oid(ServerUse), new Oid(ClientUse)], false));
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(Certificate, true, false));
        if (hosts.Count > 0)
        {
            request.CertificateExtensions.Add(NamesOf(hosts));
        }

        using var signed = request.Create(Certificate, start, end, RandomNumberGenerator.GetBytes(SerialBytes));
        return signed.CopyWithPrivateKey(key);
    }

    /// <inheritdoc/>
    public void Dispose() => Certificate.Dispose();

    private static X509Extension NamesOf(IEnumerable<string> hosts)
    {
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts)
        {
            if (IPAddress.TryParse(host, out var address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        return names.Build();
    }
}
