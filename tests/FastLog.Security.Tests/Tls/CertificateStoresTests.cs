using System.Security.Cryptography.X509Certificates;
using System.Text;
using FastLog.Security.Tls;

namespace FastLog.Security.Tests.Tls;

/// <summary>The forms in which certificates and keys are given.</summary>
public sealed class CertificateStoresTests : IDisposable
{
    private readonly TestCertificates _files = new();
    private readonly X509Certificate2 _issued;

    public CertificateStoresTests() => _issued = _files.Issue("CN=broker", "localhost");

    public void Dispose() => _files.Dispose();

    [Fact]
    public void A_certificate_from_PEM_keeps_its_key_when_it_is_loaded_again_for_Windows()
    {
        var pem = TestCertificates.PemOf(_issued);

        using var stored = CertificateStores.WithStoredKey(X509Certificate2.CreateFromPem(pem, pem));

        Assert.Equal(_issued, stored);
        Assert.True(stored.HasPrivateKey);
    }

    [Fact]
    public void A_PEM_text_may_be_one_line_as_in_properties_files()
    {
        var chain = _issued.ExportCertificatePem() + _files.Authority.Certificate.ExportCertificatePem();
        var key = TestCertificates.EncryptedKeyOf(_issued, "secret");

        var read = CertificateStores.ReadKeyStore(new()
        {
            CertificateChain = chain.Replace("\n", "", StringComparison.Ordinal),
            Key = new Password(key.Replace("\n", " ", StringComparison.Ordinal)),
            KeyPassword = new Password("secret"),
        });

        Assert.Equal(_issued.SerialNumber, read.TargetCertificate.SerialNumber);
        Assert.True(read.TargetCertificate.HasPrivateKey);
    }

    [Theory]
    [InlineData("utf-8", "", "\n", "\r\n")]
    [InlineData("utf-16", "", "\n", "\r\n")]
    [InlineData("us-ascii", "0 s:CN=broker\n", "\n", " \n\t  ")]
    [InlineData("us-ascii", "Bag Attributes: none", "\n", "\n")]
    [InlineData("us-ascii", "", " CERTIFICATE", " X509 CERTIFICATE")]
    public void A_PEM_file_may_be_as_editors_and_tools_save_it(string encoding, string start, string part, string saved)
    {
        var path = _files.PathOf("saved.pem");
        var text = start + TestCertificates.PemOf(_issued).Replace(part, saved, StringComparison.Ordinal);
        File.WriteAllText(path, text, Encoding.GetEncoding(encoding));

        Assert.Equal(_issued, CertificateStores.ReadKeyStore(new() { Location = path }).TargetCertificate);
        Assert.Equal(_issued, Assert.Single(CertificateStores.ReadTrustStore(new() { Location = path })));
    }

    [Theory]
    [InlineData("-----", "---")]
    [InlineData("BEGIN ", "BEGIN")]
    [InlineData("-----\nM", "-----\nComment: a-b\n\nM")]
    [InlineData("-----\nM", "-----\n")]
    public void A_damaged_certificate_beside_a_sound_one_is_not_passed_over(string part, string saved)
    {
        var damaged = _issued.ExportCertificatePem().Replace(part, saved, StringComparison.Ordinal);
        var path = _files.Write("trusted.pem", $"{_files.Authority.Certificate.ExportCertificatePem()}\n{damaged}");

        var refusal = Assert.Throws<FormatException>(() => CertificateStores.ReadTrustStore(new() { Location = path }));

        Assert.Contains("an entry in it is damaged", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\n", "\n# ")]
    [InlineData("\n-----", "\n  #-----")]
    public void A_certificate_that_is_commented_out_is_not_trusted_and_spoils_no_other(string part, string saved)
    {
        var retired = $"\n{_issued.ExportCertificatePem()}".Replace(part, saved, StringComparison.Ordinal);
        var path = _files.Write("trusted.pem", $"{retired}\n{_files.Authority.Certificate.ExportCertificatePem()}");

        var trusted = CertificateStores.ReadTrustStore(new() { Location = path });

        Assert.Equal(_files.Authority.Certificate, Assert.Single(trusted));
    }

    [Fact]
    public void The_key_of_a_PEM_file_may_have_a_password()
    {
        var path = _files.Write(
            "own.pem", TestCertificates.EncryptedKeyOf(_issued, "secret") + "\n" + _issued.ExportCertificatePem());

        Assert.True(CertificateStores
            .ReadKeyStore(new() { Location = path, KeyPassword = new Password("secret") })
            .TargetCertificate.HasPrivateKey);
        AssertRefused("ssl.keystore.location: ", () => CertificateStores.ReadKeyStore(
            new() { Location = path, KeyPassword = new Password("hidden one") }));
        AssertRefused("ssl.keystore.location: ", () => CertificateStores.ReadKeyStore(new() { Location = path }));
    }

    [Fact]
    public void A_PKCS12_file_needs_its_password()
    {
        var path = _files.WritePkcs12("own.p12", "CN=broker", "localhost");

        AssertRefused("ssl.keystore.location: ", () => CertificateStores.ReadKeyStore(
            new() { Location = path, Password = new Password("hidden one") }));
    }

    [Fact]
    public void A_JCEKS_store_is_refused_with_the_way_out()
    {
        var path = _files.PathOf("own.jceks");
        File.WriteAllBytes(path, [0xCE, 0xCE, 0xCE, 0xCE, 0, 0, 0, 2]);

        AssertRefused(
            $"ssl.truststore.location: {path} is a JCEKS store, which only Java reads (convert it to PKCS12: keytool "
            + $"-importkeystore -srckeystore {path} -destkeystore {path}.p12 -deststoretype PKCS12)",
            () => CertificateStores.ReadTrustStore(new() { Location = path }));
    }

    [Fact]
    public void What_is_missing_is_told()
    {
        AssertRefused("ssl.keystore.location: /nowhere: no such file", () =>
            CertificateStores.ReadKeyStore(new() { Location = "/nowhere" }));
        AssertRefused("ssl.truststore.location: ", () => CertificateStores.ReadTrustStore(
            new() { Location = _files.Write("empty.pem", "") }));
        AssertRefused("ssl.keystore.location: ", () => CertificateStores.ReadKeyStore(
            new() { Location = _files.TrustPath }));
    }

    private static void AssertRefused(string expected, Func<object> read)
    {
        var message = Assert.Throws<FormatException>(read).Message;
        Assert.StartsWith(expected, message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden one", message, StringComparison.Ordinal);
    }
}
