using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Snapshots;

/// <summary>What the snapshot that wrote a manifest did to a file. The numbers are stored.</summary>
internal enum EntryStatus
{
    Existing = 0,
    Added = 1,
    Deleted = 2,
}

/// <summary>
/// A data file in a manifest. Its sequence number decides which of other engines' deletes apply to it, and so must
/// stay the same when the entry moves to another manifest.
/// </summary>
internal sealed record ManifestEntry(
    EntryStatus Status, long SnapshotId, long SequenceNumber, long? FileSequenceNumber, DataFile File)
{
    public bool IsLive => Status != EntryStatus.Deleted;
}
