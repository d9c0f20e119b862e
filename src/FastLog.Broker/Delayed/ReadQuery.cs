using FastLog.Platform.Sharing;
using FastLog.Replication.Partitions;
using FastLog.Storage.Segments;

namespace FastLog.Broker.Delayed;

/// <summary>What a fetch asks of one log, and in which leader epoch: see <see cref="Partition.Read"/>.</summary>
public readonly record struct ReadQuery(
    Partition Partition, int LeaderEpoch, long Offset, int BytesMax, ReadIsolation Isolation, bool AtLeastOneBatch)
{
    /// <summary>The follower that asks; negative for a consumer.</summary>
    public int FollowerId { get; init; } = -1;

    public bool TryReadFromMemory(out LogRead records) =>
        Partition.TryReadFromMemory(Offset, BytesMax, Isolation, AtLeastOneBatch, out records);

    /// <summary>A follower in the ISR takes no turns: producers wait for it, and it must not lose its place.</summary>
    public PageLoad? FindLoad(BacklogKind kind) =>
        Partition.IsInSync(FollowerId) ? null : Partition.FindLoad(Offset, BytesMax, Isolation, kind);

    public LogRead ReadFromDisk(bool sendsFromFiles) => sendsFromFiles
        ? Partition.Read(Offset, BytesMax, Isolation, AtLeastOneBatch)
        : Partition.ReadToMemory(Offset, BytesMax, Isolation, AtLeastOneBatch);

    /// <summary>Whether the outcome of an earlier query answers this one too.</summary>
    public bool IsAnsweredBy(in ReadQuery earlier, int sizeInBytes) => sizeInBytes == 0
        ? this == earlier
        : this == earlier with { BytesMax = BytesMax, AtLeastOneBatch = AtLeastOneBatch }
            && (sizeInBytes <= BytesMax || this == earlier)
            && Offset >= Partition.LogStartOffset;
}
