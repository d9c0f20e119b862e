using FastLog.Coordination.Runtime;

namespace FastLog.Coordination.Consumer;

/// <summary>
/// A decision that is not made yet: the records that it would write, and a copy of the group's state as it would be
/// after them. Nothing is written before <see cref="Commit"/>, so the request may still be refused.
/// </summary>
internal sealed class GroupDraft(GroupState state)
{
    private readonly List<CoordinatorRecord> _records = [];
    private readonly List<Action<Turn>> _writtenFirst = [];

    /// <summary>The group as it will be.</summary>
    public GroupState State { get; } = state;

    public string GroupId => State.GroupId;

    public void Write(CoordinatorRecord record)
    {
        State.Apply(record);
        _records.Add(record);
    }

    /// <summary>
    /// Runs at the commit, before this group's records are written: for the tombstones of the group that it replaces,
    /// and for whatever else must not happen if the request is refused.
    /// </summary>
    public void WriteFirst(Action<Turn> write) => _writtenFirst.Add(write);

    public void Commit(Turn turn)
    {
        foreach (var write in _writtenFirst)
        {
            write(turn);
        }

        foreach (var record in _records)
        {
            turn.Write(record);
        }
    }
}
