using FastLog.Client;
using FastLog.Load.Loads;
using FastLog.Protocol;

namespace FastLog.Load.Replay;

/// <summary>A broker and the requests for the partitions that it leads. Its connections take them in turn.</summary>
internal sealed class ReplayLeader(
    BrokerEndpoint endpoint, PartitionExtent[] partitions, IReadOnlyList<ReplayedRequest> requests)
{
    private const int NewTopicTriesMax = 100;
    private const int NewTopicPauseMs = 100;

    private int _next;

    public BrokerEndpoint Endpoint => endpoint;

    public IReadOnlyList<PartitionExtent> Partitions => partitions;

    /// <summary>Waits until every partition of the topic is served, and encodes the requests for its leaders.</summary>
    /// <returns>The leaders that have something to be asked, and how many partitions the topic has.</returns>
    /// <exception cref="KafkaException">The cluster cannot be reached, or does not serve the topic.</exception>
    public static async Task<(IReadOnlyList<ReplayLeader> Leaders, int PartitionsCount)> FindAsync(
        LoadTarget target, IReplayedApi api, CancellationToken cancellationToken)
    {
        await using var admin = new AdminClient(target.Client);
        for (var tries = 1; ; tries++)
        {
            try
            {
                return await FindAsync(admin, target.Topic, api, cancellationToken).ConfigureAwait(false);
            }
            catch (KafkaException e) when (IsStarting(e) && target.PartitionsCount > 0 && tries < NewTopicTriesMax)
            {
                await Task.Delay(NewTopicPauseMs, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    public ReplayedRequest Next()
    {
        var request = requests[_next];
        _next = (_next + 1) % requests.Count;
        return request;
    }

    // The controller knows a new topic before its leaders do.
    private static bool IsStarting(KafkaException e) => e.ErrorCode is ErrorCode.UnknownTopicOrPartition
        or ErrorCode.NotLeaderOrFollower or ErrorCode.LeaderNotAvailable;

    private static async Task<(IReadOnlyList<ReplayLeader>, int)> FindAsync(
        AdminClient admin, string topic, IReplayedApi api, CancellationToken cancellationToken)
    {
        var partitions = (await admin.DescribeTopicAsync(topic, cancellationToken).ConfigureAwait(false)).Partitions;
        var starts = await OffsetsAsync(StartPosition.Earliest).ConfigureAwait(false);
        var ends = await OffsetsAsync(StartPosition.Latest).ConfigureAwait(false);
        var brokers = (await admin.DescribeClusterAsync(cancellationToken).ConfigureAwait(false)).Brokers;
        var leaders = new List<ReplayLeader>();
        foreach (var led in partitions.GroupBy(partition => partition.LeaderId, partition => partition.Index))
        {
            var broker = brokers.FirstOrDefault(one => one.NodeId == led.Key) ?? throw new KafkaException(
                ErrorCode.LeaderNotAvailable, $"{topic}-{led.First()} has no leader");
            PartitionExtent[] extents = [.. led.Select(index =>
                new PartitionExtent(index, starts[new(topic, index)].Offset, ends[new(topic, index)].Offset))];
            var requests = api.Encode(extents);
            if (requests.Count > 0)
            {
                leaders.Add(new ReplayLeader(broker.Endpoint, extents, requests));
            }
        }

        return (leaders, partitions.Count);

        Task<IReadOnlyDictionary<TopicAndPartition, FoundOffset>> OffsetsAsync(StartPosition position) =>
            admin.ListOffsetsAsync(
                partitions.ToDictionary(partition => new TopicAndPartition(topic, partition.Index), _ => position),
                cancellationToken: cancellationToken);
    }
}
