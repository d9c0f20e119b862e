using System.Collections.Concurrent;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Replication.Hosting;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Partitions;

/// <summary>
/// The replicas that this broker has, those it leads and those led elsewhere. It follows the metadata in memory, and
/// hands the disks what they have to do. When a disk has done its part, the newest image says how a replica goes on.
/// <para>Look-ups take no lock and allocate nothing. Changes take one lock, under which no disk is called.</para>
/// </summary>
public sealed partial class ReplicaRegistry
{
    private readonly ConcurrentDictionary<string, TopicReplicas> _byName = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Guid, TopicReplicas> _byId = new();
    private readonly ReplicaList _list;
    private readonly ConcurrentDictionary<Guid, byte> _incomplete = new();
    private readonly HashSet<Guid> _removedBeforeOpen = [];
    private readonly HashSet<RemovedReplica> _movedAwayBeforeOpen = [];
    private readonly Lock _changes = new();
    private readonly Lock _opening = new();
    private readonly List<MetadataDelta> _missed = [];
    private readonly TaskCompletionSource<Exception> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly int _nodeId;
    private readonly ReplicaStore _store;
    private readonly Func<MetadataImage, IReadOnlyDictionary<string, string>, TopicSettings> _settingsOf;
    private readonly ILogger _logger;
    private Replicator? _replication;
    private MetadataImage? _image;
    private volatile MetadataDelta? _underWay;
    private long _changesCount;
    private bool _isOpen;
    private bool _isStopped;

    public ReplicaRegistry(
        int nodeId,
        ReplicaStore store,
        Func<MetadataImage, IReadOnlyDictionary<string, string>, TopicSettings> settingsOf,
        ILogger logger)
    {
        _nodeId = nodeId;
        _store = store;
        _settingsOf = settingsOf;
        _logger = logger;
        _list = new ReplicaList(() => _byId.Values.SelectMany(topic => topic.All));
        _cuts = new RoleCuts(nodeId, logger);
        store.Opened += () => Retried?.Invoke();
        store.Broken += failure => _failed.TrySetResult(failure);
    }

    /// <summary>Every partition led here, in no particular order.</summary>
    public IEnumerable<Partition> Partitions => Replicas.Select(replica => replica.Leading).OfType<Partition>();

    /// <summary>Replicas that waited for their disk may have begun to lead or to follow. No change of the metadata
    /// tells of that.</summary>
    public event Action? Retried;

    /// <summary>Every replica here, led here or elsewhere, in no particular order.</summary>
    public IEnumerable<Replica> Replicas => _list.All;

    /// <summary>Grows with whatever may change the answer to a fetch although no log has grown: leader epochs, configs,
    /// ACLs and the faults of brokers.</summary>
    public long ChangesCount => Volatile.Read(ref _changesCount);

    /// <summary>The time by which leaders judge their followers, in milliseconds.</summary>
    public long NowMs => _replication?.Context.NowMs ?? 0;

    /// <summary>What followers report to their leaders of this broker's memory. The broker sets it.</summary>
    public Func<long> FindFreeStateBytes { get; set; } = static () => -1;

    /// <summary>Hears the bytes and records that coordinators, mirrors and the like append. It must be quick.</summary>
    public Action<Replica, long, long>? OnOwnAppend { get; set; }

    /// <summary>
    /// The partition, or null if this broker does not lead it, its topic is unknown, or its log could not be opened
    /// (then the image names this broker as leader, and the answer is KAFKA_STORAGE_ERROR).
    /// </summary>
    /// <param name="topic">Name of the topic.</param>
    /// <param name="partition">Index of the partition.</param>
    public Partition? Find(string topic, int partition) => FindLed(topic).Find(partition);

    /// <summary>The same, by the topic's id.</summary>
    /// <param name="topicId">Id of the topic.</param>
    /// <param name="partition">Index of the partition.</param>
    public Partition? Find(Guid topicId, int partition) => FindLed(topicId).Find(partition);

    /// <summary>What this broker leads of a topic.</summary>
    public LedPartitions FindLed(string topic) => new(_byName.TryGetValue(topic, out var found) ? found : null);

