using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using FastLog.Network;
using FastLog.Security.Tls;

namespace FastLog.Server.Tests.Commands.Debugging;

[Trait("Speed", "Slow")]
public sealed class BundleTests : IDisposable
{
    private const string Plain = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    private readonly ScratchDirectory _scratch = new();
    private readonly ReservedPorts _ports = new(4);
    private readonly Executable _shell;

    /// <summary>Every secret has the word planted in it.</summary>
    public BundleTests()
    {
        _shell = new Executable(_scratch.Path);
        _shell.Variables["CLIENT_PASSWORDS"] = "planted-first,planted-in-a-variable";
        _shell.Variables["FASTLOG_FROM_ENVIRONMENT"] = "true";
        _shell.Variables["KAFKA_NUM_PARTITIONS"] = "7";
        _shell.Variables["KAFKA_SSL_KEYSTORE_PASSWORD"] = "planted-for-a-store";
        Write("vault.properties", "tokens=planted-for-tokens");
        var now = DateTimeOffset.UtcNow;
        using var authority = CertificateAuthority.Create("CN=authority", now.AddDays(1));
        using var own = authority.Issue("CN=node", ["localhost"], now.AddMinutes(-10), now.AddHours(1));
        Write("ca.pem", authority.Certificate.ExportCertificatePem());
        File.WriteAllBytes($"{_scratch.Path}/node.p12", own.Export(X509ContentType.Pkcs12, "planted-for-a-store"));
        Write(
            "server.properties",
            $"log.dirs={_scratch.Path}/data",
            $"listeners=SASL_PLAINTEXT://127.0.0.1:{_ports[0]},PLAINTEXT://127.0.0.1:{_ports[1]},"
                + $"SSL://127.0.0.1:{_ports[3]}",
            $"http.listeners=http://127.0.0.1:{_ports[2]}",
            "logger.format=json",
            "sasl.enabled.mechanisms=PLAIN",
            $"listener.name.sasl_plaintext.plain.sasl.jaas.config={Plain} user_alice=\"planted login\";",
            "config.providers=file",
            "config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider",
            $"delegation.token.secret.key=${{file:{_scratch.Path}/vault.properties:tokens}}",
            "ssl.keystore.location=node.p12",
            "ssl.keystore.password=planted-and-overridden",
            "sasl.oauthbearer.token.endpoint.url=https://me:planted-in-a-url@127.0.0.1/token?key=planted-query",
            "some.plugin.setting=planted-for-a-plugin",
            "# ssl.keystore.password=planted-in-a-comment",
            "MIIEplantedLineOfAKeyThatLostItsBackslash+/");
        Write(
            "client.properties",
            "security.protocol=SASL_PLAINTEXT",
            "sasl.mechanism=PLAIN",
            $"sasl.jaas.config={Plain} username=alice password=\"planted login\";",
            "ssl.truststore.password=planted-for-the-client");
        Write(
            "old.log",
            "harmless words",
            "planted login, planted-in-a-variable, planted-for-the-client and planted-for-tokens were printed",
            "password=planted1 clientSecret=\"planted two\" user_carol='planted three'",
            """{"message":"password=\"planted four\" and more"}""",
            "sasl.oauthbearer.assertion.private.key.passphrase=planted-for-a-key",
            "Authorization: Bearer planted0123456789 eyJplanted.eyJplanted.planted",
            "-----BEGIN PRIVATE KEY-----",
            "planted/five+",
            "-----END PRIVATE KEY-----");
    }

    public void Dispose()
    {
        _ports.Dispose();
        _scratch.Dispose();
    }

    [Fact]
    public async Task A_running_broker_is_gathered_with_its_json_log()
    {
        using var broker = _shell.Start("fastlog server server.properties");
        try
        {
            while (await broker.StandardError.ReadLineAsync(Wait.Timeout()) is var line
                && !MessageOf(line!).Contains(" ready on ", StringComparison.Ordinal))
            {
                Assert.DoesNotContain("FATAL", line, StringComparison.Ordinal);
            }

            var files = await GatherAsync();

            Assert.Contains("fastlog_ready", files["metrics.txt"], StringComparison.Ordinal);
            Assert.Contains("\"checks\"", files["health.json"], StringComparison.Ordinal);
            Assert.Contains("User:alice", files["cluster/clients.json"], StringComparison.Ordinal);
            Assert.Contains("format=json", files["cluster/broker-1/configs.properties"], StringComparison.Ordinal);
            Assert.Contains(
                files["cluster/broker-1/recent.log"].Trim().Split('\n').Select(MessageOf),
                message => message.Contains(" ready on ", StringComparison.Ordinal));
            Assert.StartsWith("# /", files["cluster/broker-1/disk-limits.log"], StringComparison.Ordinal);
            Assert.DoesNotContain("cluster/", files["missing.txt"], StringComparison.Ordinal);
        }
        finally
        {
            broker.Kill();
            await broker.WaitForExitAsync();
        }

        static string MessageOf(string line) =>
            JsonSerializer.Deserialize<JsonElement>(line).GetProperty("message").GetString()!;
    }

