using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using FastLog.Client;
using FastLog.Interop.Harness;
using FastLog.Testing.Stores;
using static FastLog.Interop.Tiering.TieredBroker;

namespace FastLog.Interop.Tiering;

/// <summary>A broker's process, a real S3 server, and kcat.</summary>
public sealed class TieredStorageTests(SharedMinio minio) : IClassFixture<SharedMinio>
{
    private const string Secrets = $"{MinioServer.KeyId}|{MinioServer.Secret}|X-Amz-";

    [Fact]
    public async Task Kcat_and_log_dump_read_what_only_the_bucket_holds()
    {
        var server = await minio.GetAsync();
        await using var proxy = new StoreProxy(server.Port);
        await using var broker = await StartAsync(server.Settings("read", proxy.Port));
        var firstMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - 3_600_000;

        // Five transactions of 20 records and a marker, each of which reaches over the end of a segment.
        await using (var producer =
            new Producer(new ProducerOptions { BootstrapServers = broker.Process.Address, TransactionalId = "t" }))
        {
            await producer.InitTransactionsAsync();
            foreach (var transaction in Enumerable.Range(0, 100).Chunk(20))
            {
                await producer.BeginTransactionAsync();
                foreach (var number in transaction)
                {
                    var value = Encoding.UTF8.GetBytes(ValueOf(number));
                    await producer.ProduceAsync(Topic, new() { Value = value, TimestampMs = firstMs + (10 * number) });
                }

                await (IsCommitted(transaction[0])
                    ? producer.CommitTransactionAsync()
                    : producer.AbortTransactionAsync());
            }
        }

        await broker.WriteAsync(first: 100, count: 20);
        await broker.UntilOnlyRemoteAsync();

        var numbers = Enumerable.Range(0, 120).ToArray();
        Assert.Equal(
            numbers.Select(ValueOf),
            await broker.ReadAsync("-o", "beginning", "-X", "isolation.level=read_uncommitted"));
        Assert.Equal(
            numbers.Where(IsCommitted).Select(ValueOf),
            await broker.ReadAsync("-o", "beginning", "-X", "isolation.level=read_committed"));
        Assert.Equal(
            numbers[8..].Where(IsCommitted).Select(ValueOf),
            await broker.ReadAsync("-o", $"s@{firstMs + 75}", "-X", "isolation.level=read_committed"));
        await AssertFirstObjectIsDumpedAsync(broker, proxy);

        static bool IsCommitted(int number) => number / 20 is not (1 or 3);
    }

    [Fact]
    public async Task Writes_go_on_and_the_disk_keeps_them_while_the_store_throttles_or_hangs()
    {
        var server = await minio.GetAsync();
        await using var proxy = new StoreProxy(server.Port) { Fault = _ => StoreFault.SlowDown };
        await using var broker = await StartAsync(server.Settings("outage", proxy.Port));
        var writtenCount = 0;
        foreach (var fault in new[] { StoreFault.SlowDown, StoreFault.Hang })
        {
            var (localStart, requestsCount) = (broker.LocalStartOf(), proxy.Requests.Count);

            // A leader lists before it uploads, so listings fail only once an upload has met the fault.
            proxy.Fault = line => line.Contains("list-type=") ? StoreFault.None : fault;
            await broker.WriteAsync(writtenCount, count: 40);
            await Wait.UntilAsync(() => proxy.Requests.Skip(requestsCount).Any(line => line.Contains(".log?")));
            proxy.Fault = _ => fault;
            await broker.WriteAsync(writtenCount + 40, count: 40);
            writtenCount += 80;

            await UntilRetentionHasRunAsync(broker, $"plain-{writtenCount}");
            Assert.Equal(localStart, broker.LocalStartOf());
            Assert.Equal(
                Enumerable.Range(writtenCount - 80, 80).Select(ValueOf), await broker.ReadAsync("-o", "-80"));

            // A failure is logged when its retries are used up.
            await Wait.UntilAsync(() => broker.Process.Output.ToString().Contains("503 SlowDown"));
            proxy.Fault = _ => StoreFault.None;
            await broker.UntilOnlyRemoteAsync();
        }

        Assert.Equal(Enumerable.Range(0, writtenCount).Select(ValueOf), await broker.ReadAsync("-o", "beginning"));
        Assert.DoesNotMatch(Secrets, broker.Process.Output.ToString());
    }

