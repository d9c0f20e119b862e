namespace FastLog.Coordination.Share;

/// <summary>
/// The states of offsets, as sorted batches that do not overlap. Of two states for one offset the more advanced one
/// stays, so writes may be repeated and may overtake each other. Finished neighbours become one batch, so the size
/// depends only on the number of unfinished records.
/// </summary>
internal sealed class StateBatchSet
{
    private readonly List<StateBatch> _batches = [];
    private readonly List<StateBatch> _merged = [];

    /// <summary>The states of both lists together, from an offset on.</summary>
    public static StateBatch[] Merge(IEnumerable<StateBatch> some, IEnumerable<StateBatch> others, long startOffset)
    {
        var set = new StateBatchSet();
        foreach (var batch in some.Concat(others))
        {
            set.Add(batch);
        }

        return set.TakeFrom(startOffset);
    }

    public bool IsEmpty => _batches.Count == 0;

    public void Add(StateBatch batch)
    {
        if (IsEmpty || _batches[^1].LastOffset < batch.FirstOffset)
        {
            Append(_batches, batch, batch.FirstOffset, batch.LastOffset);
            return;
        }

        var (first, last) = (batch.FirstOffset, batch.LastOffset);
        var from = IndexOf(first - 1);
        var (to, next) = (from, first);
        _merged.Clear();
        for (; to < _batches.Count && _batches[to].FirstOffset <= last + 1; to++)
        {
            var old = _batches[to];
            var advanced = ProgressOf(batch) > ProgressOf(old) ? batch : old;
            Append(_merged, old, old.FirstOffset, Math.Min(old.LastOffset, first - 1));
            Append(_merged, batch, next, old.FirstOffset - 1);
            Append(_merged, advanced, Math.Max(old.FirstOffset, first), Math.Min(old.LastOffset, last));
            Append(_merged, old, last + 1, old.LastOffset);
            next = old.LastOffset + 1;
        }

        Append(_merged, batch, next, last);
        _batches.RemoveRange(from, to - from);
        _batches.InsertRange(from, _merged);
    }

    /// <summary>Empties the set, and returns what it had from an offset on.</summary>
    public StateBatch[] TakeFrom(long startOffset)
    {
        _batches.RemoveRange(0, IndexOf(startOffset));
        var taken = _batches.ToArray();
        _batches.Clear();
        if (taken.Length > 0 && taken[0].FirstOffset < startOffset)
        {
            taken[0] = taken[0] with { FirstOffset = startOffset };
        }

        return taken;
    }

    private static int ProgressOf(StateBatch batch) =>
        batch.IsFinished ? int.MaxValue
        : batch.State == DeliveryState.Archiving ? short.MaxValue + 1 + batch.DeliveryCount
        : batch.DeliveryCount;

    private static void Append(List<StateBatch> batches, StateBatch state, long first, long last)
    {
        if (first > last)
        {
            return;
        }

        if (batches is [.., var before] && before.LastOffset + 1 == first && ProgressOf(before) == ProgressOf(state))
        {
            var common = before.State == state.State ? state.State : DeliveryState.Archived;
            batches[^1] = new(before.FirstOffset, last, common, Math.Max(before.DeliveryCount, state.DeliveryCount));
        }
        else
        {
            batches.Add(state with { FirstOffset = first, LastOffset = last });
        }
    }

    /// <summary>The first batch that ends at the offset or later.</summary>
    private int IndexOf(long offset)
    {
        var (low, high) = (0, _batches.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _batches[middle].LastOffset < offset ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
