using System.Diagnostics.CodeAnalysis;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Records;
using FastLog.Storage;

namespace FastLog.Replication.Partitions;

/// <summary>
/// This node's copy of a partition: its log, and what the metadata last said of it. A replica that leads has a
/// <see cref="Partition"/> over it, which clients read and write; one that is led elsewhere gets its records from the
/// leader (<see cref="IFollowerRole"/>).
/// </summary>
public sealed partial class Replica
{
    private PartitionImage _image;
    private TopicSettings _settings;
    private volatile TopicMirror? _mirror;
    private long _storedHighWatermark;
    private long _promisedEnd;

    // Every append asks for these two, which the image would have to look up in its lists.
    private volatile int _replicasCount;
    private volatile int _inSyncCountCeiling;
    private Partition? _leading;
    private IFollowerRole? _following;

    // Counts while the replica has no role: from the checkpoint at first, later from the role that has ended.
    private long _lastHighWatermark;

    internal Replica(
        string topic,
        Guid topicId,
        int index,
        PartitionLog log,
        PartitionImage image,
        TopicSettings settings,
        long highWatermark = 0,
        long promisedEnd = 0)
    {
        Invariant.Check(log.TopicId == topicId, "a log belongs to its topic");
        Topic = topic;
        TopicId = topicId;
        Index = index;
        Log = log;
        SetImage(image);
        _settings = settings;
        _lastHighWatermark = _storedHighWatermark = highWatermark;
        _promisedEnd = Math.Max(highWatermark, promisedEnd);
        Damage.Others = this;
    }

    /// <summary>Name of the topic.</summary>
    public string Topic { get; }

    /// <summary>Id of the topic.</summary>
    public Guid TopicId { get; }

    /// <summary>Index of the partition in the topic.</summary>
    public int Index { get; }

    /// <summary>What the metadata says of the partition: leader, epoch, replicas.</summary>
    public PartitionImage Image => Volatile.Read(ref _image);

    /// <summary>How many replicas the partition has.</summary>
    public int ReplicasCount => _replicasCount;

    /// <summary>How many of them must be in sync: see <see cref="PartitionImage.InSyncCountMin"/>.</summary>
    public int InSyncCountMin => Math.Min(Settings.InsyncReplicasMin, _inSyncCountCeiling);

    /// <summary>The topic's configuration as it is now.</summary>
    public TopicSettings Settings => Volatile.Read(ref _settings);

    /// <summary>The partition as its leader serves it; null while another node leads, or none.</summary>
    public Partition? Leading => Volatile.Read(ref _leading);

    /// <summary>What is known to be committed, whoever leads.</summary>
    public long HighWatermark
    {
        get
        {
            var known = Serving?.HighWatermark ?? Volatile.Read(ref _lastHighWatermark);
            return Math.Max(Math.Min(known, Log.DurableEndOffset), Log.LogStartOffset);
        }
    }

    /// <summary>The partition as consumers read it here, from a leader or a follower; null when nobody serves
    /// it.</summary>
    public Partition? Serving => Leading ?? Following?.Partition;

    /// <summary>The records. Requests reach them only through a <see cref="Partition"/>.</summary>
    public PartitionLog Log { get; }

    /// <summary>The high watermark that was noted before the start, if the log ends before it; else -1.</summary>
    public long LostEndOffset => _promisedEnd > Log.LogEndOffset ? _promisedEnd : -1;

    /// <summary>What this replica has set aside while <see cref="PartitionImage.MayHaveLost"/> holds.</summary>
    internal LostOffsets? UnrecordedCut
    {
        get => Image.MayHaveLost ? Volatile.Read(ref field) : null;
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Where the topic is copied from, or was; null unless a mirror has had it.</summary>
    internal TopicMirror? Mirror
    {
        get => _mirror;
        set => _mirror = value;
    }

    /// <summary>Hears the bytes and records that the broker itself appends as the leader.</summary>
    internal Action<Replica, long, long>? OnOwnAppend { get; init; }

    /// <summary>The deletions from which the partition was restored, the newest first.</summary>
    internal Deletion[] Deletions { get; init; } = [];

    /// <summary>What fetches for the replica while another node leads.</summary>
    public IFollowerRole? Following => Volatile.Read(ref _following);

    /// <summary>The same in every run, so that a simulation meets replicas in one order.</summary>
    public override int GetHashCode() => TopicId.GetHashCode() + Index;

    /// <inheritdoc/>
    public override string ToString() => $"{Topic}-{Index}";

    /// <summary>The controller changed the partition.</summary>
    internal void Update(PartitionImage image)
    {
        Invariant.Check(image.LeaderEpoch >= Image.LeaderEpoch, "a leader epoch never goes back");
        Invariant.Check(
            image.LeaderEpoch > Image.LeaderEpoch || image.Leader == Image.Leader, "an epoch has one leader");
        if (image.LeaderEpoch != Image.LeaderEpoch)
        {
            Note(RepairNews.Election);
        }

        if (!Image.MayHaveLost)
        {
            UnrecordedCut = null;
        }

        SetImage(image);
    }

    /// <summary>The topic is configured anew.</summary>
    internal void Update(TopicSettings settings, LogConfig config)
    {
        Volatile.Write(ref _settings, settings);
        Log.Config = config;
    }

    /// <summary>Whether the controller has yet to note <see cref="LostEndOffset"/>.</summary>
    internal bool HasUnrecordedLoss(int nodeId) => Image.IsFloorRaisedBy(nodeId, LostEndOffset) && TellsLostEnd(nodeId);

    /// <summary>Only unsynced replicas count. The controller checks that for holders, and not for others.</summary>
    internal bool TellsLostEnd(int nodeId) => Log.Config.FlushMessages > 1 || Image.Holders.Contains(nodeId);

    /// <summary>Gives up committed records on purpose, while nobody serves them.</summary>
    internal void CutTo(long offset)
    {
        Log.TruncateTo(offset);
        ForgetLostEnd();
    }

    /// <summary>The log lacks nothing any more, whatever high watermark was noted before the start.</summary>
    internal void ForgetLostEnd()
    {
        _promisedEnd = _storedHighWatermark = Math.Min(_storedHighWatermark, Log.LogEndOffset);
    }

    /// <summary>This node leads.</summary>
    internal void Lead(Partition partition) => Volatile.Write(ref _leading, partition);

    /// <summary>Another node leads, or none.</summary>
    internal void Follow(IFollowerRole follower) => Volatile.Write(ref _following, follower);

    /// <summary>This node neither leads nor follows for now.</summary>
    internal void EndRole()
    {
        Volatile.Write(ref _lastHighWatermark, Serving?.HighWatermark ?? _lastHighWatermark);
        Volatile.Write(ref _leading, null);
        Volatile.Write(ref _following, null);
    }

    [MemberNotNull(nameof(_image))]
    private void SetImage(PartitionImage image)
    {
        (_replicasCount, _inSyncCountCeiling) = (image.Replicas.Length, image.InSyncCountMin(int.MaxValue));
        Volatile.Write(ref _image, image);
    }
}
