namespace FastLog.Coordination.Assignors;

/// <summary>What a member is assigned: partitions in a consumer group, tasks in a streams group. Immutable.</summary>
/// <typeparam name="TSelf">The set itself.</typeparam>
public interface IAssignedSet<TSelf> : IEquatable<TSelf>
    where TSelf : class, IAssignedSet<TSelf>
{
    /// <summary>The set without items.</summary>
    static abstract TSelf Empty { get; }

    /// <summary>How many items it has.</summary>
    int Count { get; }

    /// <summary>Whether it has none.</summary>
    bool IsEmpty { get; }

    /// <summary>What is in either.</summary>
    TSelf Union(TSelf other);

    /// <summary>What is in both.</summary>
    TSelf Intersect(TSelf other);

    /// <summary>What is in this one only.</summary>
    TSelf Except(TSelf other);

    /// <summary>Whether all of the other is in this one.</summary>
    bool ContainsAll(TSelf other);

    /// <summary>Whether something is in both.</summary>
    bool Overlaps(TSelf other);
}
