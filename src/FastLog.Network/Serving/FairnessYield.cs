using System.Runtime.CompilerServices;
using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Network;

/// <summary>
/// Awaiting it ends a loop's turn on a thread that others wait for, such as one that watches sockets
/// (<see cref="SocketCompletions"/>). The loop goes on in the pool, where it must not wait for a disk either.
/// </summary>
/// <remarks>Each loop has one of its own, which keeps the continuation, so yielding allocates nothing.</remarks>
internal sealed class FairnessYield : IThreadPoolWorkItem, ICriticalNotifyCompletion
{
    private Action? _continuation;

    /// <summary>Whether a loop that is on the pool already lets the work go first that waits there.</summary>
    public bool YieldsInPool { get; init; }

    /// <summary>Whether there is nothing to be done.</summary>
    public bool IsCompleted => !YieldsInPool && NodeEnvironment.Current.IsOnPool;

    /// <summary>For the compiler's await.</summary>
    public FairnessYield GetAwaiter() => this;

    /// <summary>For the compiler's await.</summary>
    public void GetResult()
    {
    }

    /// <inheritdoc/>
    public void OnCompleted(Action continuation) => UnsafeOnCompleted(continuation);

    /// <inheritdoc/>
    public void UnsafeOnCompleted(Action continuation)
    {
        Invariant.Check(_continuation is null, "a yield is awaited by one loop at a time");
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