    [Fact]
    public async Task The_https_port_is_trusted_with_the_store_of_the_client_if_its_certificate_names_the_host()
    {
        Write(
            "server.properties",
            $"listeners=SASL_PLAINTEXT://127.0.0.1:{_ports[0]},PLAINTEXT://127.0.0.1:{_ports[1]},"
                + $"SASL_SSL://127.0.0.1:{_ports[3]}",
            $"listener.name.sasl_ssl.plain.sasl.jaas.config={Plain} user_alice=\"planted login\";",
            $"http.listeners=https://127.0.0.1:{_ports[2]}");
        Write("client.properties", "security.protocol=SASL_SSL", "ssl.endpoint.identification.algorithm=");
        var named = $"https://localhost:{_ports[2]}";
        using var broker = _shell.Start("fastlog server server.properties");
        try
        {
            while (await broker.StandardError.ReadLineAsync(Wait.Timeout()) is var line
                && !line!.Contains(" ready on ", StringComparison.Ordinal))
            {
                Assert.DoesNotContain("FATAL", line, StringComparison.Ordinal);
            }

            var distrusting = await GatherAsync(named);
            Write("client.properties", "ssl.truststore.type=PEM", "ssl.truststore.location=ca.pem");
            var misnamed = await GatherAsync();
            var trusting = await GatherAsync(named);

            Assert.Matches("metrics.txt: .*certificate", distrusting["missing.txt"]);
            Assert.Matches("metrics.txt: with the system's .*NameMismatch.*client's: .*host", misnamed["missing.txt"]);
            Assert.DoesNotMatch("metrics.txt|health.json", trusting["missing.txt"]);
            Assert.Contains("fastlog_ready", trusting["metrics.txt"], StringComparison.Ordinal);
            Assert.Contains("\"checks\"", trusting["health.json"], StringComparison.Ordinal);
        }
        finally
        {
            broker.Kill();
            await broker.WaitForExitAsync();
        }
    }

    [Fact]
    public async Task A_client_with_a_certificate_shows_it_to_the_https_port()
    {
        Write(
            "server.properties",
            $"listeners=SSL://localhost:{_ports[0]},SASL_PLAINTEXT://127.0.0.1:{_ports[3]}",
            "ssl.client.auth=required",
            "ssl.truststore.location=ca.pem",
            $"http.listeners=http://127.0.0.1:{_ports[1]},https://127.0.0.1:{_ports[2]}",
            "listener.name.http.ssl.client.auth=requested");
        File.Delete(Path.Combine(_scratch.Path, "client.properties"));
        Write(
            "client.properties",
            "security.protocol=SSL",
            "ssl.truststore.location=ca.pem",
            "ssl.truststore.password=planted-for-the-client",
            "ssl.keystore.location=node.p12",
            "ssl.keystore.password=planted-for-a-store");
        using var broker = _shell.Start("fastlog server server.properties");
        try
        {
            while (await broker.StandardError.ReadLineAsync(Wait.Timeout()) is var line
                && !line!.Contains(" ready on ", StringComparison.Ordinal))
            {
                Assert.DoesNotContain("FATAL", line, StringComparison.Ordinal);
            }

            var files = await GatherAsync();

            Assert.DoesNotMatch("metrics.txt|health.json", files["missing.txt"]);
            Assert.Contains("fastlog_ready", files["metrics.txt"], StringComparison.Ordinal);
            Assert.Contains("\"checks\"", files["health.json"], StringComparison.Ordinal);
        }
        finally
        {
            broker.Kill();
            await broker.WaitForExitAsync();
        }
    }

    [Fact]
    public async Task Without_a_broker_the_rest_is_gathered()
    {
        var files = await GatherAsync();

        Assert.Contains("metrics.txt: ", files["missing.txt"], StringComparison.Ordinal);
        Assert.Contains("cluster/brokers.json: ", files["missing.txt"], StringComparison.Ordinal);
        Assert.Contains("open-files", files["doctor.json"], StringComparison.Ordinal);
    }

    private async Task<Dictionary<string, string>> GatherAsync(string? http = null)
    {
        File.Delete(Path.Combine(_scratch.Path, "b.tar.gz"));
        var (exitCode, output, errors) = await _shell.RunAsync(
            "fastlog debug bundle server.properties --command-config client.properties --log old.log -f b.tar.gz"
            + (http is null ? "" : $" --http {http}"));
        Assert.True(exitCode == 0, errors);
        Dictionary<string, string> files = [];
        await using var packed = new GZipStream(
            File.OpenRead(Path.Combine(_scratch.Path, "b.tar.gz")), CompressionMode.Decompress);
        await using var archive = new TarReader(packed);
        while (await archive.GetNextEntryAsync(copyData: true) is { } entry)
        {
            using var reader = new StreamReader(entry.DataStream ?? Stream.Null);
            files[entry.Name.Split('/', 2)[1]] = await reader.ReadToEndAsync();
        }

        Assert.DoesNotContain(
            files.Values.Append(output + errors).SelectMany(text => text.Split('\n')),
            line => line.Contains("planted", StringComparison.OrdinalIgnoreCase));
        Assert.Contains("sasl.enabled.mechanisms=PLAIN", files["server.properties"], StringComparison.Ordinal);
        Assert.Contains("ssl.keystore.password=[hidden]\n", files["server.properties"], StringComparison.Ordinal);
        Assert.Contains("num.partitions=7", files["settings.properties"], StringComparison.Ordinal);
        Assert.StartsWith("harmless words\n", files["logs/1-old.log"], StringComparison.Ordinal);
        Assert.All(
            files.Where(file => file.Key.EndsWith(".json", StringComparison.Ordinal)),
            file => JsonDocument.Parse(file.Value).Dispose());
        return files;
    }

    // Adds to the file, so that a test can override a key.
    private void Write(string name, params string[] lines) =>
        File.AppendAllLines(Path.Combine(_scratch.Path, name), lines);
}
