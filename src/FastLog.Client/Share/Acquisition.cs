namespace FastLog.Client.Share;

/// <summary>What the records have in common that one fetch acquired from one partition.</summary>
/// <param name="Pending">Takes their acknowledgements.</param>
/// <param name="Generation">Which share session with that broker acquired them; its locks end with it.</param>
/// <param name="Partition">Where they are stored.</param>
/// <param name="LockDurationMs">How long the broker locks them.</param>
internal sealed record Acquisition(
    PendingAcknowledgements Pending, int Generation, SharePartition Partition, int LockDurationMs);
