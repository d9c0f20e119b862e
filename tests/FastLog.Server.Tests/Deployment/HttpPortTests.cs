using System.Net;
using System.Security.Cryptography.X509Certificates;
using FastLog.Hosting;
using FastLog.Server.Tests.Commands;

namespace FastLog.Server.Tests.Deployment;

/// <summary>What the chart needs of a node's HTTP port.</summary>
public sealed class HttpPortTests
{
    private const string Readiness = "/in-sync?scope=node";

    [Theory]
    [Trait("Speed", "Slow")]
    [InlineData("")]
    [InlineData("listener.name.http.")]
    public async Task It_speaks_HTTPS_and_asks_probes_for_no_certificate(string prefix)
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await new Executable(scratch.Path).SucceedAsync("fastlog tls dev keys");
        var keystore = $"{scratch.Path}/keys/broker.pem";
        await using var node = await NodeHost.StartAsync(
            $"{scratch.Path}/data",
            [
                "http.listeners=https://127.0.0.1:0",
                "ssl.client.auth=required",
                $"{prefix}ssl.keystore.type=PEM",
                $"{prefix}ssl.keystore.location={keystore}",
            ]);
        using var certificate = X509Certificate2.CreateFromPemFile(keystore);
        using var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => certificate.Equals(shown);
        using var client = new HttpClient(handler);
        var address = node.HttpEndPoints[0];

        Assert.Contains(Readiness, Packaging.Read("chart/templates/_pod.tpl"));
        Assert.Contains("registration", await client.GetStringAsync(new Uri($"https://{address}{Readiness}")));
        Assert.Contains("fastlog_ready 1", await client.GetStringAsync(new Uri($"https://{address}/metrics")));
        await Assert.ThrowsAsync<HttpRequestException>(() => client.GetStringAsync(new Uri($"http://{address}/")));
    }

    [Theory]
    [Trait("Speed", "Slow")]
    [InlineData("", HttpStatusCode.OK)]
    [InlineData("User:client", HttpStatusCode.OK)]
    [InlineData("User:ANONYMOUS", HttpStatusCode.Forbidden)]
    public async Task Where_clients_show_certificates_readers_of_metrics_do_too_and_probes_do_not(
        string superUser, HttpStatusCode withCertificate)
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await new Executable(scratch.Path).SucceedAsync("fastlog tls dev keys");
        var keys = $"{scratch.Path}/keys";
        string[] acls = superUser.Length > 0 ? [Mirrors.Acls.Authorizer, $"super.users={superUser}"] : [];
        await using var node = await NodeHost.StartAsync(
            $"{scratch.Path}/data",
            [
                "listeners=SSL://127.0.0.1:0",
                "ssl.client.auth=required",
                $"ssl.keystore.location={keys}/broker.pem",
                $"ssl.truststore.location={keys}/ca.pem",
                "ssl.principal.mapping.rules=RULE:^CN=([a-z]+),.*$/$1/",
                "http.listeners=http://127.0.0.1:0,https://127.0.0.1:0",
                "listener.name.http.ssl.client.auth=requested",
                .. acls,
            ]);
        using var ofNode = X509Certificate2.CreateFromPemFile($"{keys}/broker.pem");
        using var own = X509Certificate2.CreateFromPemFile($"{keys}/client.pem");
        using SocketsHttpHandler without = HandlerOf([]), with = HandlerOf([own]);
        using HttpClient stranger = new(without), known = new(with);
        string[] roots = [$"http://{node.HttpEndPoints[0]}", $"https://{node.HttpEndPoints[1]}"];

        foreach (var root in roots)
        {
            Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(stranger, $"{root}/metrics"));
            Assert.Equal(HttpStatusCode.OK, await StatusAsync(stranger, $"{root}/healthz"));
            Assert.Equal(HttpStatusCode.OK, await StatusAsync(stranger, $"{root}{Readiness}"));
            Assert.DoesNotContain("checks", await stranger.GetStringAsync(new Uri($"{root}/health")));
        }

        Assert.Equal(withCertificate, await StatusAsync(known, $"{roots[1]}/metrics"));

        SocketsHttpHandler HandlerOf(X509CertificateCollection shown) => new()
        {
            UseProxy = false,
            SslOptions = new()
            {
                ClientCertificates = shown,
                RemoteCertificateValidationCallback = (_, peer, _, _) => ofNode.Equals(peer),
            },
        };

        static async Task<HttpStatusCode> StatusAsync(HttpClient client, string url)
        {
            using var answer = await client.GetAsync(new Uri(url));
            return answer.StatusCode;
        }
    }
}
