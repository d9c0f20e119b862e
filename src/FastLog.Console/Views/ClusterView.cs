using System.Text.Json.Serialization;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Mirrors;
using FastLog.Operations.Moves;
using FastLog.Operations.Presence;

namespace FastLog.WebConsole.Views;

/// <summary>A topic in the list. Its size counts one replica of each partition. Its records are counted by their
/// offsets, so compaction and transactions make them look more. What is not known is null. 'stale', 'unanswered'
/// and 'unconfirmed' are as for the cluster.</summary>
internal sealed record TopicRow(
    string Name,
    bool Internal,
    int Partitions,
    int Replicas,
    int UnderReplicated,
    int Offline,
    long? SizeBytes,
    long? Records = null,
    double? RecordsPerSecond = null)
{
    public bool Stale { get; init; }

    public int Unanswered { get; init; }

    public int Unconfirmed { get; init; }

    /// <summary>What it has in the object store. Only a tiered topic has this.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? RemoteBytes { get; init; }

    /// <summary>The name of its mirror, with this topic's state and lag. Only a read-only copy has this.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MirrorStatus? Mirror { get; init; }
}

/// <summary>A broker, and what it holds of the topics that the user may see. 'fenced' is what the metadata says.
/// 'status' is Running, Down, CutOff (from the controllers), Silent (it answers nobody, but is not fenced yet) or
/// Unreached (only this console gets no answer).</summary>
internal sealed record BrokerRow(
    int Id,
    string Address,
    string? Rack,
    bool Fenced,
    bool Cordoned,
    int Leaders,
    int Replicas,
    string? Version,
    string Status);

/// <summary>A log directory, or the folder of a broker's journals, and its file system.</summary>
internal sealed record DiskRow(
    int Broker, string Path, bool Online, long LogBytes, long TotalBytes, long FreeBytes, bool Journal = false);

/// <summary>A voter of the metadata quorum, and how many records it is behind. It is offline when the leader has
/// not heard from it for some seconds, or when no broker hears it. Without a leader the lag is null.</summary>
internal sealed record ControllerRow(int Id, bool Leader, long? Lag, bool Offline, string? Version);

