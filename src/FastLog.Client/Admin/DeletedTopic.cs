namespace FastLog.Client;

/// <summary>A deleted topic that FastLog keeps, so that it can be restored.</summary>
/// <param name="Name">The name that it had. Other topics may have it too, deleted ones or a new one.</param>
/// <param name="Id">The id that it had.</param>
/// <param name="PartitionsCount">How many partitions it has.</param>
/// <param name="ReplicationFactor">How many replicas the first of them has.</param>
/// <param name="SizeInBytes">What it takes on the disks of all running brokers.</param>
/// <param name="DeletedMs">When it was deleted, in milliseconds since 1970.</param>
/// <param name="ExpiresMs">When it is erased, unless a disk needs the space earlier.</param>
/// <param name="Problem">Why it cannot be restored now; null when it can.</param>
public sealed record DeletedTopic(
    string Name,
    Guid Id,
    int PartitionsCount,
    short ReplicationFactor,
    long SizeInBytes,
    long DeletedMs,
    long ExpiresMs,
    string? Problem);
