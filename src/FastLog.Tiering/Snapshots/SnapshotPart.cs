using System.Globalization;

namespace FastLog.Tiering.Snapshots;

/// <summary>One object of a partition's snapshot: the committed batches of a range. Its name says all this.</summary>
/// <param name="Epoch">The leader epoch in which the snapshot was begun.</param>
/// <param name="Generation">Counts the partition's snapshots.</param>
/// <param name="FirstOffset">Where the part before it ends; 0 for the first one.</param>
/// <param name="EndOffset">Where it ends.</param>
/// <param name="StartOffset">Where the log started when it was written.</param>
/// <param name="Crc">CRC-32C of its bytes.</param>
/// <param name="IsLast">It ends the snapshot, and is replaced when the log grows.</param>
public sealed record SnapshotPart(
    int Epoch, long Generation, long FirstOffset, long EndOffset, long StartOffset, uint Crc, bool IsLast)
{
    /// <summary>The same for all parts of a snapshot, and higher for a later one.</summary>
    public (int Epoch, long Generation) Rank => (Epoch, Generation);

    /// <summary>Its name in the partition's folder.</summary>
    public string Name => string.Create(
        CultureInfo.InvariantCulture,
        $"{Epoch}-{Generation}-{FirstOffset:D20}-{EndOffset:D20}-{StartOffset}-{Crc}{(IsLast ? ".last" : "")}.log");

    /// <summary>Whether a whole snapshot that ends with this part makes another part needless.</summary>
    public bool Replaces(SnapshotPart other) => other.Rank == Rank
        ? other.IsLast && (other.EndOffset, other.StartOffset).CompareTo((EndOffset, StartOffset)) < 0
        : other.Rank.CompareTo(Rank) < 0;

    /// <summary>The part that a name belongs to, be it that of an unfinished write; null for any other name.</summary>
    public static SnapshotPart? Parse(string name)
    {
        var words = name[(name.LastIndexOf('/') + 1)..].Split('.');
        var numbers = Array.ConvertAll(
            words[0].Split('-'),
            word => long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : -1);
        return numbers is [var epoch, var generation, var first, var end, var start, var crc] && numbers.Min() >= 0
            ? new SnapshotPart((int)epoch, generation, first, end, start, (uint)crc, words is [_, "last", ..])
            : null;
    }
}
