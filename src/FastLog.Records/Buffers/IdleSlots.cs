namespace FastLog.Records;

/// <summary>Keeps a fixed number of things for reuse, without a lock. Each CPU looks at a slot of its own first.
/// </summary>
internal sealed class IdleSlots<T>(int count)
    where T : class
{
    private readonly T?[] _slots = new T?[count];

    /// <summary>Takes one out; null if there is none.</summary>
    public T? Take()
    {
        var cpu = Thread.GetCurrentProcessorId();
        for (var i = 0; i < _slots.Length; i++)
        {
            ref var slot = ref _slots[(cpu + i) % _slots.Length];
            if (slot is not null && Interlocked.Exchange(ref slot, null) is { } idle)
            {
                return idle;
            }
        }

        return null;
    }

    /// <summary>Keeps one, unless all slots are full.</summary>
    public bool TryKeep(T idle)
    {
        var cpu = Thread.GetCurrentProcessorId();
        for (var i = 0; i < _slots.Length; i++)
        {
            ref var slot = ref _slots[(cpu + i) % _slots.Length];
            if (slot is null && Interlocked.CompareExchange(ref slot, idle, null) is null)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Leaves all to the collector.</summary>
    public void Clear()
    {
        for (var i = 0; i < _slots.Length; i++)
        {
            Volatile.Write(ref _slots[i], null);
        }
    }
}
