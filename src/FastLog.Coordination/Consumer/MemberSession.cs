using FastLog.Coordination.Assignors;
using FastLog.Coordination.Runtime;

namespace FastLog.Coordination.Consumer;

/// <summary>
/// Until when the coordinator waits for a member's next request, and for it to do what it was told to do.
/// </summary>
/// <param name="deadlines">The shard's deadlines.</param>
/// <param name="onSilent">The member sent nothing for its session timeout.</param>
/// <param name="onSlow">The member did not do in time what it was told to do.</param>
internal sealed class MemberSession(DeadlineQueue deadlines, Action<Turn> onSilent, Action<Turn> onSlow)
{
    private readonly Deadline _alive = new(deadlines, onSilent);
    private readonly Deadline _rebalanced = new(deadlines, onSlow);
    private int? _revocationEpoch;
    private int? _retoldEpoch;

    /// <summary>When the session ends unless the member sends a request before.</summary>
    public long? SilentAtMs => _alive.AtMs;

    /// <summary>The member has sent a request.</summary>
    public void KeepAlive(long untilMs) => _alive.Set(untilMs);

    /// <summary>Sets until when the member must have done what it was told to do, unless that is set already.</summary>
    public void Await(long untilMs)
    {
        if (_rebalanced.AtMs is null)
        {
            _rebalanced.Set(untilMs);
        }
    }

    /// <summary>The member did what it was told to, or need not do it any more.</summary>
    public void AwaitNothing()
    {
        _rebalanced.Clear();
        _revocationEpoch = null;
    }

    /// <summary>
    /// Sets until when the member must have given partitions up: once for each time that it is told to.
    /// </summary>
    public void AwaitRevocation<TSet>(CurrentAssignment<TSet> current, long untilMs)
        where TSet : class, IAssignedSet<TSet>
    {
        if (current.State != MemberState.UnrevokedPartitions)
        {
            AwaitNothing();
        }
        else if (_revocationEpoch != current.MemberEpoch)
        {
            _revocationEpoch = current.MemberEpoch;
            _rebalanced.Set(untilMs);
        }
    }

    /// <summary>
    /// Whether the member may be told again of partitions that it does not know it has. That is so only once for each
    /// target: a client that cannot take its partitions must then give them up like any other.
    /// </summary>
    public bool TryRetell(int targetEpoch)
    {
        var isFirst = _retoldEpoch != targetEpoch;
        _retoldEpoch = targetEpoch;
        return isFirst;
    }

    public void Close()
    {
        _alive.Clear();
        AwaitNothing();
    }
}
