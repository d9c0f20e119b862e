using Microsoft.Extensions.ObjectPool;

namespace FastLog.Network;

/// <summary>Pools of objects, which all threads share without a lock.</summary>
public static class ObjectPools
{
    /// <summary>A pool that keeps at most so many free objects, and leaves others to the collector.</summary>
    public static ObjectPool<T> Of<T>(Func<T> create, int keptMax)
        where T : class => new DefaultObjectPool<T>(new Policy<T>(create), keptMax);

    private sealed class Policy<T>(Func<T> create) : PooledObjectPolicy<T>
        where T : class
    {
        public override T Create() => create();

        public override bool Return(T obj) => true;
    }
}
