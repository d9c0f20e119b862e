using FastLog.Protocol;
using FastLog.Storage;

namespace FastLog.Replication.Partitions;

/// <summary>
/// A replica's role for one leader epoch in which another broker leads, or none. It shows nothing of how the records
/// are fetched.
/// </summary>
public interface IFollowerRole
{
    /// <summary>The partition as consumers may read it here.</summary>
    Partition Partition { get; }

    /// <summary>The epoch it follows in.</summary>
    int LeaderEpoch { get; }

    /// <summary>By how many committed records it is behind the leader.</summary>
    long Lag { get; }

    /// <summary>About how many bytes it has yet to catch up with; 0 once it has. One caller at a time.</summary>
    long BacklogBytes { get; }

    /// <summary>Whether the leader lacks records that are committed here, and is not followed for that.</summary>
    bool RefusesLeader { get; }

    /// <summary>Whether the leader has found this log to be a part of its own, so that it will not be cut.</summary>
    bool AgreesWithLeader { get; }

    /// <summary>Where the leader has damaged records that keep this log from growing; null for nowhere.</summary>
    long? BlockedOffset { get; }

    /// <summary>Whether a fetcher has it now.</summary>
    bool IsFetched { get; }

    /// <summary>Whether the partition may go on without this replica: beyond a network partition, under a leader that
    /// it does not know of, or because it has left the ISR for a fault.</summary>
    bool MayBeLeftBehind(Rivals rivals);

    /// <summary>The controller changed the partition, and the leader and its epoch stay.</summary>
    void OnImage();

    /// <summary>Keeps a disk that is slow, or that the log has left, from holding up the fetches.</summary>
    void FreeFetches(bool isDiskSlow);

    /// <summary>Drops the log if it ends before an offset, and goes on there: the object store has the rest.</summary>
    /// <remarks>Waits for the disk. The caller holds <see cref="PartitionLog.Writes"/>.</remarks>
    void SkipTo(long offset, ReadOnlyMemory<byte> producerSnapshot);

    /// <summary>Takes the leader's hole at <see cref="BlockedOffset"/> for its own, and fetches behind it.</summary>
    /// <remarks>Waits for the disk. The caller holds <see cref="PartitionLog.Writes"/>.</remarks>
    void PassHole(byte[] placeholder);

    /// <summary>Follows no more, and waits for nothing. A change that has begun goes on, so the replica takes its next
    /// role behind <see cref="PartitionLog.Writes"/>.</summary>
    /// <param name="reason">What consumers that wait here are told.</param>
    void Stop(ErrorCode reason);
}
