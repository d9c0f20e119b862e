using FastLog.Coordination.Consumer;
using FastLog.Coordination.Groups;
using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Streams;

/// <summary>
/// A Kafka Streams application whose tasks the coordinator assigns (KIP-1071). Its state is what its records say. A
/// wish to shut down and the wait for more members are only in memory, as in Kafka.
/// </summary>
public sealed class StreamsGroup : Group
{
    private readonly GroupContext _context;
    private TopologyLayout? _layout;
    private long _layoutTopicsVersion;
    private EndpointDirectory? _endpoints;

    internal StreamsGroup(string id, GroupContext context)
        : base(id)
    {
        _context = context;
        Sessions = new MemberSessions(context.Deadlines, Remove);
    }

    /// <inheritdoc/>
    public override GroupType Type => GroupType.Streams;

    /// <inheritdoc/>
    public override string StateName => State.Name;

    /// <inheritdoc/>
    public override string ProtocolType => "streams";

    /// <inheritdoc/>
    public override bool IsEmpty => State.Members.IsEmpty;

    /// <summary>How many members it has.</summary>
    public int MembersCount => State.Members.Count;

    internal StreamsGroupState State { get; private set; } = StreamsGroupState.None;

    internal MemberSessions Sessions { get; }

    /// <summary>Until then nothing is assigned, so that instances that start together need one rebalance.</summary>
    internal long AssignsFromMs { get; set; }

    /// <summary>The first member that asked all to stop; null again when all have gone.</summary>
    internal string? ShutdownAskedBy { get; set; }

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetCommit(Turn turn, in OffsetCommitter who)
    {
        if ((who.GenerationOrEpoch < 0 && IsEmpty) || (who.IsTransactional && who.IsNobody))
        {
            return ErrorCode.None;
        }

        return State.Find(who.MemberId) is not { } member ? ErrorCode.UnknownMemberId
            : !who.KnowsMemberEpochs ? ErrorCode.UnsupportedVersion
            : who.GenerationOrEpoch > member.Epoch ? ErrorCode.StaleMemberEpoch
            : ErrorCode.None;
    }

    /// <summary>
    /// An older epoch will do for a task that the member has held ever since. A transaction learns its epoch before it
    /// commits, and would else be aborted by every rebalance. No epoch will do for another member's task: a member may
    /// keep the epoch in which it gave the task up, and its last commit may still be on its way.
    /// </summary>
    public override bool MayCommit(in OffsetCommitter who, string topic, int partition)
    {
        if (State.Find(who.MemberId) is not { } member)
        {
            return true;
        }

        var isInForce = member.Current.IsInForce(who.GenerationOrEpoch);
        if (State.Topology?.ReaderOf(topic) is not { } subtopology)
        {
            return isInForce;
        }

        var task = new StreamsTask(subtopology, partition);
        return member.AssignmentEpochs.TryGetValue(task, out var epoch)
            ? epoch <= who.GenerationOrEpoch
            : isInForce && !State.IsHeld(task);
    }

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetFetch(string? memberId, int memberEpoch) =>
        string.IsNullOrEmpty(memberId) && memberEpoch < 0 ? ErrorCode.None
        : State.Find(memberId ?? "") is not { } member ? ErrorCode.UnknownMemberId
        : member.Current.IsInForce(memberEpoch) ? ErrorCode.None
        : ErrorCode.StaleMemberEpoch;

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetDelete() => ErrorCode.None;

    /// <inheritdoc/>
    public override bool IsSubscribedTo(string topic) => !IsEmpty && State.Topology?.ReaderOf(topic) is not null;

    internal override IEnumerable<(string Topic, int Index)> ListAssigned(IGroupTopics topics)
    {
        var active = State.Members.Values.SelectMany(member => member.Current.Assigned.Tasks)
            .Where(task => task.Role == TaskRole.Active).ToLookup(task => task.Subtopology, task => task.Partition);
        return from part in State.Topology?.Subtopologies ?? []
               from topic in StreamsTopology.InputsOf(part)
               from index in active[part.SubtopologyId]
               select (topic, index);
    }

    /// <inheritdoc/>
    public override long? OffsetExpiresFromMs(string topic, long commitTimestampMs) =>
        IsSubscribedTo(topic) ? null : commitTimestampMs;

    /// <inheritdoc/>
    public override void WriteTombstones(Turn turn)
    {
        ArgumentNullException.ThrowIfNull(turn);
        var ofMembers = State.Members.Keys.SelectMany(memberId => StreamsRecords.Tombstones(Id, memberId));
        foreach (var record in ofMembers.Concat(StreamsRecords.Tombstones(Id)))
        {
            turn.Write(record);
        }
    }

    /// <inheritdoc/>
    public override void OnLoaded(Turn turn)
    {
        ArgumentNullException.ThrowIfNull(turn);
        foreach (var member in State.Members.Values)
        {
            RestartSession(member, turn.NowMs);
        }
    }

    /// <inheritdoc/>
    public override void OnUnloaded(Turn turn, ErrorCode error) => Sessions.Close();

    /// <summary>A record of this group was appended, or read while loading.</summary>
    internal void Apply(in CoordinatorRecord record)
    {
        State = State.After(record);
        if (record is { Value: null, Key: StreamsGroupMemberMetadataKey key })
        {
            Sessions.Close(key.MemberId);
            ShutdownAskedBy = IsEmpty ? null : ShutdownAskedBy;
        }
    }

    /// <summary>The member's session starts anew, and so does its time to give tasks up, if it has to.</summary>
    internal void RestartSession(StreamsMember member, long nowMs)
    {
        var session = Sessions.Of(member.Id);
        session.KeepAlive(nowMs + _context.Options.StreamsLimitsOf(Id).SessionTimeoutMs);
        session.AwaitRevocation(member.Current, nowMs + member.Metadata.RebalanceTimeoutMs);
    }

    /// <summary>Removes a member. The next heartbeat assigns its tasks, since more may leave until then.</summary>
    internal void Remove(Turn turn, string memberId, RebalanceCause cause)
    {
        var metadata = State.Find(memberId)?.Metadata;
        new Rebalance(cause, memberId, metadata?.ClientId, metadata?.ClientHost).NoteWhenAppended(turn, _context, Id);
        foreach (var record in StreamsRecords.Tombstones(Id, memberId))
        {
            turn.Write(record);
        }

        turn.Write(StreamsRecords.GroupEpoch(Id, State.GroupEpoch + 1, State.Basis));
    }

    /// <summary>A topology on these topics; worked out again only when one of its own has changed.</summary>
    internal TopologyLayout LayoutOf(StreamsTopology topology, IGroupTopics topics)
    {
        if (_layout is null || _layout.Topology != topology
            || (_layoutTopicsVersion != topics.Version && _layout.Hash != topology.HashOf(topics)))
        {
            _layout = new TopologyLayout(topology, topics);
        }

        _layoutTopicsVersion = topics.Version;
        return _layout;
    }

    internal EndpointDirectory EndpointsOf(StreamsGroupState state, TopologyLayout layout) =>
        _endpoints = _endpoints?.IsOf(state, layout) == true ? _endpoints : new EndpointDirectory(state, layout);
}
