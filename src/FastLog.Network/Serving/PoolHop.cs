using System.Runtime.CompilerServices;
using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Network;

/// <summary>
/// Awaiting it moves a loop to a thread of the pool; one that is there stays, by default. A loop hops before work that
/// takes long or may wait for the disk: on a thread that watches sockets, all these would wait along
/// (<see cref="SocketCompletions"/>).
/// </summary>
/// <remarks>Each loop has a hop of its own, which keeps the continuation: so a hop allocates nothing.</remarks>
internal sealed class PoolHop : IThreadPoolWorkItem, ICriticalNotifyCompletion
{
    private Action? _continuation;

    /// <summary>Whether a loop that is on the pool already lets the work go first that waits there.</summary>
    public bool YieldsInPool { get; init; }

    /// <summary>Whether there is nothing to be done.</summary>
    public bool IsCompleted => !YieldsInPool && NodeEnvironment.Current.IsOnPool;

    /// <summary>For the compiler's await.</summary>
    public PoolHop GetAwaiter() => this;

    /// <summary>For the compiler's await.</summary>
    public void GetResult()
    {
    }

    /// <inheritdoc/>
    public void OnCompleted(Action continuation) => UnsafeOnCompleted(continuation);

    /// <inheritdoc/>
    public void UnsafeOnCompleted(Action continuation)
    {
        Invariant.Check(_continuation is null, "a hop is awaited by one loop at a time");
        _continuation = continuation;
        NodeEnvironment.Current.Queue(this);
    }

    /// <summary>Goes on; called by the thread pool.</summary>
    public void Execute()
    {
        Action continuation = _continuation!;
        _continuation = null;
        continuation();
    }
}
