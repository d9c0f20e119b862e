using System.Collections.Immutable;

namespace FastLog.Metadata.Images;

/// <summary>Reads a part of a sorted set without passing what comes before it.</summary>
internal static class SortedSets
{
    /// <summary>The items that are not less than one, which need not be in the set.</summary>
    public static IEnumerable<T> From<T>(this ImmutableSortedSet<T> set, T first)
    {
        var found = set.IndexOf(first);
        for (var index = found < 0 ? ~found : found; index < set.Count; index++)
        {
            yield return set[index];
        }
    }
}
