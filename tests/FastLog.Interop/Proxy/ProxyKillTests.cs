using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using FastLog.Client;
using FastLog.Interop.Cluster;
using FastLog.Interop.Harness;
using FastLog.Protocol;
using FastLog.Security.Authorization;
using FastLog.Security.Tls;

namespace FastLog.Interop.Proxy;

public sealed class ProxyKillTests(ITestOutputHelper output) : IDisposable
{
    private const string Topic = "orders";
    private const string Login = "device:secret";
    private const int PartitionsCount = 6;

    private readonly DataDirectory _files = new(isInMemory: true);
    private readonly ConcurrentQueue<(int Partition, long Offset, string Value)> _acknowledged = [];

    private string AuthorityFile => Path.Combine(_files.Path, "ca.pem");

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task Curl_and_kafka_rest_write_over_https_while_a_node_is_killed_and_each_offset_is_true()
    {
        await using var cluster = await ServerCluster.StartCombinedAsync(
            3,
            "rest.proxy.listeners=https://127.0.0.1:0",
            $"listener.name.restproxy.ssl.keystore.location={WriteKeys()}",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:ANONYMOUS");
        await cluster.Admin.SetPasswordAsync("device", "secret", ["SCRAM-SHA-512"]);
        await cluster.Admin.CreateAclsAsync([new(
            AclResourceType.Topic, Topic, AclPatternType.Literal, "User:device", "*", AclOperation.Write,
            AclPermissionType.Allow)]);
        await cluster.CreateTopicAsync(Topic, PartitionsCount, inSyncMin: 2);
        string[] urls = [.. cluster.Nodes.Select(UrlOf)];

        using var done = new CancellationTokenSource();
        var curling = Task.Run(() => CurlAsync(urls, done.Token));
        await using (await NodePackage.Serializers.StartAsync(Note, "rest.js", [AuthorityFile, Login, Topic, .. urls]))
        {
            await UntilMoreAsync();
            await (await cluster.LeaderAsync(Topic, 0)).KillAsync();
            await UntilMoreAsync();
        }

        await done.CancelAsync();
        await curling;
        var stored = await ReadAsync(cluster);
        output.WriteLine($"{_acknowledged.Count} records got an offset, and {stored.Count} are stored.");
        Assert.Empty(_acknowledged.Except(stored));
        Assert.Distinct(stored.Select(record => record.Value));

        Task UntilMoreAsync()
        {
            var count = _acknowledged.Count;
            return cluster.UntilAsync("both clients write to partition 0", () => Task.FromResult(
                _acknowledged.Skip(count).Where(one => one.Partition == 0).CountBy(one => one.Value[0])
                    .Count(client => client.Value >= 20) == 2));
        }
    }

    private static string UrlOf(ClusterNode node)
    {
        const string Line = @"REST proxy on (\S+)/";
        Wait.Until(() => Regex.IsMatch(node.Output, Line));
        return Regex.Match(node.Output, Line).Groups[1].Value;
    }

    private async Task<List<(int Partition, long Offset, string Value)>> ReadAsync(ServerCluster cluster)
    {
        await using var consumer = new Consumer(new ConsumerOptions { BootstrapServers = cluster.BootstrapServers });
        await consumer.AssignTopicAsync(Topic, StartPosition.Earliest);
        var missing = _acknowledged.Select(one => (one.Partition, one.Offset)).ToHashSet();
        List<(int, long, string)> stored = [];
        await foreach (var record in consumer.RecordsAsync(Wait.Timeout()))
        {
            stored.Add((record.Partition, record.Offset, Encoding.UTF8.GetString(record.Value!.Value.Span)));
            if (missing.Remove((record.Partition, record.Offset)) && missing.Count == 0)
            {
                break;
            }
        }

        return stored;
    }

    private void Note(string line)
    {
        if (line.Split(' ') is [var partition, var offset, var value] && long.TryParse(offset, out var number))
        {
            _acknowledged.Enqueue((partition[0] - '0', number, value));
        }
    }

    private async Task CurlAsync(string[] urls, CancellationToken done)
    {
        for (var request = 0; !done.IsCancellationRequested; request++)
        {
            var values = Enumerable.Range(0, 30).Select(index => $"curl-{request}-{index}").ToArray();
            var body = string.Concat(values.Select((value, index) =>
                $$$"""{"partition_id":{{{index % 2}}},"value":{"type":"STRING","data":"{{{value}}}"}}"""));
            var result = await ExternalProgram.RunAsync(
                "curl",
                [
                    "-s", "--noproxy", "*", "--cacert", AuthorityFile, "-u", Login, "--json", body,
                    $"{urls[request % urls.Length]}/v3/clusters/any/topics/{Topic}/records",
                ]);
            foreach (var (line, value) in result.Lines.Where(line => line.EndsWith("}\r")).Zip(values))
            {
                var report = JsonNode.Parse(line)!;
                Note($"{report["partition_id"]} {report["offset"]} {value}");
            }
        }
    }

    private string WriteKeys()
    {
        using var authority = CertificateAuthority.Create("CN=ca", DateTimeOffset.Now.AddDays(2));
        using var certificate =
            authority.Issue("CN=node", ["127.0.0.1"], authority.Certificate.NotBefore, DateTimeOffset.Now.AddDays(1));
        File.WriteAllText(AuthorityFile, authority.Certificate.ExportCertificatePem());
        File.WriteAllBytes(Path.Combine(_files.Path, "node.p12"), certificate.Export(X509ContentType.Pkcs12));
        return Path.Combine(_files.Path, "node.p12");
    }
}
