using System.Collections.Immutable;
using FastLog.Coordination.Assignors;
using FastLog.Protocol;

namespace FastLog.Coordination.Streams;

/// <summary>Active and standby tasks, in order. Immutable; two with the same tasks are equal.</summary>
internal sealed class TaskSet(IEnumerable<StreamsTask> tasks) : IAssignedSet<TaskSet>
{
    public static TaskSet Empty { get; } = new([]);

    public ImmutableSortedSet<StreamsTask> Tasks { get; } = tasks.ToImmutableSortedSet();

    public int Count => Tasks.Count;

    public bool IsEmpty => Tasks.IsEmpty;

    /// <summary>Reads the two lists of a message, whose entries each have a subtopology and its partitions.</summary>
    public static TaskSet Read<T>(
        MessageList<T> active, MessageList<T> standby, Func<T, (string Id, MessageList<int> Partitions)> read)
    {
        return new([.. Of(active, TaskRole.Active), .. Of(standby, TaskRole.Standby)]);

        IEnumerable<StreamsTask> Of(MessageList<T> entries, TaskRole role) => entries.Select(read)
            .SelectMany(entry => entry.Partitions, (entry, partition) => new StreamsTask(entry.Id, partition, role));
    }

    /// <summary>The partitions of the tasks of one role, by subtopology, as messages list them.</summary>
    public IEnumerable<IGrouping<string, int>> BySubtopology(TaskRole role) =>
        Tasks.Where(task => task.Role == role).GroupBy(task => task.Subtopology, task => task.Partition);

    public bool Contains(StreamsTask task) => Tasks.Contains(task);

    public TaskSet Union(TaskSet other) => new(Tasks.Union(other.Tasks));

    public TaskSet Intersect(TaskSet other) => new(Tasks.Where(other.Contains));

    public TaskSet Except(TaskSet other) => new(Tasks.Except(other.Tasks));

    public bool ContainsAll(TaskSet other) => other.Tasks.All(Contains);

    public bool Overlaps(TaskSet other) => other.Tasks.Any(Contains);

    public bool Equals(TaskSet? other) => ReferenceEquals(this, other) || (Count == other?.Count && ContainsAll(other));

    public override bool Equals(object? obj) => Equals(obj as TaskSet);

    public override int GetHashCode() => HashCode.Combine(Count, Tasks.Min, Tasks.Max);

    public override string ToString() => string.Join(' ', Tasks);
}
