using System.Security.Cryptography.X509Certificates;
using FastLog.Client;
using FastLog.Hosting;
using FastLog.Security.Authorization;
using FastLog.Security.Tls;

namespace FastLog.Proxy.Tests;

/// <summary>Callers without a password, at a proxy that speaks TLS.</summary>
public sealed class LoginTests : IDisposable
{
    // Nobody logs in to the console here, so the broker never asks this address.
    private const string Issuer = "http://127.0.0.1:1";

    private readonly ScratchDirectory _files = new(isInMemory: true);
    private readonly SigningKey _key = new("one");
    private readonly CertificateAuthority _authority =
        CertificateAuthority.Create("CN=ca", DateTimeOffset.Now.AddDays(2));

    public void Dispose()
    {
        _authority.Dispose();
        _files.Dispose();
    }

    [Fact]
    public async Task A_certificate_and_a_bearer_token_each_give_the_rights_of_their_user()
    {
        await using var node = await StartAsync();
        var plain = node.EndPoints.First(one => one.Name == "PLAINTEXT").EndPoint.ToString();
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = plain });
        await admin.CreateTopicAsync(new("readings", 1));
        await admin.CreateAclsAsync([MayWrite("User:CN=meter"), MayWrite("User:hook")]);
        using HttpClient meter = ClientOf("CN=meter"), stranger = ClientOf("CN=stranger"), bare = ClientOf(null);
        var nobody = new Caller(new($"https://{node.RestProxyEndPoints[0]}/"), User: null, bare);

        Assert.Equal([0], (await WriteAsync(nobody with { Client = meter })).Offsets);
        Assert.Equal([1], (await WriteAsync(With(_key, "hook"))).Offsets);
        (await WriteAsync(nobody with { Client = stranger })).AssertRefused(40301, "TOPIC_AUTHORIZATION_FAILED");
        (await WriteAsync(With(_key, "stranger"))).AssertRefused(40301, "TOPIC_AUTHORIZATION_FAILED");
        (await WriteAsync(With(_key, "hook", expires: 1))).AssertRefused(40101, "expired");
        (await WriteAsync(With(new("one"), "hook"))).AssertRefused(40101, "not signed");
        (await WriteAsync(nobody)).AssertRefused(40101, "A bearer token works too");
        Assert.Equal([2], (await WriteAsync(With(_key, "hook"))).Offsets);

        static Task<Reply> WriteAsync(Caller caller) => caller.WriteValuesAsync("readings", 1);

        Caller With(SigningKey key, string user, int expires = int.MaxValue) => nobody with
        {
            Change = request => request.Headers.Authorization =
                new("Bearer", key.Sign(new { iss = Issuer, aud = "fastlog", sub = user, exp = expires })),
        };
    }

    private static AclBinding MayWrite(string principal) => new(
        AclResourceType.Topic, "readings", AclPatternType.Literal, principal, "*", AclOperation.Write,
        AclPermissionType.Allow);

    private Task<NodeHost> StartAsync()
    {
        using var certificate = Issue("CN=node", "127.0.0.1");
        File.WriteAllBytes(PathOf("node.p12"), certificate.Export(X509ContentType.Pkcs12));
        File.WriteAllText(PathOf("ca.pem"), _authority.Certificate.ExportCertificatePem());
        File.WriteAllText(PathOf("keys.json"), _key.KeySet);
        return NodeHost.StartAsync(
            PathOf("data"),
            [
                ScratchDirectory.SmallJournal,
                "listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:ANONYMOUS",
                "rest.proxy.listeners=https://127.0.0.1:0",
                $"listener.name.restproxy.ssl.keystore.location={PathOf("node.p12")}",
                $"listener.name.restproxy.ssl.truststore.location={PathOf("ca.pem")}",
                "listener.name.restproxy.ssl.client.auth=requested",
                "sasl.enabled.mechanisms=OAUTHBEARER",
                $"sasl.oauthbearer.jwks.endpoint.url=file://{PathOf("keys.json")}",
                $"sasl.oauthbearer.expected.issuer={Issuer}",
                "sasl.oauthbearer.expected.audience=fastlog",
                $"http.console.oidc.issuer.url={Issuer}",
                "http.console.oidc.base.url=http://127.0.0.1:2",
                "http.console.oidc.client.id=console",
                "http.console.oidc.client.secret=secret",
            ]);
    }

    private string PathOf(string file) => Path.Combine(_files.Path, file);

    private X509Certificate2 Issue(string name, params string[] hosts) =>
        _authority.Issue(name, hosts, _authority.Certificate.NotBefore, DateTimeOffset.Now.AddDays(1));

    private HttpClient ClientOf(string? name)
    {
        var handler = new SocketsHttpHandler();
        handler.SslOptions.ClientCertificates = name is null ? null : [Issue(name)];
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { _authority.Certificate },
            RevocationMode = X509RevocationMode.NoCheck,
        };
        return new HttpClient(handler);
    }
}
