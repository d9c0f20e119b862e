using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Share;

/// <summary>
/// A share group (KIP-932). Every member is assigned all partitions of its topics, so that no record waits for a busy
/// member while another is idle. Assignments thus follow from members and topics, and only those are stored.
/// </summary>
internal sealed class ShareGroup : Group
{
    private readonly Dictionary<string, ShareMember> _members = new(StringComparer.Ordinal);
    private readonly ShareProtocol _protocol;
    private readonly GroupContext _context;

    public ShareGroup(string id, ShareProtocol protocol, GroupContext context)
        : base(id)
    {
        (_protocol, _context) = (protocol, context);
        Migration = new Deadline(context.Deadlines, turn => protocol.Migrate(turn, id));
    }

    public override GroupType Type => GroupType.Share;

    public override string StateName => IsEmpty ? "Empty" : "Stable";

    public override string ProtocolType => "share";

    public override bool IsEmpty => _members.Count == 0;

    /// <summary>Grows with every change of members or topics.</summary>
    public int Epoch { get; set; }

    /// <summary>The topics for which the share coordinators may have state of this group.</summary>
    public IReadOnlyList<ShareTopic> Topics { get; set; } = [];

    public IReadOnlyDictionary<string, ShareMember> Members => _members;

    /// <summary>Which kinds of records the log has of it.</summary>
    public ShareRecordKinds Stored { get; set; }

    /// <summary>Whether its changes are written as Kafka's records.</summary>
    public bool IsInKafkaRecords => Stored.HasFlag(ShareRecordKinds.Kafka);

    /// <summary>Set while its records are not those that <c>share.version</c> asks for.</summary>
    public Deadline Migration { get; }

    /// <summary>A member's topics, each with the number of its partitions that have their state.</summary>
    public static IEnumerable<GroupTopic> AssignmentOf(
        ShareGroupMemberMetadataValue member, IEnumerable<ShareTopic> ofGroup, IGroupTopics topics) =>
        from topic in member.SubscribedTopicNames.Select(topics.Find).OfType<GroupTopic>()
        join known in ofGroup on topic.Id equals known.Id
        where known is { IsDeleting: false, InitializedCount: > 0 }
        select topic with { PartitionsCount = known.InitializedCount };

    public override ErrorCode CheckOffsetCommit(Turn turn, in OffsetCommitter who) => ErrorCode.GroupIdNotFound;

    public override ErrorCode CheckOffsetFetch(string? memberId, int memberEpoch) => ErrorCode.GroupIdNotFound;

    public override ErrorCode CheckOffsetDelete() => ErrorCode.GroupIdNotFound;

    /// <summary>Its state goes first: without the group nobody would know of it.</summary>
    public override ErrorCode CheckDelete() => Topics.Count > 0 ? ErrorCode.NonEmptyGroup : base.CheckDelete();

    public override bool IsSubscribedTo(string topic) =>
        _members.Values.Any(member => member.Metadata.SubscribedTopicNames.Contains(topic));

    public override long? OffsetExpiresFromMs(string topic, long commitTimestampMs) => commitTimestampMs;

    public override void WriteTombstones(Turn turn) => ShareGroupRecords.WriteTombstones(turn, this);

    public override void OnLoaded(Turn turn)
    {
        foreach (var member in _members.Values)
        {
            member.Session.Set(turn.NowMs + _context.Options.ShareLimitsOf(Id).SessionTimeoutMs);
        }

        // Compaction may have put the record of the epoch behind that of the topics.
        Topics = IsInKafkaRecords ? [.. Topics.Select(topic => topic with { StateEpoch = Epoch })] : Topics;
        _protocol.FollowShareVersion(turn, Id);
    }

    public override void OnUnloaded(Turn turn, ErrorCode error) => ClearDeadlines();

    public void ClearDeadlines()
    {
        Migration.Clear();
        foreach (var member in _members.Values)
        {
            member.Session.Clear();
        }
    }

    /// <summary>Applies a member's record; null removes the member.</summary>
    public void Apply(string memberId, ShareGroupMemberMetadataValue? metadata)
    {
        if (_members.Remove(memberId, out var before))
        {
            before.Session.Clear();
        }

        if (metadata is not null)
        {
            var session = new Deadline(_context.Deadlines, turn => _protocol.Remove(turn, this, memberId));
            _members[memberId] = new ShareMember(metadata, session);
        }
    }

    public void Describe(ShareGroupDescribeResponse.DescribedGroup described, IGroupTopics topics)
    {
        (described.GroupState, described.AssignorName) = (StateName, "simple");
        (described.GroupEpoch, described.AssignmentEpoch) = (Epoch, Epoch);
        foreach (var (memberId, member) in _members)
        {
            var entry = described.Members.Add();
            (entry.MemberId, entry.RackId) = (memberId, member.Metadata.RackId);
            entry.MemberEpoch = member.Epoch ?? Epoch;
            (entry.ClientId, entry.ClientHost) = (member.Metadata.ClientId, member.Metadata.ClientHost);
            entry.SubscribedTopicNames.AddRange(member.Metadata.SubscribedTopicNames.AsSpan());
            foreach (var topic in AssignmentOf(member.Metadata, Topics, topics))
            {
                var assigned = entry.Assignment.TopicPartitions.Add();
                (assigned.TopicId, assigned.TopicName) = (topic.Id, topic.Name);
                assigned.Partitions.AddRange(Enumerable.Range(0, topic.PartitionsCount));
            }
        }
    }
}

/// <summary>A member of a share group.</summary>
/// <param name="Metadata">Its record.</param>
/// <param name="Session">Removes it when it is silent for too long.</param>
internal sealed record ShareMember(ShareGroupMemberMetadataValue Metadata, Deadline Session)
{
    /// <summary>The group epoch that it was told last; null until this coordinator has answered it.</summary>
    public int? Epoch { get; set; }
}

/// <summary>A topic of a share group. What the share coordinators are to do for it is stored before it is
/// done.</summary>
/// <param name="Id">The topic.</param>
/// <param name="StateEpoch">The state epoch that its partitions begin with.</param>
/// <param name="PartitionsCount">How many partitions are to have state.</param>
/// <param name="InitializedCount">How many of them, from the first on, are known to have it.</param>
/// <param name="IsDeleting">Whether all its state is to be deleted.</param>
public sealed record ShareTopic(Guid Id, int StateEpoch, int PartitionsCount, int InitializedCount, bool IsDeleting)
{
    /// <summary>Whether the share coordinators have something to do for it.</summary>
    public bool IsPending => IsDeleting || InitializedCount < PartitionsCount;
}

/// <summary>What the group coordinator says of a share group's topics.</summary>
public sealed class ShareTopicsAnswer : ShardAnswer
{
    /// <summary>The topics.</summary>
    public IReadOnlyList<ShareTopic> Topics { get; init; } = [];

    /// <summary>For a reset: the state epoch that it is to use.</summary>
    public int StateEpoch { get; init; }
}