    [Fact]
    public async Task Refused_credentials_are_shown_nowhere()
    {
        const string key = "fastlog.remote.storage.s3.secret.access.key";
        var server = await minio.GetAsync();
        await using var broker = await StartAsync([.. server.Settings("refused"), $"{key}={MinioServer.Secret}-old"]);
        await broker.WriteAsync(first: 0, count: 40);
        await Wait.UntilAsync(() => broker.Process.Output.ToString().Contains($"SignatureDoesNotMatch. Check {key}"));

        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = broker.Process.Address });
        var configs = await admin.DescribeConfigsAsync(ConfigResourceType.Broker, "1");
        var archive = await ExternalProgram.SucceedAsync(
            TestRunPaths.Server,
            ["debug", "bundle", broker.PropertiesFile, "--file", "-", "-b", broker.Process.Address]);
        using var unpacked = new GZipStream(new MemoryStream(archive.Output), CompressionMode.Decompress);
        var bundle = await new StreamReader(unpacked).ReadToEndAsync();

        string[] texts = [broker.Process.Output.ToString(), string.Join('\n', configs), bundle];
        Assert.All(texts, text => Assert.Contains(key, text));
        Assert.All(texts, text => Assert.DoesNotMatch(Secrets, text));

        // A native executable has its libraries compiled in.
        Assert.Equal(File.Exists($"{TestRunPaths.Server}.dll"), broker.Process.MappedFiles.Contains("AWSSDK.S3.dll"));
    }

    [Fact]
    public async Task A_directory_needs_no_sdk_and_is_not_filled_when_its_share_is_missing_after_a_restart()
    {
        using var shares = new ScratchDirectory();
        var root = Directory.CreateDirectory(Path.Combine(shares.Path, "history")).FullName;
        await using var broker = await StartAsync($"fastlog.remote.storage.url=file://{root}");
        await broker.WriteAsync(first: 0, count: 40);
        await broker.UntilOnlyRemoteAsync();
        Assert.DoesNotContain("AWSSDK", broker.Process.MappedFiles);

        await broker.Process.TerminateAsync();
        Directory.Move(root, root + "-away");
        Directory.CreateDirectory(root);
        await broker.Process.RestartAsync();
        await broker.WriteAsync(first: 40, count: 40);
        await Wait.UntilAsync(() => broker.Process.Output.ToString().Contains("Mount the share"));

        Directory.Delete(root, recursive: false);
        Directory.Move(root + "-away", root);
        await broker.UntilOnlyRemoteAsync();
        Assert.Equal(Enumerable.Range(0, 80).Select(ValueOf), await broker.ReadAsync("-o", "beginning"));
    }

    private static async Task UntilRetentionHasRunAsync(TieredBroker broker, string witness)
    {
        await broker.CreateAsync(witness, ("retention.bytes", "1"));

        // The round that deletes for the second time has begun after one that has seen all topics.
        for (var round = 0; round < 2; round++)
        {
            await broker.WriteAsync(first: 0, count: 40, witness);
            await Wait.UntilAsync(() => broker.LocalStartOf(witness) > 40 * round);
        }
    }

    private static async Task AssertFirstObjectIsDumpedAsync(TieredBroker broker, StoreProxy proxy)
    {
        // The URL by which the broker has read a range gives the whole object too.
        var url = proxy.Requests.First(line => Regex.IsMatch(line, @"^GET \S+/0{20}-\S+\.log\?")).Split(' ')[1];
        var file = Path.Combine(broker.Process.Data.Path, Path.GetFileName(url.Split('?')[0]));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await File.WriteAllBytesAsync(file, await http.GetByteArrayAsync($"http://127.0.0.1:{proxy.Port}{url}"));

        var dump = await ExternalProgram.SucceedAsync(TestRunPaths.Server, ["log", "dump", file, "--records"]);

        Assert.All(Enumerable.Range(0, 10), number => Assert.Contains($"record-{number}-", dump.Text));
        Assert.DoesNotMatch("broken|wrong", dump.Text);
    }
}
