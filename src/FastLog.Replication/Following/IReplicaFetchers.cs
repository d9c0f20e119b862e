namespace FastLog.Replication;

/// <summary>Fetches for the partitions that this broker follows.</summary>
public interface IReplicaFetchers : IAsyncDisposable
{
    /// <summary>Fetches for a partition from a leader until the partition is stopped.</summary>
    void Add(int leaderId, IFollower follower);
}
