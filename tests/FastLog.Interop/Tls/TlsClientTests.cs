using FastLog.Interop.Harness;
using FastLog.Interop.Kcat;

namespace FastLog.Interop.Tls;

/// <summary>Clients that we did not write, and our own commands, over TLS.</summary>
public sealed class TlsClientTests(TlsBroker broker) : IClassFixture<TlsBroker>
{
    private string[] Trusting => ["-X", "security.protocol=SSL", "-X", $"ssl.ca.location={broker.PathOf("ca.pem")}"];

    private string[] Known =>
    [
        .. Trusting,
        "-X", $"ssl.certificate.location={broker.PathOf("client.pem")}",
        "-X", $"ssl.key.location={broker.PathOf("client.pem")}",
    ];

    [Fact]
    public async Task Kcat_writes_and_reads()
    {
        var kcat = new KcatProgram(broker.Broker);

        await kcat.ProduceAsync("kcat", "key:value\n", ["-K", ":", .. Known]);

        Assert.Equal(new TextLine("key", "value"), Assert.Single(await kcat.ConsumeAsync("kcat", Known)).Line);
    }

    [Fact]
    public async Task Kcat_without_a_certificate_is_refused_and_the_log_says_why()
    {
        var result = await new KcatProgram(broker.Broker).TryAsync(["-L", "-m", "3", .. Trusting]);

        Assert.NotEqual(0, result.ExitCode);
        await Wait.UntilAsync(() => broker.Broker.Output.ToString().Contains(
            "the handshake failed: the client shows no certificate", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Kcat_with_a_certificate_of_another_authority_is_refused()
    {
        await broker.RunAsync("tls", "dev", broker.PathOf("other"));
        var foreign = broker.PathOf("other/client.pem");

        var result = await new KcatProgram(broker.Broker).TryAsync(
        [
            "-L", "-m", "3", .. Trusting,
            "-X", $"ssl.certificate.location={foreign}", "-X", $"ssl.key.location={foreign}",
        ]);

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains("Failed to acquire metadata", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Kcat_in_plaintext_is_refused_and_the_log_says_why()
    {
        var result = await new KcatProgram(broker.Broker).TryAsync(["-L", "-m", "3"]);

        Assert.NotEqual(0, result.ExitCode);
        await Wait.UntilAsync(() => broker.Broker.Output.ToString().Contains(
            "the handshake failed: the peer does not speak TLS", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Our_commands_take_the_properties_that_were_made()
    {
        var properties = broker.PathOf("client.properties");

        var created = await broker.RunAsync("topic", "create", "ours", "--command-config", properties);
        var refused = await broker.RunAsync("topic", "list");

        Assert.True(created.ExitCode == 0, created.Errors);
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("security.protocol=SSL", refused.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task OpenSSL_trusts_the_broker_in_both_versions()
    {
        foreach (var version in new[] { "-tls1_2", "-tls1_3" })
        {
            var result = await ExternalProgram.RunAsync("openssl",
            [
                "s_client", "-connect", broker.Broker.Address, version, "-verify_return_error",
                "-verify_ip", "127.0.0.1", "-CAfile", broker.PathOf("ca.pem"),
                "-cert", broker.PathOf("client.pem"), "-key", broker.PathOf("client.pem"),
            ]);

            Assert.Contains("Verify return code: 0 (ok)", result.Text, StringComparison.Ordinal);
        }
    }
}
