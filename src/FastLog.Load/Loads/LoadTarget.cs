using FastLog.Client;
using FastLog.Load.Measuring;
using FastLog.Network;
using FastLog.Security;

namespace FastLog.Load.Loads;

/// <summary>Which topic of which broker a load runs against, and how the topic is made.</summary>
internal sealed record LoadTarget
{
    /// <summary>HOST:PORT, or several divided by commas.</summary>
    public required string BootstrapServers { get; init; }

    /// <summary>How connections are protected.</summary>
    public ClientSecurity Security { get; init; } = ClientSecurity.Plaintext;

    /// <summary>The topic's name.</summary>
    public required string Topic { get; init; }

    /// <summary>The topic is created with so many when it is not there; 0 takes it as it is.</summary>
    public int PartitionsCount { get; init; }

    /// <summary>The topic's <c>flush.messages</c>, set when it is created; null leaves it to the broker. 1 asks for a
    /// write to disk before every acknowledgement.</summary>
    public long? FlushMessages { get; init; }

    /// <summary>The processes of the broker, or of all of a cluster's, on this machine, when their use is to be
    /// measured.</summary>
    public IReadOnlyList<int> BrokerPids { get; init; } = [];

    /// <summary>How long one sample of the timeline is, in ms.</summary>
    public int TimelineIntervalMs { get; init; } = 250;

    /// <summary>Whether to say on standard error how far the load is.</summary>
    public bool ShowsProgress { get; init; }

    /// <summary>How many topics there are, each with producers and consumers of its own.</summary>
    internal int TopicsCount { get; init; } = 1;

    /// <summary>Whether a topic that exists is refused, since it may have other replicas and settings.</summary>
    internal bool NeedsNewTopics { get; init; }

    /// <summary>The replicas of a topic that is created; -1 leaves that to the broker.</summary>
    internal short ReplicasCount { get; init; } = -1;

    /// <summary>Where the load says what it is about to do; null to say nothing.</summary>
    internal TextWriter? Notes { get; init; }

    /// <summary>Whether the user could have chosen when the topic syncs, and left that to the cluster.</summary>
    internal bool HasDefaultSync { get; init; }

    /// <summary>When the clock is to start; null for right after the warm-up.</summary>
    internal DateTimeOffset? StartAt { get; init; }

    /// <summary>The configuration of a topic that is created.</summary>
    internal IReadOnlyDictionary<string, string> TopicConfigs { get; init; } = new Dictionary<string, string>();

    /// <summary>A target for each topic. Several topics get a number behind their name.</summary>
    internal IEnumerable<LoadTarget> EachTopic => TopicsCount == 1
        ? [this]
        : Enumerable.Range(0, TopicsCount).Select(number => this with { Topic = $"{Topic}-{number}", TopicsCount = 1 });

    /// <summary>Sees the responses to all clients of the load. Copies of this target share it.</summary>
    internal ThrottleWatch Throttles { get; } = new();

    /// <summary>What a client of that broker needs.</summary>
    internal ClientOptions Client => new()
    {
        BootstrapServers = BootstrapServers,
        Security = Security,
        ClientId = "fastlog-load",
        OnResponse = Throttles.OnResponse,
    };

    /// <summary>Opens a bare connection to the first broker.</summary>
    internal Task<BrokerConnection> ConnectAsync(BlockPool pool, CancellationToken cancellationToken) =>
        BrokerConnection.OpenAsync(
            BrokerEndpoint.ParseList(BootstrapServers)[0], Client, pool, continuesOnReadLoop: false, cancellationToken);

    /// <summary>Memory that the broker's processes have now; null when they are not looked at.</summary>
    /// <exception cref="ProcessGoneException">One of them is not there.</exception>
    internal long? ResidentBytes() =>
        BrokerPids.Count == 0 ? null : BrokerPids.Sum(pid => new ProcessProbe(pid).Take().ResidentBytes);
}