    /// <summary>The same, by the topic's id.</summary>
    public LedPartitions FindLed(Guid topicId) => new(_byId.TryGetValue(topicId, out var found) ? found : null);

    /// <summary>The partition as consumers may read it, from this broker as its leader or as a follower (KIP-392).</summary>
    /// <param name="topic">Name of the topic.</param>
    /// <param name="partition">Index of the partition.</param>
    public Partition? FindReadable(string topic, int partition) =>
        _byName.TryGetValue(topic, out var found) ? found.Find(partition)?.Serving : null;

    /// <summary>The same, by the topic's id.</summary>
    /// <param name="topicId">Id of the topic.</param>
    /// <param name="partition">Index of the partition.</param>
    public Partition? FindReadable(Guid topicId, int partition) =>
        _byId.TryGetValue(topicId, out var found) ? found.Find(partition)?.Serving : null;

    /// <summary>
    /// The error for a partition that <see cref="Find(string, int)"/> has not: UNKNOWN_TOPIC_OR_PARTITION,
    /// NOT_LEADER_OR_FOLLOWER when it is led elsewhere, by nobody, or its log is still being made, or
    /// KAFKA_STORAGE_ERROR when this broker should lead it and has no log that can be used.
    /// </summary>
    /// <param name="topic">Name of the topic.</param>
    /// <param name="partition">Index of the partition.</param>
    public ErrorCode WhyMissing(string topic, int partition) =>
        _byName.TryGetValue(topic, out var found)
            ? WhyMissing(Volatile.Read(ref _image)?.FindTopic(topic), found, partition)
            : ErrorCode.UnknownTopicOrPartition;

    /// <summary>The same by the topic's id, which may be unknown itself: UNKNOWN_TOPIC_ID.</summary>
    /// <param name="topicId">Id of the topic.</param>
    /// <param name="partition">Index of the partition.</param>
    public ErrorCode WhyMissing(Guid topicId, int partition) =>
        _byId.TryGetValue(topicId, out var found)
            ? WhyMissing(Volatile.Read(ref _image)?.FindTopic(topicId), found, partition)
            : ErrorCode.UnknownTopicId;

    /// <summary>The name of the topic that has an id; null when there is none.</summary>
    /// <param name="topicId">Id of the topic.</param>
    public string? FindTopicName(Guid topicId) => Volatile.Read(ref _image)?.FindTopic(topicId)?.Name;

    /// <summary>This broker's copy, whoever leads; null when there is none, or its log could not be opened.</summary>
    public Replica? FindReplica(TopicPartition partition) =>
        _byName.TryGetValue(partition.Topic, out var found) ? found.Find(partition.Partition) : null;

    /// <summary>See <see cref="ChangesCount"/>. To be called after the change.</summary>
    internal void CountChange() => Interlocked.Increment(ref _changesCount);

    /// <summary>False once a replica is deleted, reassigned or given up.</summary>
    internal bool IsHosted(Replica replica) => FindReplica(replica.Log.Partition) == replica;

    /// <summary>Whether the newest metadata gives this broker a replica of a partition.</summary>
    internal bool IsAssigned(TopicPartition partition) =>
        Volatile.Read(ref _image)
            ?.FindTopic(partition.Topic)
            ?.FindPartition(partition.Partition)
            ?.HasReplica(_nodeId) == true;

    /// <summary>Whether only a replica's old checkpoint tells of the committed end that a crash has taken.</summary>
    public bool HasUnrecordedLoss(TopicPartition partition) =>
        FindReplica(partition)?.HasUnrecordedLoss(_nodeId) == true;

    /// <summary>Whether the newest metadata has a replica in a directory, or has no place for directories.</summary>
    internal bool IsRecordedIn(Replica replica, Guid directoryId) =>
        replica.Image.DirectoryOf(_nodeId) == directoryId
        || Volatile.Read(ref _image) is not { } image
        || !FeatureLevels.HasDirectories(image);

    /// <summary>How far a log is committed and its transactions are decided: compaction goes no further. Null for a log that
    /// is not served here.</summary>
    public long? LastStableOffsetOf(PartitionLog log) =>
        FindReadable(log.Partition.Topic, log.Partition.Partition) is { IsInDoubt: false } partition
        && ReferenceEquals(partition.Log, log)
            ? partition.LastStableOffset
            : null;

