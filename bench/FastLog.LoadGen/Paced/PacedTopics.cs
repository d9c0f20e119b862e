using FastLog.Client;
using FastLog.LoadGen.Suite;

namespace FastLog.LoadGen.Paced;

/// <summary>The topics of one run, with leaders spread evenly.</summary>
internal sealed class PacedTopics(Contender contender, CancellationToken cancellation) : IAsyncDisposable
{
    private static readonly TimeSpan DeleteTimeMax = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan InterruptedDeleteTimeMax = TimeSpan.FromSeconds(2);

    private readonly List<string> _names = [];

    /// <summary>All their names begin with this and a hyphen.</summary>
    public string Prefix { get; } = $"paced-{Guid.NewGuid():N}";

    public AdminClient Admin { get; } =
        new(new ClientOptions { BootstrapServers = contender.Target.Address, ClientId = "runbench" });

    /// <exception cref="SuiteException">The cluster does not have so many.</exception>
    public async Task<int[]> NodesAsync(int count)
    {
        // A node may hear of the others a moment after they are ready.
        for (var triesLeft = 50; triesLeft > 0; triesLeft--)
        {
            var brokers = (await Admin.DescribeClusterAsync(cancellation)).Brokers;
            if (brokers.Count >= count)
            {
                return [.. brokers.Select(broker => broker.NodeId).Order().Take(count)];
            }

            await Task.Delay(200, cancellation);
        }

        throw new SuiteException($"{contender.Target.Name} has fewer than {count} brokers");
    }

    public async Task<string> CreateAsync(int partitionsCount, int[] nodes, int? retainedBytes = null)
    {
        var configs = new Dictionary<string, string>
        {
            ["min.insync.replicas"] = nodes.Length > 1 ? "2" : "1",
            ["file.delete.delay.ms"] = "0",
        };
        if (contender.IsToldToSync)
        {
            configs["flush.messages"] = "1";
        }

        if (retainedBytes is not null)
        {
            configs["segment.bytes"] = configs["retention.bytes"] = $"{retainedBytes}";
        }

        var replicas = Enumerable.Range(0, partitionsCount)
            .Select(partition => nodes.Select((_, i) => nodes[(partition + i) % nodes.Length]).ToArray());
        var topic = new NewTopic($"{Prefix}-{_names.Count}") { Configs = configs, Replicas = [.. replicas] };
        await Admin.CreateTopicAsync(topic, cancellationToken: cancellation);
        _names.Add(topic.Name);
        return topic.Name;
    }

    /// <summary>Deletes them, also after Ctrl-C, since a peer lives on.</summary>
    public async ValueTask DisposeAsync()
    {
        using var limit = new CancellationTokenSource(
            cancellation.IsCancellationRequested ? InterruptedDeleteTimeMax : DeleteTimeMax);
        try
        {
            await Task.WhenAll(_names.Select(name => Admin.DeleteTopicAsync(name, limit.Token)));
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException)
        {
            await Console.Error.WriteLineAsync($"{contender.Name}: cannot delete {Prefix}-*: {e.Message}");
        }

        await Admin.DisposeAsync();
    }
}
