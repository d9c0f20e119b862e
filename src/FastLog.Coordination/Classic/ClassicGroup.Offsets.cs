using FastLog.Coordination.Runtime;
using FastLog.Protocol;

namespace FastLog.Coordination;

/// <summary>What the group says to those who commit, fetch, delete and clean up offsets, and to the shard.</summary>
public sealed partial class ClassicGroup
{
    /// <inheritdoc/>
    public override GroupType Type => GroupType.Classic;

    /// <inheritdoc/>
    public override string StateName => State switch
    {
        ClassicGroupState.Empty => "Empty",
        ClassicGroupState.PreparingRebalance => "PreparingRebalance",
        ClassicGroupState.CompletingRebalance => "CompletingRebalance",
        ClassicGroupState.Stable => "Stable",
        _ => "Dead",
    };

    /// <inheritdoc/>
    public override string ProtocolType => _protocolType ?? "";

    /// <summary>
    /// Whether its state is Empty. It is not yet while the group waits for members to join, even if all others have
    /// left; it is while there are only clients that were told a member id and have not joined with it.
    /// </summary>
    public override bool IsEmpty => State == ClassicGroupState.Empty;

    /// <summary>What keeps its members from becoming members of a consumer group; null for nothing.</summary>
    internal string? WhyNotConvertible => _protocolType != ConsumerProtocolType
        ? $"its protocol type is '{ProtocolType}', not '{ConsumerProtocolType}'"
        : _members.Values
            .Select(member => ConsumerSubscriptions.WhyNotAssignable(member, ProtocolName))
            .FirstOrDefault(reason => reason is not null);

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetCommit(Turn turn, in OffsetCommitter who)
    {
        ArgumentNullException.ThrowIfNull(turn);
        if (State == ClassicGroupState.Dead)
        {
            return ErrorCode.CoordinatorNotAvailable;
        }

        if (State == ClassicGroupState.Empty && who.GenerationOrEpoch < 0)
        {
            return ErrorCode.None;
        }

        if (who.IsNobody)
        {
            // An administrator, or a consumer that assigns partitions to itself, must not interfere with the members.
            return State == ClassicGroupState.Empty || who.IsTransactional ? ErrorCode.None : ErrorCode.UnknownMemberId;
        }

        var error = CheckMember(who.MemberId, who.InstanceId);
        if (error != ErrorCode.None)
        {
            return error;
        }

        if (who.GenerationOrEpoch != Generation)
        {
            return ErrorCode.IllegalGeneration;
        }

        if (who.IsTransactional)
        {
            // It is a producer that commits: the member may be gone.
            return ErrorCode.None;
        }

        if (State == ClassicGroupState.CompletingRebalance)
        {
            // The member knows the generation, but not yet what it owns in it.
            return ErrorCode.RebalanceInProgress;
        }

        ClassicProtocol.RestartSession(turn, _members[who.MemberId]);
        return ErrorCode.None;
    }

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetFetch(string? memberId, int memberEpoch) =>
        State == ClassicGroupState.Dead ? ErrorCode.GroupIdNotFound : ErrorCode.None;

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetDelete() => State switch
    {
        ClassicGroupState.Dead => ErrorCode.GroupIdNotFound,
        ClassicGroupState.Empty => ErrorCode.None,
        _ => _protocolType == ConsumerProtocolType ? ErrorCode.None : ErrorCode.NonEmptyGroup,
    };

    /// <summary>
    /// Whether a member subscribes to the topic. True for every topic while the subscriptions of consumers are unknown,
    /// false for members that are no consumers.
    /// </summary>
    /// <param name="topic">Name of a topic.</param>
    public override bool IsSubscribedTo(string topic) =>
        _subscribedTopics?.Contains(topic) ?? _protocolType == ConsumerProtocolType;

    /// <inheritdoc/>
    public override long? OffsetExpiresFromMs(string topic, long commitTimestampMs)
    {
        if (IsSubscribedTo(topic))
        {
            return null;
        }

        if (_protocolType is null)
        {
            return commitTimestampMs;
        }

        return State switch
        {
            // Stored by an old coordinator it says not since when it is empty: the commit stands in for that.
            ClassicGroupState.Empty => StateTimestampMs ?? commitTimestampMs,
            ClassicGroupState.Stable when _subscribedTopics is not null => commitTimestampMs,
            _ => null,
        };
    }

    /// <inheritdoc/>
    public override void WriteTombstones(Turn turn)
    {
        ArgumentNullException.ThrowIfNull(turn);
        turn.Write(StoredClassicGroup.Tombstone(Id));
    }

    /// <inheritdoc/>
    public override void OnLoaded(Turn turn) => _protocol.OnLoaded(turn, this);

    /// <inheritdoc/>
    public override void OnUnloaded(Turn turn, ErrorCode error)
    {
        ClassicProtocol.AnswerWaiting(turn, this, error);
        Retire();
    }

    internal override IEnumerable<(string Topic, int Index)> ListAssigned(IGroupTopics topics) =>
        _protocolType == ConsumerProtocolType
            ? _members.Values.SelectMany(member => ConsumerSubscriptions.PartitionsOf(member.Assignment))
            : [];

    /// <summary>The group adopts new subscriptions only when all members have joined, so this reads theirs.</summary>
    public override Predicate<string> FindWantedTopics()
    {
        if (State != ClassicGroupState.PreparingRebalance || _protocolType != ConsumerProtocolType)
        {
            return base.FindWantedTopics();
        }

        var wanted = ConsumerSubscriptions.TopicsOf(_members.Values.Select(one => one.SubscriptionFor(ProtocolName)));
        return topic => wanted?.Contains(topic) ?? true;
    }
}
