using System.Globalization;
using FastLog.Metadata.Images;

namespace FastLog.Tiering.Objects;

/// <summary>What a name in a partition's folder tells of its object.</summary>
/// <param name="FirstOffset">Where its segment begins, or the start that it marks.</param>
/// <param name="EndOffset">Where its segment ends; the same as the first offset for the mark of a start.</param>
/// <param name="LeaderEpoch">The epoch of the leader that wrote it.</param>
/// <param name="SegmentId">Its segment's id; empty for the mark of a start.</param>
public readonly record struct ObjectName(long FirstOffset, long EndOffset, int LeaderEpoch, Guid SegmentId)
{
    /// <summary>What the names of a segment's objects tell.</summary>
    public static ObjectName Of(in RemoteSegment segment) =>
        new(segment.FirstOffset, segment.EndOffset, segment.LeaderEpoch, segment.Id);
}

/// <summary>The names of a partition's objects. They sort by offset.</summary>
/// <param name="Folder">The topic's folder.</param>
/// <param name="Partition">Index of the partition.</param>
public readonly record struct ObjectNames(RemoteFolder Folder, int Partition)
{
    /// <summary>Ends the name of a segment's batches.</summary>
    public const string Log = ".log";

    /// <summary>Ends the name of its <see cref="SegmentIndexes"/>.</summary>
    public const string Indexes = ".indexes";

    /// <summary>Ends the name of its <see cref="SegmentManifest"/>.</summary>
    public const string Manifest = ".manifest";

    /// <summary>Ends the name of an empty object that marks where the partition starts.</summary>
    public const string Start = ".start";

    /// <summary>What all names begin with.</summary>
    public string Prefix => string.Create(CultureInfo.InvariantCulture, $"{Folder.Prefix}{Partition}/");

    /// <summary>What a name tells; null when no broker gives such a name.</summary>
    public static ObjectName? Parse(string name) =>
        name[(name.LastIndexOf('/') + 1)..].Split('.')[0].Split('-') is [var first, var end, var epoch, var id]
        && long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var firstOffset)
        && long.TryParse(end, NumberStyles.None, CultureInfo.InvariantCulture, out var endOffset)
        && int.TryParse(epoch, NumberStyles.None, CultureInfo.InvariantCulture, out var leaderEpoch)
        && Guid.TryParseExact(id, "N", out var segmentId)
            ? new ObjectName(firstOffset, endOffset, leaderEpoch, segmentId)
            : null;

    /// <summary>The name of one of a segment's objects.</summary>
    public string Of(in RemoteSegment segment, string suffix) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Prefix}{segment.FirstOffset:D20}-{segment.EndOffset:D20}-{segment.LeaderEpoch}-{segment.Id:N}{suffix}");

    /// <summary>The name of the mark of a start.</summary>
    public string OfStart(long offset) => Of(new RemoteSegment { FirstOffset = offset, EndOffset = offset }, Start);
}
