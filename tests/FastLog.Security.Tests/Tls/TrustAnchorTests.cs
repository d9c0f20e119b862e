using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using FastLog.Security.Tls;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Security.Tests.Tls;

/// <summary>A root signs issuing authorities, and the trust store has one of those and not the root.</summary>
public sealed class TrustAnchorTests : IDisposable
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    private readonly TestCertificates _files = new();
    private readonly X509Certificate2 _issuer;

    public TrustAnchorTests() => _issuer = Sign("CN=issuer", Root, isAuthority: true);

    private X509Certificate2 Root => _files.Authority.Certificate;

    public void Dispose() => _files.Dispose();

    [Fact]
    public void Any_certificate_of_a_chain_may_be_the_trusted_one()
    {
        var app = Sign("CN=app", _issuer);

        Assert.All([app, _issuer, Root], trusted => Assert.Null(Refusal(trusted, app, _issuer, Root)));
        Assert.All([app, _issuer], trusted => Assert.Null(Refusal(trusted, app, _issuer)));
    }

    [Fact]
    public void Another_issuer_of_the_same_root_is_not_trusted()
    {
        var sibling = Sign("CN=sibling", Root, isAuthority: true);

        Assert.NotNull(Refusal(_issuer, Sign("CN=app", sibling), sibling, _issuer, Root));
    }

    [Fact]
    public void What_is_below_the_trusted_certificate_must_be_sound()
    {
        var namesake = Sign("CN=issuer", Root, isAuthority: true);
        var app = Sign("CN=app", _issuer);
        X509Certificate2[][] chains =
        [
            [Sign("CN=forged", namesake)],
            [Sign("CN=expired", _issuer, end: Now.AddMinutes(-1))],
            [Sign("CN=signed by a client", app), app],
            [Sign("CN=for servers only", _issuer, purpose: "1.3.6.1.5.5.7.3.1")],
        ];

        Assert.All(chains, chain => Assert.NotNull(Refusal(_issuer, [.. chain, _issuer, Root])));
        Assert.All(chains, chain => Assert.NotNull(Refusal(_issuer, [.. chain, _issuer])));
        Assert.NotNull(Refusal(app, chains[2]));
    }

    [Fact]
    public async Task The_request_for_a_certificate_names_the_trusted_authorities()
    {
        var options = new TlsServerOptions
        {
            KeyStore = new() { Location = _files.WriteIssued("broker.pem", "CN=broker", "localhost") },
            TrustStore = new() { Certificates = _issuer.ExportCertificatePem() },
            ClientCertificates = ClientCertificates.Requested,
        };
        using var pair = await TlsPair.ConnectAsync();
        await using var client = new SslStream(new NetworkStream(pair.ClientSocket));
        string[] named = [];

        await Task.WhenAll(
            pair.ServeAsync(new TlsServerChannels("SSL", () => options, NullLogger.Instance), default),
            client.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                TargetHost = "localhost",
                CertificateChainPolicy = PeerCheck.PolicyOf([Root]),
                LocalCertificateSelectionCallback = (_, _, _, _, issuers) =>
                {
                    named = issuers;
                    return null!;
                },
            }));

        Assert.Equal(["CN=issuer"], named);
    }

    // The runtime leaves the root out of a chain that it sends, so the chain is built here as its handshake does.
    private static string? Refusal(X509Certificate2 trusted, params X509Certificate2[] sent)
    {
        var check = new PeerCheck("the client", host: null, isRequired: true, [trusted]);
        using var chain = new X509Chain { ChainPolicy = check.ChainPolicy };
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid("1.3.6.1.5.5.7.3.2"));
        chain.ChainPolicy.ExtraStore.AddRange(sent);
        var errors = chain.Build(sent[0]) ? SslPolicyErrors.None : SslPolicyErrors.RemoteCertificateChainErrors;
        check.IsGood(check, sent[0], chain, errors);
        return check.Refusal;
    }

    private static X509Certificate2 Sign(
        string name, X509Certificate2 signer, bool isAuthority = false, DateTimeOffset? end = null,
        string? purpose = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, true));
        if (purpose is not null)
        {
            request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(purpose)], false));
        }

        using var signed = request.Create(
            signer.SubjectName,
            X509SignatureGenerator.CreateForECDsa(signer.GetECDsaPrivateKey()!),
            Now.AddMinutes(-10),
            end ?? Now.AddHours(1),
            RandomNumberGenerator.GetBytes(8));
        return signed.CopyWithPrivateKey(key);
    }
}
