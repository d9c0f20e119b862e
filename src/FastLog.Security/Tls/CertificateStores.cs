using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using FastLog.Security.Properties;

namespace FastLog.Security.Tls;

/// <summary>Reads key stores and trust stores. A file tells its format itself: PKCS12, JKS or PEM.</summary>
internal static class CertificateStores
{
    private const string KeyStoreKey = "ssl.keystore.location";
    private const string TrustStoreKey = "ssl.truststore.location";
    private const byte DerSequence = 0x30;

    /// <summary>A certificate with its private key, and what leads from it to its authority.</summary>
    /// <param name="options">Where it is.</param>
    /// <param name="named">The authorities that a request for the peer's certificate names; null for none.</param>
    /// <exception cref="FormatException">It cannot be read; the message says why, and of which key.</exception>
    public static SslStreamCertificateContext ReadKeyStore(KeyStoreOptions options, SslCertificateTrust? named = null)
    {
        var certificates = options.Location is { } path
            ? Read(KeyStoreKey, path, bytes => IsPkcs12(bytes)
                ? FromPkcs12(bytes, options.Password ?? options.KeyPassword)
                : JavaKeyStore.IsOne(bytes) ? FromJks(bytes, options)
                : FromPem(TextOf(bytes), TextOf(bytes), options.KeyPassword))
            : Read("ssl.keystore.key", null, _ => FromPem(
                PemText.Normalize(options.CertificateChain!),
                PemText.Normalize(options.Key!.Value),
                options.KeyPassword));
        var own = certificates.FirstOrDefault(certificate => certificate.HasPrivateKey)
            ?? throw new FormatException(
                $"{KeyStoreKey}: {Shown(options.Location)} has no private key (expected a certificate with its key)");
        // Offline: what is missing on the way to the authority is not looked for in the network.
        return SslStreamCertificateContext.Create(own, certificates, offline: true, named);
    }

    /// <summary>The certificates that are trusted.</summary>
    /// <exception cref="FormatException">They cannot be read; the message says why, and of which key.</exception>
    public static X509Certificate2Collection ReadTrustStore(TrustStoreOptions options)
    {
        var trusted = options.Location is { } path
            ? Read(TrustStoreKey, path, bytes => IsPkcs12(bytes)
                ? FromPkcs12(bytes, options.Password)
                : FromPem(JavaKeyStore.IsOne(bytes)
                    ? new JavaKeyStore(bytes, options.Password).TrustedAsPem()
                    : TextOf(bytes)))
            : Read("ssl.truststore.certificates", null, _ => FromPem(PemText.Normalize(options.Certificates!)));
        return trusted.Count > 0
            ? trusted
            : throw new FormatException(
                $"{TrustStoreKey}: {Shown(options.Location)} has no certificate (expected CA certificates)");
    }

    /// <summary>The same certificate, loaded as PKCS12. Windows does TLS in another process, which cannot use a key
    /// from PEM: that lies only in this one's memory.</summary>
    internal static X509Certificate2 WithStoredKey(X509Certificate2 certificate)
    {
        using (certificate)
        {
            return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null);
        }
    }

    private static X509Certificate2Collection Read(
        string key, string? path, Func<byte[], X509Certificate2Collection> read)
    {
        try
        {
            var bytes = path is null ? [] : File.ReadAllBytes(path);
            return IsJceks(bytes)
                ? throw new FormatException(
                    $"{key}: {Shown(path)} is a JCEKS store, which only Java reads (convert it to PKCS12: keytool "
                    + $"-importkeystore -srckeystore {path} -destkeystore {path}.p12 -deststoretype PKCS12)")
                : read(bytes);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new FormatException($"{key}: {Shown(path)}: no such file", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new FormatException($"{key}: {Shown(path)} cannot be read: {Quoted.Plain(e.Message)}", e);
        }
        catch (CryptographicException e)
        {
            throw new FormatException(
                $"{key}: {Shown(path)} cannot be used: {Quoted.Plain(e.Message)} (expected an undamaged PEM, PKCS12 or "
                + "JKS file, and its password if it has one)",
                e);
        }
    }

    private static X509Certificate2Collection FromPkcs12(byte[] bytes, Password? password) =>
        X509CertificateLoader.LoadPkcs12Collection(bytes, password?.Value);

    private static X509Certificate2Collection FromJks(byte[] bytes, KeyStoreOptions options)
    {
        var (chain, key) = new JavaKeyStore(bytes, options.Password).KeyAsPem(options.KeyPassword ?? options.Password);
        return FromPem(chain, key, password: null);
    }

    private static X509Certificate2Collection FromPem(string text)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(text);
        return certificates;
    }

    /// <summary>The first certificate is the one of the key, as in Kafka.</summary>
    private static X509Certificate2Collection FromPem(string chain, string key, Password? password)
    {
        var others = FromPem(chain);
        if (others.Count > 0)
        {
            others[0].Dispose();
            var own = key.Contains("BEGIN ENCRYPTED PRIVATE KEY", StringComparison.Ordinal)
                ? X509Certificate2.CreateFromEncryptedPem(chain, key, password?.Value)
                : X509Certificate2.CreateFromPem(chain, key);
            others[0] = OperatingSystem.IsWindows() ? WithStoredKey(own) : own;
        }

        return others;
    }

    private static string TextOf(byte[] bytes) =>
        PemText.Normalize(new StreamReader(new MemoryStream(bytes)).ReadToEnd());

    // That byte is also a 0, with which a remark before the first certificate may begin.
    private static bool IsPkcs12(byte[] bytes) => bytes is [DerSequence, ..] && bytes.AsSpan().IndexOf("-BEGIN"u8) < 0;

    private static bool IsJceks(byte[] bytes) => bytes is [0xCE, 0xCE, 0xCE, 0xCE, ..];

    private static string Shown(string? path) => path is null ? "the PEM text" : Quoted.Plain(path);
}
