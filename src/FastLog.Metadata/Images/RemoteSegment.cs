using System.Text.Json.Serialization;

namespace FastLog.Metadata.Images;

/// <summary>A run of whole batches that lies in the object store.</summary>
/// <param name="Id">Tells it from every other attempt to upload the same offsets.</param>
/// <param name="FirstOffset">Where it begins.</param>
/// <param name="EndOffset">Where the next one begins.</param>
/// <param name="SizeInBytes">Bytes of its batches.</param>
/// <param name="MaxTimestampMs">The largest timestamp of its records; without any, when it was last written.</param>
/// <param name="LeaderEpoch">The epoch of the leader that uploaded it.</param>
public readonly record struct RemoteSegment(
    Guid Id, long FirstOffset, long EndOffset, int SizeInBytes, long MaxTimestampMs, int LeaderEpoch)
{
    /// <summary>Whether it stands for offsets whose objects are missing. Readers skip them.</summary>
    [JsonIgnore]
    public bool IsGap => Id == Guid.Empty;

    /// <summary>Keeps the place of missing segments. It has a leader epoch only if a leader has found it, and not an
    /// operator who accepted the loss.</summary>
    public static RemoteSegment Gap(long firstOffset, long endOffset, int leaderEpoch = -1) =>
        new(Guid.Empty, firstOffset, endOffset, SizeInBytes: 0, MaxTimestampMs: -1, leaderEpoch);
}
