namespace FastLog.Metadata.Images;

/// <summary>A run of whole batches that lies in the object store.</summary>
/// <param name="Id">Tells it from every other attempt to upload the same offsets.</param>
/// <param name="FirstOffset">Where it begins.</param>
/// <param name="EndOffset">Where the next one begins.</param>
/// <param name="SizeInBytes">Bytes of its batches.</param>
/// <param name="MaxTimestampMs">The largest timestamp of its records; without any, when it was last written.</param>
/// <param name="LeaderEpoch">The epoch of the leader that uploaded it.</param>
public readonly record struct RemoteSegment(
    Guid Id, long FirstOffset, long EndOffset, int SizeInBytes, long MaxTimestampMs, int LeaderEpoch);
