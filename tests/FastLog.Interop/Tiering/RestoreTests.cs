using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using FastLog.Client;
using FastLog.Interop.Cluster;
using FastLog.Interop.Harness;
using FastLog.Testing.Stores;

namespace FastLog.Interop.Tiering;

/// <summary>All nodes lose their disks, and only the bucket is left. It throttles the restore.</summary>
public sealed class RestoreTests
{
    private const string Topic = "history";
    private const int PartitionsCount = 2;
    private const int RecordsCount = 2000;

    [Fact]
    public async Task Kcat_reads_all_uploaded_records_and_writes_behind_them_after_all_nodes_were_wiped()
    {
        await using var minio = await MinioServer.StartAsync();
        await using var proxy = new StoreProxy(minio.Port);
        string[] store = [.. minio.Settings("lost", proxy.Port)];
        await using var cluster = await ServerCluster.StartCombinedAsync(
            3, [.. store, "remote.log.manager.task.interval.ms=100", "log.retention.check.interval.ms=100"]);
        await cluster.Admin.CreateTopicAsync(new NewTopic(Topic, PartitionsCount, 3)
        {
            Configs = new Dictionary<string, string>
            {
                ["remote.storage.enable"] = "true",
                ["segment.bytes"] = "30000",
                ["local.retention.ms"] = "1",
            },
        });
        await cluster.UntilKnownAsync(Topic);
        await cluster.UntilInSyncAsync(Topic);
        await WriteAsync(cluster, "old");
        string[] restore =
        [
            "cluster", "restore", "--json", "-b", cluster.BootstrapServers,
            .. store.SelectMany(setting => new[] { "--override", setting }),
        ];
        await cluster.UntilAsync("all records are uploaded", () => Task.FromResult(IsUploaded(cluster.Node(1))));
        await cluster.UntilAsync("the cluster has described itself", async () =>
            (await RunAsync([.. restore, "--list"])).GetProperty("clusters").GetArrayLength() == 1);

        await cluster.KillAllAsync();
        foreach (var node in cluster.Nodes)
        {
            node.EmptyDisk();
        }

        await cluster.StartStoppedAsync();
        Assert.Empty(await cluster.Admin.ListTopicsAsync());
        ConcurrentDictionary<string, bool> throttled = [];
        proxy.Fault = line => throttled.TryAdd(KindOf(line), true) ? StoreFault.SlowDown : StoreFault.None;
        var report = await RunAsync([.. restore, "--execute", "--old-cluster-is-gone"]);
        await cluster.UntilKnownAsync(Topic);
        await cluster.UntilInSyncAsync(Topic);
        await WriteAsync(cluster, "new");

        // The new records are on the followers too, behind the same history.
        var leader = await cluster.LeaderAsync(Topic, 0);
        await cluster.UntilInSyncAsync(Topic);
        await leader.TerminateAsync();
        for (var partition = 0; partition < PartitionsCount; partition++)
        {
            var end = report.GetProperty("topics")[0].GetProperty("partitions")[partition].GetProperty("endOffset");
            Assert.Equal(RecordsCount, end.GetInt32());
            var read = await KcatAsync(
                cluster, partition, ["-C", "-q", "-e", "-o", "beginning", "-X", "check.crcs=true", "-f", "%o %s\\n"]);
            Assert.Equal(
                Values("old", partition).Concat(Values("new", partition))
                    .Select((value, offset) => $"{offset} {value}"),
                read.Lines);
        }
    }

    // The method, and the kind of object.
    private static string KindOf(string request) => request[..3] + Path.GetExtension(request.Split('?')[0]);

    private static IEnumerable<string> Values(string age, int partition) =>
        Enumerable.Range(0, RecordsCount).Select(number => $"{age}-{partition}-{number}".PadRight(100, '.'));

    private static async Task WriteAsync(ServerCluster cluster, string age)
    {
        for (var partition = 0; partition < PartitionsCount; partition++)
        {
            await KcatAsync(
                cluster,
                partition,
                ["-P", "-X", "enable.idempotence=true", "-X", "batch.num.messages=100"],
                Encoding.ASCII.GetBytes(string.Join('\n', Values(age, partition))));
        }
    }

    private static Task<ProgramResult> KcatAsync(
        ServerCluster cluster, int partition, string[] options, byte[]? input = null)
    {
        var brokers = string.Join(',', cluster.Brokers.Where(node => node.IsRunning).Select(one => one.BrokerEndPoint));
        string[] arguments = ["-b", brokers, "-t", Topic, "-p", $"{partition}", .. options];
        return ExternalProgram.SucceedAsync("kcat", arguments, input);
    }

    private static async Task<JsonElement> RunAsync(string[] arguments) => JsonSerializer.Deserialize<JsonElement>(
        (await ExternalProgram.SucceedAsync(TestRunPaths.Server, arguments)).Output);

    // A disk lets go only of what the store has.
    private static bool IsUploaded(ClusterNode node) => Enumerable.Range(0, PartitionsCount).All(partition =>
        Directory.GetFiles(Path.Combine(node.DataPath, $"{Topic}-{partition}"), "*.log") is [var only]
        && Path.GetFileName(only) == $"{RecordsCount:D20}.log");
}
