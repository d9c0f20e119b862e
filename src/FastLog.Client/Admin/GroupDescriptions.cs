namespace FastLog.Client;

/// <summary>A group in a list of groups.</summary>
/// <param name="GroupId">Its id.</param>
/// <param name="ProtocolType">What it is used for: consumer for consumers, empty for offsets without members.</param>
/// <param name="State">Its state, or empty when the broker does not say.</param>
/// <param name="Type">classic, consumer, share or streams, or empty when the broker does not say.</param>
public sealed record GroupListing(string GroupId, string ProtocolType, string State, string Type);

/// <summary>A member of a group.</summary>
/// <param name="MemberId">Its id.</param>
/// <param name="InstanceId">Its name when it is a static member, or null.</param>
/// <param name="ClientId">What its client calls itself.</param>
/// <param name="Host">Where it connects from.</param>
/// <param name="Epoch">Its epoch, or -1 in a classic group.</param>
/// <param name="Assignment">What it owns.</param>
/// <param name="TargetAssignment">What it is going to own; the same in a classic group.</param>
public sealed record GroupMemberDescription(
    string MemberId,
    string? InstanceId,
    string ClientId,
    string Host,
    int Epoch,
    IReadOnlyList<TopicAndPartition> Assignment,
    IReadOnlyList<TopicAndPartition> TargetAssignment)
{
    /// <summary>What a member of a streams group has beside the partitions of its active tasks; else null.</summary>
    public StreamsMemberDescription? Streams { get; init; }
}

/// <summary>A thread of a Kafka Streams application.</summary>
/// <param name="ProcessId">The instance that it belongs to.</param>
/// <param name="Endpoint">Where the instance answers interactive queries, as host:port, or null.</param>
/// <param name="ActiveTasks">The tasks that it runs, named as in the application's log: 0_2.</param>
/// <param name="StandbyTasks">The tasks whose state it keeps a copy of.</param>
public sealed record StreamsMemberDescription(
    string ProcessId, string? Endpoint, IReadOnlyList<string> ActiveTasks, IReadOnlyList<string> StandbyTasks);

/// <summary>A group with its members.</summary>
/// <param name="GroupId">Its id.</param>
/// <param name="Type">classic, consumer, share or streams.</param>
/// <param name="ProtocolType">What it is used for: consumer for consumers.</param>
/// <param name="State">Its state: Empty, Stable, PreparingRebalance, Reconciling, ...</param>
/// <param name="Assignor">How partitions are assigned; empty when nobody has.</param>
/// <param name="Epoch">The group epoch; -1 for a classic group, whose generation no broker tells.</param>
/// <param name="AssignmentEpoch">The epoch of the latest assignment, or -1.</param>
/// <param name="Members">Its members.</param>
public sealed record GroupDescription(
    string GroupId,
    string Type,
    string ProtocolType,
    string State,
    string Assignor,
    int Epoch,
    int AssignmentEpoch,
    IReadOnlyList<GroupMemberDescription> Members);

/// <summary>How far a share group is in a partition.</summary>
/// <param name="StartOffset">The group is done with all records below it.</param>
/// <param name="Lag">How many records it is not done with, or null when the broker does not say.</param>
public sealed record ShareGroupOffset(long StartOffset, long? Lag);
