using System.Globalization;

namespace FastLog.Storage.Segments;

/// <summary>
/// What the indexes of a segment held when a producer snapshot was taken within it. Indexes carry no checksum and may
/// lose entries in a crash, so only this lets a start skip the batches below the snapshot.
/// <para>The mark is the name of an empty file, which costs no write and cannot be torn. It counts only beside its
/// snapshot: Kafka and earlier releases ignore the mark, but they delete the snapshot when they truncate below it.
/// </para>
/// </summary>
/// <param name="Offset">That of the snapshot.</param>
/// <param name="SegmentOffset">The base offset of the segment. A mark may outlast it, and proves nothing of another.
/// </param>
/// <param name="AbortsChecksum">The checksum of that segment's transaction index.</param>
/// <param name="MaxTimestampMs">The largest timestamp in that segment.</param>
public readonly record struct IndexMark(long Offset, long SegmentOffset, long AbortsChecksum, long MaxTimestampMs)
{
    private const string Suffix = ".indexed";

    public string Name =>
        SegmentNames.Of(Offset, ".")
        + SegmentNames.Of(SegmentOffset, $".{AbortsChecksum:x}.{MaxTimestampMs:x}{Suffix}");

    /// <summary>The marks among the names of a log's files, oldest first.</summary>
    public static List<IndexMark> Among(IEnumerable<string> names) =>
        [.. names.Select(Parse).OfType<IndexMark>().OrderBy(mark => mark.Offset)];

    /// <summary>Null for the name of any other file.</summary>
    public static IndexMark? Parse(string name) =>
        name.EndsWith(Suffix, StringComparison.Ordinal)
        && name.Split('.') is [var snapshot, var segment, var aborts, var time, _]
        && SegmentNames.TryParse(snapshot, suffix: "", out var offset)
        && SegmentNames.TryParse(segment, suffix: "", out var segmentOffset)
        && long.TryParse(aborts, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var checksum)
        && long.TryParse(time, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var timestampMs)
            ? new IndexMark(offset, segmentOffset, checksum, timestampMs)
            : null;
}
