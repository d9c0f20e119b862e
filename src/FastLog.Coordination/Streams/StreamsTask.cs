namespace FastLog.Coordination.Streams;

/// <summary>What a member does with a task.</summary>
internal enum TaskRole
{
    /// <summary>It processes the task's records.</summary>
    Active,

    /// <summary>It keeps a copy of the task's state, so that it can take over at once.</summary>
    Standby,
}

/// <summary>A subtopology at work on the partition of one number of all its source topics.</summary>
/// <param name="Subtopology">The subtopology's id.</param>
/// <param name="Partition">The number of the partitions.</param>
/// <param name="Role">What its member does with it.</param>
internal readonly record struct StreamsTask(string Subtopology, int Partition, TaskRole Role = TaskRole.Active)
    : IComparable<StreamsTask>
{
    public StreamsTask AsActive => this with { Role = TaskRole.Active };

    public StreamsTask AsStandby => this with { Role = TaskRole.Standby };

    public int CompareTo(StreamsTask other) =>
        string.CompareOrdinal(Subtopology, other.Subtopology) is not 0 and var order
            ? order
            : (Partition, (int)Role).CompareTo((other.Partition, (int)other.Role));

    public override string ToString() => $"{Subtopology}_{Partition}{(Role == TaskRole.Standby ? "s" : "")}";
}
