using System.Diagnostics;
using System.Globalization;
using FastLog.Client;
using FastLog.Interop.Harness;
using FastLog.Interop.Kcat;

namespace FastLog.Interop.Tiering;

/// <summary>A broker whose topics keep hardly anything on its disk, and what the tests do with it.</summary>
internal sealed class TieredBroker(BrokerProcess process) : IAsyncDisposable
{
    public const string Topic = "tiered";

    public BrokerProcess Process => process;

    public KcatProgram Kcat { get; } = new(process);

    public string PropertiesFile => Path.Combine(process.Data.Path, "server.properties");

    /// <summary>Starts it with the keys of a store, and creates <see cref="Topic"/>.</summary>
    public static async Task<TieredBroker> StartAsync(params string[] store)
    {
        var broker = new TieredBroker(await BrokerProcess.StartWithFileAsync((port, directory) => $"""
            listeners=PLAINTEXT://127.0.0.1:{port}
            log.dirs={directory}
            log.initial.task.delay.ms=0
            log.retention.check.interval.ms=50
            remote.log.manager.task.interval.ms=50
            transaction.state.log.num.partitions=1
            {string.Join('\n', store)}
            """));
        try
        {
            await broker.CreateAsync(Topic, ("remote.storage.enable", "true"), ("local.retention.bytes", "1"));
            return broker;
        }
        catch
        {
            await broker.DisposeAsync();
            throw;
        }
    }

    /// <summary>The value of a record; 15 of them fill a segment.</summary>
    public static string ValueOf(int number) => $"record-{number}-".PadRight(1000, '.');

    public async Task CreateAsync(string topic, params (string Key, string Value)[] configs)
    {
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = process.Address });
        await admin.CreateTopicAsync(new NewTopic(topic, 1, 1)
        {
            Configs = configs.Append(("segment.bytes", "16384")).ToDictionary(),
        });
    }

    /// <summary>Has kcat write the records of these numbers.</summary>
    public Task WriteAsync(int first, int count, string topic = Topic) => Kcat.ProduceAsync(
        topic,
        string.Concat(Enumerable.Range(first, count).Select(number => ValueOf(number) + '\n')),
        "-X",
        "batch.num.messages=5");

    /// <summary>The values that kcat reads.</summary>
    public async Task<IEnumerable<string>> ReadAsync(params string[] options) =>
        (await Kcat.RunAsync(["-C", "-q", "-e", "-t", Topic, "-X", "check.crcs=true", .. options])).Lines;

    /// <summary>Where the first segment file begins.</summary>
    public long LocalStartOf(string topic = Topic) => SegmentsOf(topic).DefaultIfEmpty().Min();

    /// <summary>Waits until the disk holds the active segment and none of those before it.</summary>
    public async Task UntilOnlyRemoteAsync()
    {
        // Uploads may be pausing after failures.
        for (var watch = Stopwatch.StartNew(); SegmentsOf(Topic) is not [> 0]; await Task.Delay(20))
        {
            Assert.True(watch.Elapsed < 4 * Wait.Limit, $"The disk begins at {LocalStartOf()}.\n{process.Output}");
        }
    }

    public ValueTask DisposeAsync() => process.DisposeAsync();

    private long[] SegmentsOf(string topic) => Array.ConvertAll(
        Directory.GetFiles(Path.Combine(process.Data.Path, "data", $"{topic}-0"), "*.log"),
        file => long.Parse(Path.GetFileNameWithoutExtension(file), CultureInfo.InvariantCulture));
}