/// <summary>The whole cluster as one user sees it. Disks and controllers take the right to describe it.</summary>
internal sealed record ClusterView(
    string? Id,
    IReadOnlyList<BrokerRow> Brokers,
    IReadOnlyList<ControllerRow> Controllers,
    IReadOnlyList<DiskRow> Disks,
    IReadOnlyList<TopicRow> Topics,
    IReadOnlyList<TopicMetadata> Metadata,
    ReplicaSizes Sizes,
    IReadOnlyDictionary<int, long> HeardAtMs,
    Attendance Attendance)
{
    /// <summary>A follower of the quorum fetches twice a second.</summary>
    private const long SilenceMsMax = 5_000;

    public int PartitionsCount { get; } = Topics.Sum(topic => topic.Partitions);

    /// <summary>The brokers that can be asked.</summary>
    public IEnumerable<int> Running => RunningIn(Attendance);

    /// <param name="admin">The client that has taken the roll.</param>
    /// <param name="attendance">The roll.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public static async Task<ClusterView> ReadAsync(
        AdminClient admin, Attendance attendance, CancellationToken cancellationToken)
    {
        var topics = await admin.ListTopicsAsync(cancellationToken);
        var cluster = await admin.DescribeClusterAsync(cancellationToken);
        var versions = await admin.ListVersionsAsync(cancellationToken);
        var directories = await ReadDirectoriesAsync(admin, RunningIn(attendance), null, cancellationToken);
        var sizes = new ReplicaSizes(directories);
        var partitions = topics.SelectMany(topic => topic.Partitions).ToList();
        var (quorum, doubt) = (attendance.Quorum, Doubt.Of(attendance));
        return new(
            cluster.ClusterId,
            [
                .. attendance.Brokers.Select(broker => new BrokerRow(
                    broker.NodeId,
                    broker.Endpoint.ToString(),
                    broker.Rack,
                    broker.IsFenced,
                    broker.IsCordoned,
                    partitions.Count(partition => partition.LeaderId == broker.NodeId),
                    partitions.Count(partition => partition.Replicas.Contains(broker.NodeId)),
                    versions.GetValueOrDefault(broker.NodeId),
                    $"{attendance.StatusOf(broker)}")),
            ],
            [.. ControllersOf(attendance, versions)],
            [.. directories.GroupBy(directory => directory.BrokerId).SelectMany(DisksOf)],
            [.. topics.Select(topic => RowOf(topic, sizes, doubt))],
            topics,
            sizes,
            (quorum?.Voters.Concat(quorum.Observers) ?? []).Where(node => node.LastFetchMs >= 0)
                .GroupBy(node => node.NodeId, node => node.LastFetchMs)
                .ToDictionary(node => node.Key, node => node.Max()),
            attendance);
    }

    public static async Task<IReadOnlyList<LogDirectoryDescription>> ReadDirectoriesAsync(
        AdminClient admin, IEnumerable<int> brokers, string[]? topics, CancellationToken cancellationToken)
    {
        var answers = await Optional.FromBrokersAsync(
            brokers, (broker, token) => admin.DescribeLogDirsAsync(broker, topics, token), cancellationToken);
        return [.. answers.SelectMany(directories => directories)];
    }

    public static TopicRow RowOf(TopicMetadata topic, ReplicaSizes sizes, Doubt doubt) => new(
        topic.Name,
        topic.IsInternal || InternalTopics.Contains(topic.Name),
        topic.Partitions.Count,
        topic.Partitions.Min(partition => partition.Replicas.Count),
        topic.Partitions.Count(partition => partition.Isr.Count < partition.Replicas.Count),
        topic.Partitions.Count(partition => partition.LeaderId < 0),
        topic.Partitions.Aggregate((long?)0, (sum, partition) => sum + SizeOf(topic.Name, partition, sizes)))
    {
        Stale = doubt.IsStale,
        Unanswered = topic.Partitions.Count(doubt.IsUnanswered),
        Unconfirmed = topic.Partitions.Count(doubt.IsUnconfirmed),
        RemoteBytes = topic.Partitions
            .Select(partition => sizes.TiersOf(new(topic.Name, partition.Index), partition)?.RemoteBytes)
            .Aggregate((sum, bytes) => sum + bytes),
    };

    public static long? SizeOf(string topic, PartitionMetadata partition, ReplicaSizes sizes) =>
        sizes.Of(new(topic, partition.Index), partition) is >= 0 and var size ? size : null;

    private static IEnumerable<int> RunningIn(Attendance attendance) =>
        attendance.Brokers.Where(broker => !broker.IsFenced).Select(one => one.NodeId).Where(attendance.HasAnswered);

    private static IEnumerable<ControllerRow> ControllersOf(
        Attendance attendance, IReadOnlyDictionary<int, string> versions)
    {
        var missing = attendance.MissingVoters;
        if (attendance.IsStale)
        {
            return attendance.VoterIds.Select(
                id => new ControllerRow(id, Leader: false, null, missing.Contains(id), versions.GetValueOrDefault(id)));
        }

        return attendance.Quorum is not { } quorum ? [] : quorum.Voters.Select(voter => new ControllerRow(
            voter.NodeId,
            voter.NodeId == quorum.LeaderId,
            voter.LogEndOffset < 0 ? null : Math.Max(0, quorum.HighWatermark - voter.LogEndOffset),
            missing.Contains(voter.NodeId)
                || quorum.Voters.Max(other => other.LastFetchMs) - voter.LastFetchMs > SilenceMsMax,
            versions.GetValueOrDefault(voter.NodeId)));
    }

    private static IEnumerable<DiskRow> DisksOf(IGrouping<int, LogDirectoryDescription> broker) =>
        broker.Select(RowOf).Concat(broker.Select(directory => directory.Journal).OfType<JournalVolume>()
            .OrderBy(journal => journal.Problem is null)
            .Take(1)
            .Select(one => new DiskRow(
                broker.Key, one.Path, one.Problem is null, 0, one.TotalBytes, one.UsableBytes, Journal: true)));

    private static DiskRow RowOf(LogDirectoryDescription directory) => new(
        directory.BrokerId,
        directory.Path,
        directory.ErrorCode == Protocol.ErrorCode.None,
        directory.Replicas.Sum(replica => replica.SizeInBytes),
        directory.TotalBytes,
        directory.UsableBytes);
}
