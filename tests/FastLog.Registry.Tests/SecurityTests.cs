using System.Security.Cryptography.X509Certificates;
using FastLog.Client;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Security.Authorization;
using FastLog.Security.Tls;
using static FastLog.Registry.Tests.Rest;

namespace FastLog.Registry.Tests;

public sealed class SecurityTests : IDisposable
{
    private const string Authorizer = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    private const string Encrypted = "schema.registry.listeners=https://127.0.0.1:0";

    private static readonly object Order = new { schema = Record("Order", "id") };

    private readonly ScratchDirectory _files = new();
    private readonly CertificateAuthority _authority =
        CertificateAuthority.Create("CN=ca", DateTimeOffset.Now.AddDays(2));

    public void Dispose()
    {
        _authority.Dispose();
        _files.Dispose();
    }

    [Fact]
    public async Task Users_log_in_and_have_on_a_subject_the_rights_of_its_topic()
    {
        await using var node = await RegistryNode.StartAsync(
            "listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
            "sasl.enabled.mechanisms=PLAIN",
            "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required "
            + "user_root=r user_writer=w user_reader=d;",
            Authorizer,
            "super.users=User:root;User:ANONYMOUS");
        await using var admin = node.NewAdmin();
        await admin.CreateAclsAsync([Allow("writer", AclOperation.Write), Allow("reader", AclOperation.Read)]);
        var (root, writer, reader) = (As("root:r"), As("writer:w"), As("reader:d"));
        var secret = await root.RegisterAsync("pay-value", "\"int\"");
        var shared = await root.RegisterAsync("s", Record("S"));
        var reference = new { name = "S", subject = "s", version = 1 };
        var referring = new { schema = "[\"S\"]", references = new[] { reference } };

        await node.Rest.RefusedAsync(40101, "GET subjects");
        await As("root:wrong").RefusedAsync(40101, $"GET schemas/ids/{secret}");
        await writer.TextAsync("POST subjects/orders-value/versions", Order);
        Assert.Equal("""["orders-value"]""", await reader.TextAsync("GET subjects"));
        Assert.Single((await reader.AskAsync("GET schemas")).AsArray());
        Assert.Contains(
            "Write on the topic orders", await reader.RefusedAsync(40301, "POST subjects/orders-key/versions", Order));
        await reader.RefusedAsync(40301, $"GET schemas/ids/{secret}");
        await reader.RefusedAsync(40301, "GET subjects/pay-value/versions");
        await writer.RefusedAsync(40301, "DELETE subjects/orders-value");
        await writer.RefusedAsync(40301, "PUT config/orders-value", new { compatibility = "NONE" });
        await writer.RefusedAsync(40301, "PUT mode", new { mode = "READONLY" });

        // What a schema refers to is readable with it, and nobody gets there by a reference of his own.
        await writer.RefusedAsync(40301, "POST subjects/orders-key/versions", referring);
        await reader.RefusedAsync(40301, $"GET schemas/ids/{shared}");
        await root.TextAsync("POST subjects/orders-key/versions", referring);
        await reader.TextAsync("GET subjects/s/versions/1");

        Rest As(string login) => node.Rest with { Login = login };
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task Over_tls_a_client_certificate_says_who_asks()
    {
        await using var node = await RegistryNode.StartAsync(
            Encrypted,
            $"listener.name.registry.ssl.keystore.location={Write("node.p12", "CN=node", "127.0.0.1")}",
            $"listener.name.registry.ssl.truststore.location={WriteAuthority()}",
            "listener.name.registry.ssl.client.auth=required",
            Authorizer,
            "super.users=User:CN=root");
        using HttpClient root = ClientOf("CN=root"), other = ClientOf("CN=other"), nobody = ClientOf(null);

        Assert.Equal("https", node.Rest.Url.Scheme);
        Assert.Equal(1, await (node.Rest with { Client = root }).RegisterAsync("a", Record("A", Fields(3000))));
        await (node.Rest with { Client = root }).TextAsync("GET schemas/ids/1");
        await (node.Rest with { Client = other }).RefusedAsync(40301, "GET schemas/ids/1");
        await Assert.ThrowsAsync<HttpRequestException>(() => (node.Rest with { Client = nobody }).SendAsync("GET "));

        static string[] Fields(int count) => [.. Enumerable.Range(0, count).Select(index => $"f{index}")];
    }

    [Fact]
    public async Task Where_clients_show_certificates_the_registry_is_not_open()
    {
        await using var node = await RegistryNode.StartAsync(
            "listeners=SSL://127.0.0.1:0",
            $"ssl.keystore.location={Write("node.p12", "CN=node", "127.0.0.1")}",
            $"ssl.truststore.location={WriteAuthority()}",
            "ssl.client.auth=required");

        await node.Rest.RefusedAsync(40101, "GET subjects");
        await (node.Rest with { Login = "any:thing" }).RefusedAsync(40101, "GET subjects");
    }

    [Fact]
    public async Task Https_without_a_certificate_stops_the_start()
    {
        var refusal = await Assert.ThrowsAsync<ConfigException>(
            () => Hosting.NodeHost.StartAsync(_files.Path, [Encrypted]));

        Assert.Contains("ssl.keystore.location", refusal.Message);
    }

    private static AclBinding Allow(string user, AclOperation operation) => new(
        AclResourceType.Topic, "orders", AclPatternType.Literal, $"User:{user}", "*", operation,
        AclPermissionType.Allow);

    private X509Certificate2 Issue(string name, params string[] hosts) =>
        _authority.Issue(name, hosts, _authority.Certificate.NotBefore, DateTimeOffset.Now.AddDays(1));

    private string Write(string file, string name, string host)
    {
        using var certificate = Issue(name, host);
        File.WriteAllBytes(Path.Combine(_files.Path, file), certificate.Export(X509ContentType.Pkcs12));
        return Path.Combine(_files.Path, file);
    }

    private string WriteAuthority()
    {
        File.WriteAllText(Path.Combine(_files.Path, "ca.pem"), _authority.Certificate.ExportCertificatePem());
        return Path.Combine(_files.Path, "ca.pem");
    }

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
