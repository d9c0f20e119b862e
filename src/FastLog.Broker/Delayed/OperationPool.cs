using FastLog.Network;
using Microsoft.Extensions.ObjectPool;

namespace FastLog.Broker.Delayed;

/// <summary>Keeps finished operations for reuse, and counts the others.</summary>
public sealed class OperationPool<T>
    where T : class
{
    private readonly ObjectPool<T> _kept;
    private int _rentedCount;

    public OperationPool(Func<OperationPool<T>, T> create) => _kept = ObjectPools.Of(() => create(this), keptMax: 1024);

    /// <summary>Operations that are rented at present: requests being worked on or waiting.</summary>
    public int RentedCount => Volatile.Read(ref _rentedCount);

    /// <summary>A kept operation, or a new one.</summary>
    public T Rent()
    {
        Interlocked.Increment(ref _rentedCount);
        return _kept.Get();
    }

    /// <summary>Keeps the operation, or lets it go when enough are kept.</summary>
    public void Return(T operation)
    {
        _kept.Return(operation);
        Interlocked.Decrement(ref _rentedCount);
    }
}
