using FastLog.Coordination.Runtime;
using FastLog.Platform.Memory;

namespace FastLog.Coordination;

/// <summary>The groups of a shard, by their ids.</summary>
public sealed class GroupTable
{
    private readonly Dictionary<string, Group> _groups = new(StringComparer.Ordinal);

    /// <summary>Every group, in no particular order; not to be changed while it is walked.</summary>
    public IReadOnlyCollection<Group> All => _groups.Values;

    /// <summary>What they take of the heap, without their members.</summary>
    public StateTally Tally { get; } = new();

    /// <summary>The group of that id, or null.</summary>
    /// <param name="id">A group's id.</param>
    public Group? Find(string id) => _groups.GetValueOrDefault(id);

    /// <summary>Adds a group, in place of one of the same id if there is one.</summary>
    /// <param name="group">The group.</param>
    public void Put(Group group)
    {
        ArgumentNullException.ThrowIfNull(group);
        Tally.Add(group.Id, _groups.ContainsKey(group.Id) ? 0 : StateCosts.OfGroup(group.Id));
        _groups[group.Id] = group;
    }

    /// <summary>Removes this very group; one that has taken its place stays.</summary>
    /// <param name="group">The group.</param>
    public void Remove(Group group)
    {
        ArgumentNullException.ThrowIfNull(group);
        if (_groups.TryGetValue(group.Id, out var found) && ReferenceEquals(found, group))
        {
            _groups.Remove(group.Id);
            Tally.Add(group.Id, -StateCosts.OfGroup(group.Id));
        }
    }

    /// <summary>Whether a group exists, or the turn's client may make it. A new one also pays for the table of its
    /// first topic's offsets, which no commit asks room for.</summary>
    internal bool HasRoomFor(Turn turn, string id) =>
        _groups.ContainsKey(id)
        || turn.TryKeep(StateKind.Groups, id, StateCosts.OfGroup(id) + StateCosts.OfOffsetsTopic(""));
}
