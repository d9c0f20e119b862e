using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace FastLog.Storage;

/// <summary>One remembered batch of a producer.</summary>
/// <param name="LastSequence">Sequence of its last record.</param>
/// <param name="LastOffset">Offset of its last record.</param>
/// <param name="OffsetDelta">Number of its records less one.</param>
/// <param name="TimestampMs">Its largest timestamp.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct ProducerBatch(int LastSequence, long LastOffset, int OffsetDelta, long TimestampMs)
{
    public int FirstSequence => Records.RecordBatchHeader.DecrementSequence(LastSequence, OffsetDelta);

    public long FirstOffset => LastOffset - OffsetDelta;
}

/// <summary>The newest five batches of a producer: as many as a client may have in flight.</summary>
public struct ProducerBatches
{
    public const int Capacity = 5;

    // Before the slots, so that they share a cache line with the rest of their producer.
    private int _newest;
    private int _count;
    private Slots _slots;

    public int Count { readonly get => _count; private set => _count = value; }

    public readonly ProducerBatch Newest => _slots[_newest];

    public readonly ProducerBatch Oldest => _slots[(_newest - Count + 1 + Capacity) % Capacity];

    /// <summary>Puts a batch before the oldest one, if there is room.</summary>
    public void AddOldest(in ProducerBatch batch)
    {
        if (Count < Capacity)
            _slots[(_newest - Count++ + Capacity) % Capacity] = batch;
    }

    public void Add(in ProducerBatch batch)
    {
        _newest = Count == 0 ? 0 : (_newest + 1) % Capacity;
        _slots[_newest] = batch;
        Count = Math.Min(Count + 1, Capacity);
    }

    public void Clear() => Count = 0;

    public readonly bool TryFind(int firstSequence, int lastSequence, out ProducerBatch found)
    {
        for (int age = 0; age < Count; age++)
        {
            found = _slots[(_newest - age + Capacity) % Capacity];
            if (found.FirstSequence == firstSequence && found.LastSequence == lastSequence)
                return true;
        }
        found = default;
        return false;
    }

    public readonly ProducerBatch? NewestBefore(long offset)
    {
        for (int age = 0; age < Count; age++)
        {
            if (_slots[(_newest - age + Capacity) % Capacity] is var batch && batch.LastOffset < offset)
                return batch;
        }
        return null;
    }

    [InlineArray(Capacity)]
    private struct Slots
    {
        private ProducerBatch _first;
    }
}