    /// <summary>
    /// Has replicas that other brokers lead be fetched, and followers of what is led here count. To be called before
    /// <see cref="OpenAsync"/>; without it this broker is the only one.
    /// </summary>
    internal void Replicate(Replicator replication)
    {
        Invariant.Check(_image is null, "who replicates is known before the logs are opened");
        _replication = replication;
    }

    /// <summary>The broker's tiered storage, set before <see cref="OpenAsync"/>; null when it has none.</summary>
    internal IRemoteTier? Tiering { get; set; }

    /// <summary>Hears that <see cref="Apply"/> gets on, which takes a while with many partitions.</summary>
    public Action? OnStep { get; set; }

    /// <summary>Completes when a change has failed after its image was applied. The process is to end then.</summary>
    public Task<Exception> Failed => _failed.Task;

    /// <summary>Where the replicas lie.</summary>
    internal IReadOnlyList<LogDirectory> Directories => _store.Directories;

    /// <summary>Id of the directory that a replica lies in; <see cref="DirectoryIds.Lost"/> for one that is damaged or
    /// gone. Null when there is none, and while a repair runs that a second report of the loss would undo.</summary>
    public Guid? DirectoryOf(TopicPartition partition) =>
        FindOpening(partition) is { IsRepair: true } repair && repair.Image.DirectoryOf(_nodeId) != DirectoryIds.Lost
            ? null
        : _lost.ContainsKey(partition) || IsEligibleThoughRepaired(partition) ? DirectoryIds.Lost
        : _store.DirectoryOf(partition);

    /// <summary>What the newest metadata says of a broker that follows.</summary>
    internal BrokerStanding StandingOf(int brokerId) =>
        Volatile.Read(ref _image)?.FindBroker(brokerId) is { } broker
            ? new BrokerStanding(broker.Epoch, broker.IsActive, broker.Rack)
            {
                IsStopping = broker.IsInControlledShutdown,
                ReportsReplicas = broker.ReportsReplicas,
                SendsPulses = broker.SendsPulses,
            }
            : BrokerStanding.Unknown;

    /// <summary>Where a broker listens; null when it is not known.</summary>
    internal BrokerEndPoint? EndPointOf(int brokerId, string listener) =>
        Volatile.Read(ref _image)?.FindBroker(brokerId)?.EndPoints.FirstOrDefault(found => found.ListenerName == listener);

    private LogOpening? FindOpening(TopicPartition partition) =>
        _byName.GetValueOrDefault(partition.Topic)?.FindOpening(partition.Partition);

    // Other brokers send clients here as soon as they know of a partition, and nothing is wrong with the disk then.
    private bool IsComingOrGoing(TopicImage? topic, TopicReplicas replicas, int index) =>
        topic is null
        || (_underWay is { } delta
            && delta.Before.FindTopic(topic.Id)?.FindPartition(index)?.HasReplica(_nodeId) != true)
        || replicas.FindOpening(index) is { IsNew: true } or { FormerIds.Count: > 0 };

    private ErrorCode WhyMissing(TopicImage? topic, TopicReplicas replicas, int index)
    {
        if (!replicas.Contains(index))
        {
            return ErrorCode.UnknownTopicOrPartition;
        }

        var partition = topic?.FindPartition(index);
        var isLedElsewhere = partition?.Leader >= 0 && partition.Leader != _nodeId;
        if (isLedElsewhere || partition?.HasReplica(_nodeId) == false || IsComingOrGoing(topic, replicas, index))
        {
            return ErrorCode.NotLeaderOrFollower;
        }

        // Nobody leads it, or this broker: a copy that is fine waits for others, and one that is not is why.
        var directory = partition?.DirectoryOf(_nodeId) ?? DirectoryIds.Unassigned;
        return replicas.Find(index) is not null
            && Volatile.Read(ref _image)?.FindBroker(_nodeId)?.HasOnlineDirectory(directory) == true
                ? ErrorCode.NotLeaderOrFollower
                : ErrorCode.KafkaStorageError;
    }
}
