using System.Collections.Concurrent;
using FastLog.Protocol;

namespace FastLog.Broker.Usage;

/// <summary>
/// The meters of a broker: for each partition in use, and for each client with each topic that it uses. Counting
/// allocates and locks only when it makes a meter. Meters outlive connections, so a client that has left still shows.
/// </summary>
/// <param name="clientMetersMax">Beyond this, new clients count under their user. When those have taken a quarter more,
/// they count as <see cref="UsageClient.Others"/>.</param>
internal sealed class UsageMeters(int clientMetersMax)
{
    /// <summary>How long a client is remembered while there is room.</summary>
    public const int ClientKeptMs = 3_600_000;

    private const int RatesKeptMs = UsageWindow.LengthMsMax + UsageWindow.SlotMs;

    private readonly ConcurrentDictionary<(UsageKind Kind, Guid TopicId), PartitionMeters> _topics = new();
    private readonly ConcurrentDictionary<ClientKey, UsageMeter> _clients = new();
    private int _clientMetersCount;

    public IEnumerable<KeyValuePair<PartitionKey, UsageMeter>> Partitions =>
        from topic in _topics
        from one in topic.Value.All
        select KeyValuePair.Create(new PartitionKey(topic.Key.Kind, topic.Key.TopicId, one.Index), one.Meter);

    public IEnumerable<KeyValuePair<ClientKey, UsageMeter>> Clients => _clients;

    public void CountRequest(long nowMs, UsageClient client) =>
        MeterOf(new(UsageKind.Requests, Guid.Empty, client), nowMs).Add(nowMs, 0, 0);

    public void CountRecords(long nowMs, UsageClient client, PartitionKey partition, long bytes, long records)
    {
        var tally = new UsageTally(this, nowMs, client, partition.Kind);
        tally.Add(partition.TopicId, partition.Index, bytes, records);
        tally.End();
    }

    public PartitionMeters PartitionsOf(UsageKind kind, Guid topicId) =>
        _topics.GetOrAdd((kind, topicId), static _ => new());

    /// <summary>A follower fetches all topics, and would take the room of real clients. So it has one meter.</summary>
    public UsageMeter ClientMeterOf(UsageKind kind, Guid topicId, UsageClient client, long nowMs) =>
        MeterOf(new(kind, kind == UsageKind.Replicated ? Guid.Empty : topicId, client), nowMs);

    /// <summary>Drops the meters that have been idle for long.</summary>
    public void Sweep(long nowMs)
    {
        foreach (var idle in _topics.Where(topic => topic.Value.Sweep(nowMs - RatesKeptMs)))
        {
            _topics.TryRemove(idle);
        }

        var keptMs = Volatile.Read(ref _clientMetersCount) > clientMetersMax / 2 ? RatesKeptMs : ClientKeptMs;
        foreach (var idle in _clients.Where(one => nowMs - one.Value.LastMs > keptMs))
        {
            Interlocked.Add(ref _clientMetersCount, _clients.TryRemove(idle) ? -1 : 0);
        }
    }

    private UsageMeter MeterOf(ClientKey key, long nowMs) =>
        Find(key, nowMs, clientMetersMax)
        ?? Find(key with { Client = key.Client.OthersOfUser }, nowMs, clientMetersMax + (clientMetersMax / 4))
        ?? Find(key with { Client = UsageClient.Others }, nowMs, int.MaxValue)!;

    private UsageMeter? Find(ClientKey key, long nowMs, int countMax)
    {
        if (_clients.TryGetValue(key, out var meter) || Volatile.Read(ref _clientMetersCount) >= countMax)
        {
            return meter;
        }

        var made = new UsageMeter(nowMs);
        meter = _clients.GetOrAdd(key, made);
        Interlocked.Add(ref _clientMetersCount, meter == made ? 1 : 0);
        return meter;
    }

    public readonly record struct PartitionKey(UsageKind Kind, Guid TopicId, int Index);

    /// <summary>The topic's id is empty for requests and for replication.</summary>
    public readonly record struct ClientKey(UsageKind Kind, Guid TopicId, UsageClient Client);
}
