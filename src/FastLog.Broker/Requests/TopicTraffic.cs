using System.Collections.Concurrent;
using FastLog.Broker.Delayed;
using FastLog.Metadata.Images;
using FastLog.Protocol;

namespace FastLog.Broker.Requests;

/// <summary>What is counted of a topic. A request counts once for each of its partitions, as in Kafka.</summary>
public enum TrafficCount
{
    BytesIn,
    MessagesIn,
    BytesOut,
    ReplicationBytesOut,
    TotalProduceRequests,
    FailedProduceRequests,
    TotalFetchRequests,
    FailedFetchRequests,
}

/// <summary>
/// What clients have produced to and fetched from this broker, by topic. Unlike the figures of partitions, these leave
/// replication out and do not jump when a leader changes. A broker has one only with Kafka's names of metrics.
/// </summary>
/// <param name="image">The newest metadata: only topics that exist are counted.</param>
public sealed class TopicTraffic(Func<MetadataImage> image)
{
    private static readonly int CountsLength = Enum.GetValues<TrafficCount>().Length;

    private readonly ConcurrentDictionary<string, long[]> _topics = new(StringComparer.Ordinal);
    private readonly long[] _totals = new long[CountsLength];

    /// <summary>The count of all topics, deleted ones included.</summary>
    public long Total(TrafficCount count) => Volatile.Read(ref _totals[(int)count]);

    /// <summary>The count of each topic that had a request.</summary>
    public IEnumerable<(string Topic, long Value)> ByTopic(TrafficCount count) =>
        _topics.Select(topic => (topic.Key, Volatile.Read(ref topic.Value[(int)count])));

    /// <summary>Counts the batches that one produce has brought for a topic.</summary>
    public void CountProduce(string topic, long batchesCount, long failedCount, long bytes, long records)
    {
        if (Find(topic) is { } counts)
        {
            Add(counts, TrafficCount.TotalProduceRequests, batchesCount);
            Add(counts, TrafficCount.FailedProduceRequests, failedCount);
            Add(counts, TrafficCount.BytesIn, bytes);
            Add(counts, TrafficCount.MessagesIn, records);
        }
    }

    /// <summary>Counts a fetch that is about to be answered.</summary>
    public void CountFetch(FetchReads reads, bool isFollower)
    {
        foreach (ref readonly var read in reads.All)
        {
            if (read.Partition is { } partition && Find(partition.Topic) is { } counts)
            {
                var bytes = isFollower ? TrafficCount.ReplicationBytesOut : TrafficCount.BytesOut;
                var hasFailed = read.Error is ErrorCode.KafkaStorageError or ErrorCode.CorruptMessage;
                Add(counts, TrafficCount.TotalFetchRequests, 1);
                Add(counts, TrafficCount.FailedFetchRequests, hasFailed ? 1 : 0);
                Add(counts, bytes, read.Records.SizeInBytes);
            }
        }
    }

    /// <summary>Forgets the topics that were deleted.</summary>
    public void Follow(MetadataDelta delta)
    {
        foreach (var id in delta.TouchedTopicIds)
        {
            if (delta.Before.FindTopic(id) is { } topic && delta.After.FindTopic(id) is null)
            {
                _topics.TryRemove(topic.Name, out _);
            }
        }
    }

    private long[]? Find(string topic) =>
        _topics.TryGetValue(topic, out var counts) ? counts
        : image().FindTopic(topic) is null ? null
        : _topics.GetOrAdd(topic, new long[CountsLength]);

    private void Add(long[] counts, TrafficCount count, long value)
    {
        if (value != 0)
        {
            Interlocked.Add(ref counts[(int)count], value);
            Interlocked.Add(ref _totals[(int)count], value);
        }
    }
}
