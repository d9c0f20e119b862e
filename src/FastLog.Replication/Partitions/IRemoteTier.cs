using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Replication.Context;
using FastLog.Storage;
using FastLog.Tiering;
using FastLog.Tiering.Reading;

namespace FastLog.Replication.Partitions;

/// <summary>What a partition needs to read and delete its records in the object store. Uploads are not its concern.
/// </summary>
internal interface IRemoteTier
{
    ReplicationContext Context { get; }

    TieringConfig Config { get; }

    TieringOptions Options { get; }

    RemoteReader Reader { get; }

    /// <summary>A leader sends a consumer to a follower, so it will not itself meet damage at that offset.</summary>
    void NoteRedirect(TopicPartition partition, long offset);

    /// <summary>Has the controller record a step, and returns when this broker's metadata shows it.</summary>
    /// <exception cref="IOException">It refuses.</exception>
    /// <exception cref="TimeoutException">It may or may not be recorded.</exception>
    Task RecordAsync(
        IMetadataRecord change, int leaderEpoch, Func<bool> isShown, int epochFloor, CancellationToken cancellation);
}
