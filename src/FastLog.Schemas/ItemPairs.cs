namespace FastLog.Schemas;

/// <summary>Finds out which item of a list each item of its edited version was.</summary>
internal static class ItemPairs
{
    /// <summary>Comparing each with each is quadratic, so only this many changed items are compared.</summary>
    private const int ComparedMax = 100;

    /// <summary>For each item after the edit, its index before; null for one that was added.</summary>
    public static int?[] Of(IReadOnlyList<string> before, IReadOnlyList<string> after)
    {
        var pairs = new int?[after.Count];
        var free = new SortedSet<int>(Enumerable.Range(0, before.Count));

        // Equal texts may stand for different bytes, so items that kept their place come first.
        var headCount = before.Zip(after).TakeWhile(both => both.First == both.Second).Count();
        foreach (var at in Open())
        {
            var was = at < headCount ? at : at + before.Count - after.Count;
            if (was >= 0 && before[was] == after[at])
            {
                Pair(at, was);
            }
        }

        var alike = free.GroupBy(was => before[was]).ToDictionary(same => same.Key, same => new Queue<int>(same));
        foreach (var at in Open())
        {
            if (alike.TryGetValue(after[at], out var same) && same.TryDequeue(out var was))
            {
                Pair(at, was);
            }
        }

        var open = Open();
        var changed = open.Count == free.Count
            ? open.Zip(free)
            : from at in open.Take(ComparedMax)
              from was in free.Take(ComparedMax)
              orderby LikenessOf(before[was], after[at]) descending
              select (at, was);
        foreach (var (at, was) in changed.ToList())
        {
            Pair(at, was);
        }

        return pairs;

        List<int> Open() => [.. Enumerable.Range(0, after.Count).Where(at => pairs[at] is null)];

        void Pair(int at, int was) => pairs[at] ??= free.Remove(was) ? was : null;
    }

    private static int LikenessOf(string one, string other)
    {
        var (head, tail) = (one.AsSpan().CommonPrefixLength(other), 0);
        while (head + tail < Math.Min(one.Length, other.Length) && one[^(tail + 1)] == other[^(tail + 1)])
        {
            tail++;
        }

        return head + tail;
    }
}
