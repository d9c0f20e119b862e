using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using FastLog.Security.Tls;

namespace FastLog.Server.Tests.Commands.Init;

/// <summary><c>cluster init</c> with certificates from a company's root and intermediate CA.</summary>
public sealed class BroughtCertificateTests : IDisposable
{
    private const string Host = "kafka1.example.com";
    private const string ServerUse = "1.3.6.1.5.5.7.3.1";

    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly X509Certificate2 _root;
    private readonly X509Certificate2 _intermediate;

    public BroughtCertificateTests()
    {
        _root = Issue("CN=Root", issuer: null, Now.AddDays(-30), Now.AddDays(30), Authority());
        _intermediate = Issue("CN=Issuing", _root, Now.AddDays(-20), Now.AddDays(20), Authority());

        // With the key, which must reach no node.
        File.WriteAllText(PathOf("ca.pem"), CertificateAuthority.PemOf(_root));
    }

    public void Dispose()
    {
        _intermediate.Dispose();
        _root.Dispose();
        _scratch.Dispose();
    }

    [Fact]
    public void A_wildcard_for_servers_only_is_taken_from_two_files_as_Windows_saves_them()
    {
        var pem = NodePem(name: "*.example.com").Split("-----BEGIN PRIVATE");
        var chain = pem[0] + _intermediate.ExportCertificatePem();
        File.WriteAllText(PathOf($"{Host}.crt"), chain.ReplaceLineEndings("\r\n"), Encoding.UTF8);
        File.WriteAllText(PathOf($"{Host}.key"), "-----BEGIN PRIVATE" + pem[1].TrimEnd(), Encoding.UTF8);

        Assert.Contains("--renew --certificates DIR", Init());

        var files = Directory.GetFiles(PathOf("prod"), "*", SearchOption.AllDirectories);
        var keyStore = Assert.Single(files, file => File.ReadAllText(file).Contains("PRIVATE KEY"));
        Assert.Equal(PathOf("prod/fastlog-node-1/node.pem"), keyStore);
        Assert.NotNull(TlsClientChannels.ForHttps(new() { KeyStore = new() { Location = keyStore } }));
        Assert.Contains(
            "--certificates DIR",
            Assert.Throws<FormatException>(() => InitFolderTests.Run(PathOf("prod"), "--renew")).Message);
    }

    [Fact]
    public void A_generated_CA_gives_way_to_the_companys()
    {
        File.WriteAllText(PathOf($"{Host}.pem"), NodePem() + _intermediate.ExportCertificatePem());
        var (folder, renew) = (PathOf("prod"), (string[])["--renew", "--certificates", _scratch.Path]);
        InitFolderTests.Run(folder, Host);
        Assert.Throws<InvalidDataException>(() => InitFolderTests.Run(folder, renew));

        InitFolderTests.Run(folder, "--new-ca", "--ca", PathOf("ca.pem"));
        InitFolderTests.Run(folder, renew);
        InitFolderTests.Run(folder, "--drop-old-ca");

        Assert.Equal(_root.ExportCertificatePem() + "\n", File.ReadAllText($"{folder}/4-drop-old-ca/ca.pem"));
    }

    [Theory]
    [InlineData("host", $"is not for {Host}: its subject alternative names are other.example.com")]
    [InlineData("expired", "expired at")]
    [InlineData("early", "is not valid before")]
    [InlineData("client", "lacks serverAuth")]
    [InlineData("key", "the private key does not belong to the certificate")]
    [InlineData("no key", "the private key is missing")]
    [InlineData("two keys", "several private keys")]
    [InlineData("encrypted", "the private key is encrypted")]
    [InlineData("chain", "issued by CN=Issuing, is not trusted by the CA CN=Root")]
    [InlineData("order", "the node's own must come first")]
    [InlineData("empty", "no certificate in PEM format")]
    public void An_unusable_certificate_is_refused_with_its_file_and_the_cause(string fault, string expected)
    {
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (issuing, withoutKey) = (_intermediate.ExportCertificatePem(), NodePem().Split("-----BEGIN PRIVATE")[0]);
        File.WriteAllText(PathOf($"{Host}.pem"), fault switch
        {
            "host" => NodePem(name: "other.example.com") + issuing,
            "expired" => NodePem(startDay: -5) + issuing,
            "early" => NodePem(startDay: 5) + issuing,
            "client" => NodePem(use: "1.3.6.1.5.5.7.3.2") + issuing,
            "key" => $"{withoutKey}{issuing}\n{other.ExportPkcs8PrivateKeyPem()}",
            "no key" => withoutKey + issuing,
            "two keys" => NodePem() + CertificateAuthority.PemOf(_intermediate),
            "encrypted" => withoutKey + other.ExportEncryptedPkcs8PrivateKeyPem(
                "secret", new PbeParameters(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1)),
            "chain" => NodePem(),
            "order" => $"{issuing}\n{NodePem()}",
            _ => "",
        });

        var refusal = Assert.Throws<InvalidDataException>(Init);

        Assert.StartsWith(PathOf($"{Host}.pem: "), refusal.Message);
        Assert.Contains(expected, refusal.Message);
        Assert.False(Directory.Exists(PathOf("prod")));
    }

    private static X509BasicConstraintsExtension Authority() =>
        X509BasicConstraintsExtension.CreateForCertificateAuthority();

    private static X509Certificate2 Issue(
        string subject, X509Certificate2? issuer, DateTimeOffset start, DateTimeOffset end, params X509Extension[] all)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        Array.ForEach(all, request.CertificateExtensions.Add);
        if (issuer is null)
        {
            return request.CreateSelfSigned(start, end);
        }

        using var signed = request.Create(issuer, start, end, RandomNumberGenerator.GetBytes(8));
        return signed.CopyWithPrivateKey(key);
    }

    private string NodePem(string name = Host, int startDay = -1, string use = ServerUse)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(name);
        using var issued = Issue(
            $"CN={Host}",
            _intermediate,
            Now.AddDays(startDay),
            Now.AddDays(startDay + 2),
            names.Build(),
            new X509EnhancedKeyUsageExtension([new Oid(use)], critical: false));
        return CertificateAuthority.PemOf(issued);
    }

    private string Init() =>
        InitFolderTests.Run(PathOf("prod"), Host, "--ca", PathOf("ca.pem"), "--certificates", _scratch.Path);

    private string PathOf(string name) => Path.Combine(_scratch.Path, name);
}
