using System.IO.Enumeration;
using System.Text;
using FastLog.Client;
using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Images;
using FastLog.Server.Commands.Restore;
using FastLog.Storage;
using FastLog.Testing.Brokers;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;
using FastLog.Tiering.Snapshots;
using FastLog.Tiering.Stores;

namespace FastLog.Server.Tests.Commands.Restore;

/// <summary>Clusters follow each other on one directory store, all with the same cluster id. Each record has a segment
/// of its own, so all but the newest are uploaded.</summary>
public abstract class LostClusterTests : IAsyncLifetime
{
    private protected static readonly RestoreOptions Executing = new() { Executes = true };

    private protected ScratchDirectory Scratch { get; } = new(isInMemory: true);

    private protected BrokerCluster? Cluster { get; private set; }

    private protected AdminClient Admin { get; private set; } = null!;

    private protected string StorePath => Path.Combine(Scratch.Path, "store");

    private protected string Url => $"file://{StorePath}";

    private protected MetadataImage Image => Cluster![1].Image;

    private bool StoresUsers =>
        Image.FindConfigs(ConfigResource.AllBrokers).GetValueOrDefault(TieringConfig.UsersKey) != "false";

    public ValueTask InitializeAsync()
    {
        Directory.CreateDirectory(StorePath);
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await LoseAsync();
        Scratch.Dispose();
    }

    private protected static byte[] ValueOf(long offset) => Encoding.ASCII.GetBytes($"amount={offset}".PadRight(600));

    private protected static Dictionary<string, string> Configs(params string[] pairs) =>
        pairs.Select(pair => pair.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]);

    // A broker may remove a folder meanwhile. One listing of the whole store passes over that; one of the folder fails.
    private protected string[] Objects(string folder, string suffix) =>
    [
        .. Directory.GetFiles(StorePath, $"*{suffix}", SearchOption.AllDirectories)
            .Where(path => Path.GetRelativePath(StorePath, path).Split('/') is [var top, _, ..]
                && FileSystemName.MatchesSimpleExpression($"{folder}-*", top, ignoreCase: false))
            .Order(),
    ];

    private protected async Task LoseAsync()
    {
        if (Cluster is not null)
        {
            await Admin.DisposeAsync();
            await Cluster.DisposeAsync();
            Cluster = null;
        }
    }

    private protected async Task ReplaceAsync(int brokersCount, params string[] properties)
    {
        if (Cluster is not null)
        {
            await SavedAsync();
        }

        await LoseAsync();
        Cluster = new BrokerCluster(
            brokersCount,
            _ => [$"fastlog.remote.storage.url={Url}", "remote.log.manager.task.interval.ms=20", .. properties]);
        Admin = new AdminClient(new ClientOptions { BootstrapServers = Cluster.BootstrapServers });
        await Cluster.InitializeAsync();
        await Wait.UntilAsync(() => Image.Brokers.ToArray().Count(broker => broker.IsActive) == brokersCount);
    }

    private static byte[] Comparable(ClusterManifest manifest)
    {
        var topics = manifest.Topics.Concat(manifest.StateTopics!)
            .Select(topic => topic with { RetentionMs = 0, RetentionBytes = 0 });
        return (manifest with { TimeMs = 0, Topics = [.. topics], StateTopics = null }).Encode();
    }

    private protected string SnapshotPath(string topic, int partition = 0) =>
        Path.Combine(StorePath, SnapshotTopics.FolderOf(Image, Image.FindTopic(topic)!.Id)!.Prefix, $"{partition}");

    /// <summary>Waits until the store has the newest manifest and snapshots.</summary>
    private protected async Task SavedAsync()
    {
        await Cluster!.AgreeAsync();
        foreach (var (topic, index, _) in Image.AllPartitions()
            .Where(one => SnapshotTopics.Includes(one.Topic.Name, one.Topic.Overrides)))
        {
            var path = SnapshotPath(topic.Name, index);
            var end = (await Admin.ListOffsetsAsync(
                [new(new(topic.Name, index), StartPosition.Latest)], IsolationLevel.ReadCommitted)).Single().Value;
            await Wait.UntilAsync(() => Directory.Exists(path) && Directory.GetFiles(path) is var files
                && SnapshotChain.Choose(files) is { Missing: null, Parts: var parts }
                && parts[^1].EndOffset >= end.Offset && parts.Count == files.Length);
        }

        await DescribedAsync(manifest =>
            Comparable(manifest).SequenceEqual(Comparable(ClusterManifest.Of(Image, _ => null, StoresUsers))));
    }

    /// <summary>Waits until the store's newest manifest says something.</summary>
    private protected Task DescribedAsync(Func<ClusterManifest, bool> says) => Wait.UntilAsync(() => IsDescribed(says));

    private bool IsDescribed(Func<ClusterManifest, bool> says)
    {
        try
        {
            return Directory.GetFiles(Path.Combine(StorePath, Image.ClusterFolder!.Prefix), "*.json").Max() is { } last
                && says(ClusterManifest.Decode(File.ReadAllBytes(last)));
        }
        catch (IOException)
        {
            return false;
        }
    }

    private protected async Task CreateAsync(string topic, short replicationFactor = 1)
    {
        await Admin.CreateTopicAsync(new NewTopic(topic, 1, replicationFactor)
        {
            Configs = Configs("remote.storage.enable=true", "segment.bytes=1000"),
        });
        await Cluster!.AgreeAsync();
    }

    private protected async Task WriteAsync(string topic, long firstOffset, long endOffset)
    {
        await using var producer = new Producer(new() { BootstrapServers = Cluster!.BootstrapServers });
        for (var offset = firstOffset; offset < endOffset; offset++)
        {
            await producer.ProduceAsync(topic, new ProducerRecord { Value = ValueOf(offset) });
        }

        await Wait.UntilAsync(() => Image.FindTopic(topic)!.Remote!.LogOf(0).EndOffset == endOffset - 1);
    }

    private protected async Task<List<long>> ReadAsync(string topic, long lastOffset)
    {
        await using var consumer = new Consumer(new ConsumerOptions { BootstrapServers = Cluster!.BootstrapServers });
        await consumer.AssignTopicAsync(topic, StartPosition.Earliest, Wait.Timeout());
        List<long> offsets = [];
        while (!offsets.Contains(lastOffset))
        {
            using var records = await consumer.ReadAsync(Wait.Timeout());
            foreach (var record in records.ToList())
            {
                Assert.Equal(ValueOf(record.Offset), record.Value!.Value.ToArray());
                offsets.Add(record.Offset);
            }
        }

        return offsets;
    }

    private protected async Task<RestoreReport> RestoreAsync(RestoreOptions options, Guid? from = null)
    {
        var config = LiveBrokerConfig.Defaults.Given.Tiering with { Url = Url };
        using var store = ObjectStores.Open(config, new PosixFileSystem())!;
        var survey = new StoreSurvey(store, TimeSpan.Zero);
        var contents = await StoreContents.ReadAsync(survey, Wait.Timeout());
        var client = new ClientOptions { BootstrapServers = Cluster!.BootstrapServers };
        var source = contents.Choose(from?.ToString("N"), Url);
        var run = new RestoreRun(new(Admin, client, survey, contents, source, options));
        return await run.RunAsync(await NewBrokers.DescribeAsync(Admin, config, Wait.Timeout()), Wait.Timeout());
    }
}
