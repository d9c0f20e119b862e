using FastLog.Replication.Partitions;

namespace FastLog.Replication;

/// <summary>Takes changes of in-sync replicas to the controller.</summary>
internal interface IIsrChanges
{
    /// <summary>Asks for a change; <see cref="LeaderReplication.OnAnswer"/> hears the answer.</summary>
    void Submit(LeaderReplication partition, Replica replica, IsrChange change);
}
