using FastLog.Metadata.Images;
using FastLog.Tiering.Objects;

namespace FastLog.Tiering.Reading;

/// <summary>Who has to ask again when a download has ended.</summary>
public interface IDownloadWaiter
{
    /// <summary>Some download has ended, or there is room for one. No lock is held.</summary>
    void OnDownloaded();
}

/// <summary>What is downloaded at once: a chunk of a segment, or without one the segment's indexes.</summary>
public readonly record struct Piece(ObjectNames Names, RemoteSegment Segment, Chunk? Chunk = null)
{
    public (Guid SegmentId, int Position) Key => (Segment.Id, Chunk?.Position ?? -1);

    public string Name => Names.Of(Segment, Chunk is null ? ObjectNames.Indexes : ObjectNames.Log);
}

/// <summary>What the cache has of a piece: its indexes, its chunk with a reference, or nothing yet.</summary>
/// <param name="Indexes">The indexes.</param>
/// <param name="Chunk">The chunk.</param>
/// <param name="IsDamaged">The last try found the object damaged, unreadable or gone.</param>
internal readonly record struct Downloaded(SegmentIndexes? Indexes, DownloadedChunk? Chunk, bool IsDamaged);

/// <summary>An entry of the <see cref="DownloadCache"/>, whose lock guards it.</summary>
internal sealed class Download(Piece piece)
{
    public Piece Piece => piece;

    public Downloaded Result { get; set; }

    public long SizeInBytes { get; set; }

    public bool IsRunning { get; set; }

    /// <summary>A reader has asked for it, and not only read-ahead.</summary>
    public bool IsNeeded { get; set; }

    /// <summary>The last reader has come to its end.</summary>
    public bool IsSpent { get; set; }

    public long UsedMs { get; set; }

    public int BackoffMs { get; set; }

    public long RetryAtMs { get; set; }

    public bool IsThere => Result.Indexes is not null || Result.Chunk is not null;
}
