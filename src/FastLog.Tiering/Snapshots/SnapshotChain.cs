namespace FastLog.Tiering.Snapshots;

/// <summary>The newest snapshot among the objects of a partition. Pure.</summary>
/// <param name="Parts">Its parts in order. Behind a missing part it has only the later ones, because an earlier one
/// may hold values that were replaced.</param>
public sealed record SnapshotChain(IReadOnlyList<SnapshotPart> Parts)
{
    /// <summary>What it lacks; null when it is whole.</summary>
    public string? Missing => Parts switch
    {
        [] => "there is no snapshot",
        [{ FirstOffset: > 0 and var first }, ..] => $"the part that ends at offset {first} is missing",
        [.., { IsLast: false, EndOffset: var end }] => $"the parts from offset {end} on are missing",
        _ => null,
    };

    /// <summary>Finds it by the names in the partition's folder.</summary>
    public static SnapshotChain Choose(IEnumerable<string> names)
    {
        var found = names
            .Select(name => SnapshotPart.Parse(name) is { } part && name.EndsWith(part.Name, StringComparison.Ordinal)
                ? part
                : null)
            .OfType<SnapshotPart>()
            .ToList();
        var newest = found.MaxBy(part => (part.IsLast, part.Rank, part.EndOffset, part.StartOffset));
        var byEnd = found.Where(part => !part.IsLast && part.Rank == newest!.Rank && part.FirstOffset < part.EndOffset)
            .ToLookup(part => part.EndOffset);
        var parts = new Stack<SnapshotPart>();
        for (var part = newest; part is not null; part = byEnd[part.FirstOffset].FirstOrDefault())
        {
            parts.Push(part);
        }

        return new SnapshotChain([.. parts]);
    }
}
