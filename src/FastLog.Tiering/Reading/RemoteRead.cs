using FastLog.Metadata.Images;
using FastLog.Storage;

namespace FastLog.Tiering.Reading;

/// <summary>How a look into the store has ended.</summary>
public enum RemoteStatus
{
    /// <summary>It has its answer.</summary>
    Found,

    /// <summary>The answer needs a download: its waiter hears when to ask again.</summary>
    Pending,

    /// <summary>An object is damaged or gone.</summary>
    Damaged,

    /// <summary>No segment has what is asked for: the local log is next.</summary>
    Beyond,
}

/// <summary>Who reads what.</summary>
/// <param name="Log">The partition's segments.</param>
/// <param name="Partition">Its index.</param>
/// <param name="Waiter">Hears of downloads.</param>
public readonly record struct RemoteSource(RemoteLog Log, int Partition, IDownloadWaiter Waiter);

/// <summary>Whole batches from the store.</summary>
/// <param name="Status">Whether there are any.</param>
/// <param name="Chunk">Where they lie, to be disposed once; null without bytes.</param>
/// <param name="Position">Where they begin in it.</param>
/// <param name="SizeInBytes">Their bytes.</param>
/// <param name="NextOffset">Where the next read goes on.</param>
/// <param name="Aborted">The aborted transactions that reach into them; null for none.</param>
public readonly record struct RemoteRead(
    RemoteStatus Status,
    DownloadedChunk? Chunk = null,
    int Position = 0,
    int SizeInBytes = 0,
    long NextOffset = 0,
    List<AbortedTransaction>? Aborted = null);
