using System.Collections.Immutable;
using FastLog.Coordination.Consumer;

namespace FastLog.Coordination.Streams;

/// <summary>A member of a streams group: one thread of an instance of the application.</summary>
/// <param name="Id">Its id.</param>
internal sealed record StreamsMember(string Id)
{
    public StreamsMemberMetadata Metadata { get; init; } = new();

    public CurrentAssignment<TaskSet> Current { get; init; } = CurrentAssignment<TaskSet>.None;

    /// <summary>For each active task that it holds, the member epoch in which it got the task.</summary>
    public ImmutableDictionary<StreamsTask, int> AssignmentEpochs { get; init; } =
        ImmutableDictionary<StreamsTask, int>.Empty;

    public int Epoch => Current.MemberEpoch;

    /// <summary>The member after a step of its reconciliation.</summary>
    public StreamsMember With(CurrentAssignment<TaskSet> next) => this with
    {
        Current = next,
        AssignmentEpochs = next.Held.Tasks.Where(task => task.Role == TaskRole.Active).ToImmutableDictionary(
            task => task, task => AssignmentEpochs.TryGetValue(task, out var epoch) ? epoch : next.MemberEpoch),
    };
}

/// <summary>What a member told about itself. Two that tell the same are equal.</summary>
internal sealed record StreamsMemberMetadata
{
    public string? RackId { get; init; }

    public string ClientId { get; init; } = "";

    public string ClientHost { get; init; } = "";

    /// <summary>How long it may take to give tasks up.</summary>
    public int RebalanceTimeoutMs { get; init; } = -1;

    /// <summary>The epoch of the topology that it joined with.</summary>
    public int TopologyEpoch { get; init; }

    /// <summary>Names its instance. The members of one instance share a directory for their state.</summary>
    public string ProcessId { get; init; } = "";

    /// <summary>Where its instance answers interactive queries, or null.</summary>
    public (string Host, ushort Port)? Endpoint { get; init; }

    public ClientTags Tags { get; init; } = ClientTags.None;
}

/// <summary>A member's <c>client.tag.*</c> settings, sorted by key.</summary>
internal sealed record ClientTags(ImmutableArray<(string Key, string Value)> Pairs)
{
    public static readonly ClientTags None = Of([]);

    public static ClientTags Of(IEnumerable<(string Key, string Value)> pairs) =>
        new([.. pairs.DistinctBy(pair => pair.Key).OrderBy(pair => pair.Key, StringComparer.Ordinal)]);

    public bool Equals(ClientTags? other) => other is not null && Pairs.AsSpan().SequenceEqual(other.Pairs.AsSpan());

    public override int GetHashCode() => Pairs.Length;
}
