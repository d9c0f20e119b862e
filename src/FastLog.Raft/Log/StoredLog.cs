using FastLog.Raft.Quorum;
using FastLog.Storage;

namespace FastLog.Raft.Log;

/// <summary>What a start finds of a node's replica of the metadata log.</summary>
/// <param name="Log">The open log.</param>
/// <param name="Snapshots">The snapshots beside it.</param>
/// <param name="Snapshot">The one to go on from; null when the log has everything.</param>
/// <param name="Voters">Who votes, as they both tell.</param>
/// <param name="Promises">What others count on, as the file holds it.</param>
internal sealed record StoredLog(
    PartitionLog Log, SnapshotFiles Snapshots, MetadataSnapshot? Snapshot, VoterHistory Voters, Promises Promises);
