namespace FastLog.Broker.Lag;

/// <summary>
/// A few values that change in place. Each watched offset has some, and a new array at each reading would live long
/// enough to reach the oldest generation. It takes no more room than it needs. A mutable struct: do not copy it.
/// </summary>
internal struct ShortList<T>
    where T : struct
{
    private const int RoomKeptMax = 2;

    private T[]? _items;
    private int _count;

    public readonly ReadOnlySpan<T> Items => _items.AsSpan(0, _count);

    public void Add(T item)
    {
        if (_items is null || _count == _items.Length)
        {
            Array.Resize(ref _items, _count + 1);
        }

        _items[_count++] = item;
    }

    public void RemoveLast() => _count--;

    public void RemoveFirst(int count)
    {
        Items[count..].CopyTo(_items);
        _count -= count;
    }

    /// <summary>Also gives back the room of a list that was long.</summary>
    public void Clear() => (_items, _count) = (_items?.Length > RoomKeptMax ? null : _items, 0);
}
