using System.Globalization;
using System.Numerics;

namespace FastLog.Operations.Mirrors;

/// <summary>Whose the offsets are that a group has here in one topic. A sync that has been away tells by it a group
/// that was reset or deleted at the source from one that has moved here. It does not change with every commit.
/// </summary>
/// <param name="Kind">What the sync last saw.</param>
/// <param name="Digest">Of the source's offsets, while these rest.</param>
internal readonly record struct GroupNote(GroupNote.Seen Kind, uint Digest = 0)
{
    public enum Seen
    {
        /// <summary>It has never had members here, and commits at the source.</summary>
        Copied,

        /// <summary>It has run here before, and commits at the source.</summary>
        Busy,

        /// <summary>It rests on both sides.</summary>
        Resting,

        /// <summary>It has run here since it last committed at the source.</summary>
        Moved,
    }

    public static string NameOf(string topic, string group) => $"{topic}/{group}";

    public static GroupNote Parse(string? text) => text?.Split(' ') is [var kind, var digest]
        && Enum.TryParse<Seen>(kind, out var seen) && uint.TryParse(digest, CultureInfo.InvariantCulture, out var sum)
            ? new(seen, sum)
            : default;

    /// <summary>By topic: a checksum of a group's offsets.</summary>
    public static Dictionary<string, uint> DigestsOf(GroupPositions? group) => (group?.Offsets.AsEnumerable() ?? [])
        .OrderBy(pair => pair.Key.Partition)
        .AggregateBy(pair => pair.Key.Topic, 1u, (sum, pair) => BitOperations.Crc32C(sum, (ulong)pair.Value.Offset))
        .ToDictionary();

    /// <summary>Whether the source's offsets count even where they are lower than those here.</summary>
    public bool LivesAtSource(uint source, bool hasRunHere) =>
        Kind == Seen.Copied ? !hasRunHere : Kind == Seen.Busy || Digest != source;

    /// <summary>Whether the offsets here are known to be the mirror's, and so go when the source's do.</summary>
    public bool IsMereCopy(uint here) => Kind == Seen.Resting && Digest == here;

    /// <summary>The note after a look.</summary>
    /// <param name="source">The digest at the source.</param>
    /// <param name="isBusy">Whether the look before saw another.</param>
    /// <param name="hasRunHere">Whether the group has had members here.</param>
    /// <param name="readsHere">Whether it has some now, or is further here.</param>
    public GroupNote Next(uint source, bool isBusy, bool hasRunHere, bool readsHere) =>
        isBusy ? new(hasRunHere ? Seen.Busy : Seen.Copied)
        : readsHere || (Kind == Seen.Moved && Digest == source) ? new(Seen.Moved, source)
        : new(Seen.Resting, source);

    public override string ToString() => $"{Kind} {Digest}";
}
