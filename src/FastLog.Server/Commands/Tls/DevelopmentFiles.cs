using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using FastLog.Security.Tls;
using FastLog.Storage;

namespace FastLog.Server.Commands.Tls;

/// <summary>A folder with an authority, certificates that it signed, and properties that name them.</summary>
internal sealed class DevelopmentFiles(string folder)
{
    // What Java's tools take when nobody says anything; the PEM files beside them have no password either.
    private const string StorePassword = "changeit";
    private const int Port = 9093;

    /// <summary>How to go on, with commands to paste.</summary>
    public string Help => $"""
        Made an authority and certificates in {folder}. Start a broker, and use it:

          fastlog server {PathOf("server.properties")}
          fastlog topic list -b localhost:{Port} --command-config {PathOf("client.properties")}
          kcat -L -b localhost:{Port} -X security.protocol=ssl -X ssl.ca.location={PathOf("ca.pem")} \
            -X ssl.certificate.location={PathOf("client.pem")} -X ssl.key.location={PathOf("client.pem")}

        The password of broker.p12 and client.p12 is {StorePassword}.

        """;

    /// <summary>Writes all of it. What was there is replaced, but for the authority.</summary>
    /// <param name="hosts">The broker's names and addresses.</param>
    /// <param name="end">Until when the certificates are valid.</param>
    public void Write(IReadOnlyCollection<string> hosts, DateTimeOffset end)
    {
        Directory.CreateDirectory(folder);
        using var authority = OpenAuthority(end);
        Issue(authority, "broker", "CN=localhost,O=FastLog development", [.. hosts.Distinct()], end);
        Issue(authority, "client", "CN=client,O=FastLog development", [], end);
        SecretFile.Write(PathOf("server.properties"), $"""
            # Start with: fastlog server {PathOf("server.properties")}
            listeners=SSL://localhost:{Port}
            log.dirs={PathOf("data")}
            ssl.keystore.type=PEM
            ssl.keystore.location={PathOf("broker.pem")}
            ssl.truststore.type=PEM
            ssl.truststore.location={PathOf("ca.pem")}
            # Only clients with a certificate are served; with none or requested others are as well.
            ssl.client.auth=required

            """);
        SecretFile.Write(PathOf("client.properties"), $"""
            # For Kafka's clients, and for fastlog's with --command-config.
            security.protocol=SSL
            ssl.truststore.type=PEM
            ssl.truststore.location={PathOf("ca.pem")}
            ssl.keystore.type=PEM
            ssl.keystore.location={PathOf("client.pem")}

            """);
    }

    private CertificateAuthority OpenAuthority(DateTimeOffset end)
    {
        var path = PathOf("ca-key.pem");
        if (new PosixFileSystem().FileExists(path))
        {
            try
            {
                return CertificateAuthority.FromPem(File.ReadAllText(path));
            }
            catch (CryptographicException e)
            {
                throw new InvalidDataException(
                    $"{path} is not a CA certificate: {e.Message} (delete it to generate a new one)", e);
            }
        }

        var authority = CertificateAuthority.Create("CN=FastLog development authority", end);
        SecretFile.Write(PathOf("ca-key.pem"), CertificateAuthority.PemOf(authority.Certificate));
        File.WriteAllText(PathOf("ca.pem"), authority.Certificate.ExportCertificatePem() + "\n");
        return authority;
    }

    private void Issue(
        CertificateAuthority authority, string file, string name, IReadOnlyCollection<string> hosts, DateTimeOffset end)
    {
        var last = authority.Certificate.NotAfter.ToUniversalTime();
        using var certificate = authority.Issue(
            name, hosts, authority.Certificate.NotBefore.ToUniversalTime(), end < last ? end : last);
        SecretFile.Write(PathOf($"{file}.pem"), CertificateAuthority.PemOf(certificate));
        X509Certificate2Collection chain =
            [certificate, X509CertificateLoader.LoadCertificate(authority.Certificate.RawData)];
        SecretFile.Write(PathOf($"{file}.p12"), chain.Export(X509ContentType.Pkcs12, StorePassword)!);
    }

    private string PathOf(string name) => Path.Combine(folder, name);
}
