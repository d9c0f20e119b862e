using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Consumer;

/// <summary>
/// A group of the consumer protocol (KIP-848), which may have members of the classic protocol among the others. Its
/// state is what its records say; beside it there are only deadlines, and when its subscriptions were last resolved.
/// </summary>
public sealed partial class ConsumerGroup : Group
{
    private readonly ConsumerProtocol _protocol;
    private readonly MemberSessions _sessions;
    private long _topicsVersionResolved = -1;
    private long _resolveAgainAtMs;

    internal ConsumerGroup(string id, ConsumerProtocol protocol)
        : base(id)
    {
        _protocol = protocol;
        _sessions = new(protocol.Context.Deadlines, (turn, id, cause) => protocol.Expire(turn, this, id, cause));
        State = new GroupState(id);
    }

    /// <summary>What its records say.</summary>
    internal GroupState State { get; }

    /// <inheritdoc/>
    public override GroupType Type => GroupType.Consumer;

    /// <inheritdoc/>
    public override string StateName => State.Name;

    /// <inheritdoc/>
    public override string ProtocolType => ClassicGroup.ConsumerProtocolType;

    /// <inheritdoc/>
    public override bool IsEmpty => State.Members.Count == 0;

    /// <summary>Grows with every change of members, subscriptions or topics.</summary>
    public int GroupEpoch => State.GroupEpoch;

    /// <summary>The group epoch that the target assignment was computed for.</summary>
    public int AssignmentEpoch => State.AssignmentEpoch;

    /// <summary>Its members by their ids.</summary>
    public IReadOnlyDictionary<string, ConsumerMember> Members => State.Members;

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetCommit(Turn turn, in OffsetCommitter who)
    {
        if ((who.GenerationOrEpoch < 0 && IsEmpty) || (who.IsTransactional && who.IsNobody))
        {
            return ErrorCode.None;
        }

        if (State.Find(who.MemberId) is not { } member)
        {
            return ErrorCode.UnknownMemberId;
        }

        return member.IsClassic ? CheckEpoch(member, who.GenerationOrEpoch)
            : !who.KnowsMemberEpochs ? ErrorCode.UnsupportedVersion
            : who.GenerationOrEpoch > 0 && who.GenerationOrEpoch < member.Epoch && !member.Current.IsRejoining
                ? ErrorCode.None
            : CheckEpoch(member, who.GenerationOrEpoch);
    }

    /// <summary>
    /// An older epoch will do for a partition that the member has held ever since (KIP-1251). Its heartbeats move the
    /// epoch while a commit is on its way, and every rebalance could else abort a transaction.
    /// </summary>
    public override bool MayCommit(in OffsetCommitter who, string topic, int partition) =>
        State.Find(who.MemberId) is not { } member
        || member.Current.IsInForce(who.GenerationOrEpoch)
        || (State.Topics.IdOf(topic) is { } id && member.HeldSince.Find(id, partition) <= who.GenerationOrEpoch);

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetFetch(string? memberId, int memberEpoch)
    {
        if (string.IsNullOrEmpty(memberId) && memberEpoch < 0)
        {
            return ErrorCode.None;
        }

        return memberId is not null && State.Find(memberId) is { } member
            ? CheckEpoch(member, memberEpoch)
            : ErrorCode.UnknownMemberId;
    }

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetDelete() => ErrorCode.None;

    /// <inheritdoc/>
    public override bool IsSubscribedTo(string topic) => State.IsSubscribedTo(topic);

    /// <inheritdoc/>
    public override long? OffsetExpiresFromMs(string topic, long commitTimestampMs) =>
        IsSubscribedTo(topic) ? null : commitTimestampMs;

    /// <inheritdoc/>
    public override void WriteTombstones(Turn turn)
    {
        ArgumentNullException.ThrowIfNull(turn);
        foreach (var record in GroupTombstones.Of(State))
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
    public override void OnUnloaded(Turn turn, ErrorCode error) => Close();

    /// <summary>A record of this group was appended, or read while loading.</summary>
    internal void Apply(in CoordinatorRecord record)
    {
        State.Apply(record);
        if (record is { Value: null, Key: ConsumerGroupMemberMetadataKey key })
        {
            _sessions.Close(key.MemberId);
        }
    }

    /// <summary>No deadline fires any more.</summary>
    internal void Close() => _sessions.Close();

    private static ErrorCode CheckEpoch(ConsumerMember member, int epoch) =>
        member.Current.IsInForce(epoch)
            ? ErrorCode.None
            : member.IsClassic ? ErrorCode.IllegalGeneration : ErrorCode.StaleMemberEpoch;
}
