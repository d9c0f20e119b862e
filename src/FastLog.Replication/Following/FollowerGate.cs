using FastLog.Storage;

namespace FastLog.Replication;

/// <summary>
/// The lock of a follower's state. Fetchers and the metadata need it, so a writer leaves it for each call that may wait
/// for the disk. That writer holds <see cref="PartitionLog.Writes"/>, which keeps other such writers out.
/// </summary>
internal sealed class FollowerGate
{
    private readonly Lock _lock = new();

    /// <summary>Whether a writer has left in the middle of its work. Nobody else may change the log meanwhile, or tell
    /// others where it ends.</summary>
    public bool IsAtDisk { get; private set; }

    public Lock.Scope Enter() => _lock.EnterScope();

    /// <summary>Lets others in until the scope ends. They may stop the follower.</summary>
    public Absence LeaveForDisk()
    {
        IsAtDisk = true;
        _lock.Exit();
        return new(this);
    }

    internal readonly ref struct Absence(FollowerGate gate)
    {
        public void Dispose()
        {
            gate._lock.Enter();
            gate.IsAtDisk = false;
        }
    }
}
