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
}
