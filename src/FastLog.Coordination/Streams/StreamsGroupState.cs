using System.Collections.Immutable;
using FastLog.Coordination.Consumer;
using FastLog.Coordination.Runtime;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Streams;

/// <summary>What a group epoch was made for. When any of it changes, tasks may have to move.</summary>
/// <param name="TopicsHash">See <see cref="StreamsTopology.HashOf"/>.</param>
/// <param name="ReadyTopologyEpoch">The topology's epoch if its topics were as it needs them, else -1.</param>
/// <param name="StandbyReplicas">What was configured; -1 if the record does not say.</param>
internal readonly record struct EpochBasis(long TopicsHash, int ReadyTopologyEpoch, int StandbyReplicas);

/// <summary>What the log says of a streams group. Immutable, so a decision can try its records out.</summary>
internal sealed record StreamsGroupState
{
    public static readonly StreamsGroupState None = new();

    /// <summary>Grows whenever members, topics or settings change.</summary>
    public int GroupEpoch { get; private init; }

    public EpochBasis Basis { get; private init; } = new(0, -1, -1);

    /// <summary>The group epoch that the target assignment is for.</summary>
    public int AssignmentEpoch { get; private init; }

    /// <summary>That of the first member.</summary>
    public StreamsTopology? Topology { get; private init; }

    public ImmutableSortedDictionary<string, StreamsMember> Members { get; private init; } =
        ImmutableSortedDictionary.Create<string, StreamsMember>(StringComparer.Ordinal);

    /// <summary>The target assignment, by member.</summary>
    public ImmutableDictionary<string, TaskSet> Targets { get; private init; } =
        ImmutableDictionary<string, TaskSet>.Empty;

    /// <summary>The state as the describing APIs name it.</summary>
    public string Name => Members.IsEmpty ? "Empty"
        : Topology?.Epoch != Basis.ReadyTopologyEpoch ? "NotReady"
        : GroupEpoch > AssignmentEpoch ? "Assigning"
        : Members.Values.All(member => member.Current.State == MemberState.Stable && member.Epoch == AssignmentEpoch)
            ? "Stable"
            : "Reconciling";

    public StreamsMember? Find(string memberId) => Members.TryGetValue(memberId, out var member) ? member : null;

    public TaskSet TargetOf(string memberId) => Targets.TryGetValue(memberId, out var tasks) ? tasks : TaskSet.Empty;

    /// <summary>Whether a member has this active task, or has yet to give it up.</summary>
    public bool IsHeld(StreamsTask task) => Members.Values.Any(member => member.AssignmentEpochs.ContainsKey(task));

    /// <summary>
    /// The group after one of its records; nothing of the messages is kept. In a compacted log the records of a member
    /// come in any order, and a tombstone may stand for what is not there.
    /// </summary>
    public StreamsGroupState After(in CoordinatorRecord record) => (record.Key, record.Value) switch
    {
        (_, StreamsGroupMetadataValue value) =>
            this with { GroupEpoch = value.Epoch, Basis = StreamsRecords.Read(value) },
        (_, StreamsGroupTopologyValue value) => this with { Topology = new StreamsTopology(value) },
        (_, StreamsGroupTargetAssignmentMetadataValue value) => this with { AssignmentEpoch = value.AssignmentEpoch },

        // Compaction drops the group's own tombstone once the group is made anew, and this one may outlast it.
        (StreamsGroupTargetAssignmentMetadataKey, null) => this with { AssignmentEpoch = 0 },
        (StreamsGroupMemberMetadataKey key, StreamsGroupMemberMetadataValue value) =>
            With(FindOrNew(key.MemberId) with { Metadata = StreamsRecords.Read(value) }),
        (StreamsGroupMemberMetadataKey key, null) => this with { Members = Members.Remove(key.MemberId) },
        (StreamsGroupTargetAssignmentMemberKey key, StreamsGroupTargetAssignmentMemberValue value) =>
            this with { Targets = Targets.SetItem(key.MemberId, StreamsRecords.Read(value)) },
        (StreamsGroupTargetAssignmentMemberKey key, null) => this with { Targets = Targets.Remove(key.MemberId) },
        (StreamsGroupCurrentMemberAssignmentKey key, StreamsGroupCurrentMemberAssignmentValue value) =>
            With(StreamsRecords.Read(value, FindOrNew(key.MemberId))),
        (StreamsGroupCurrentMemberAssignmentKey key, null) when Find(key.MemberId) is { } member =>
            With(member.With(CurrentAssignment<TaskSet>.None)),

        // The other tombstones end the group, unless it begins anew with values in their place.
        _ => this,
    };

    private StreamsMember FindOrNew(string memberId) => Find(memberId) ?? new StreamsMember(memberId);

    private StreamsGroupState With(StreamsMember member) => this with { Members = Members.SetItem(member.Id, member) };
}
