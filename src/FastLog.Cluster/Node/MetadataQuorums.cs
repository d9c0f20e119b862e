using System.Collections.Immutable;
using FastLog.Cluster.Node.Network;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Raft;
using FastLog.Raft.Log;
using FastLog.Raft.Quorum;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster.Node;

/// <summary>Opens a node's replica of the metadata log in the role that the node has.</summary>
internal static class MetadataQuorums
{
    /// <summary>Opens the log and gives what is in it to the follower.</summary>
    /// <exception cref="RaftException">The metadata log cannot be used.</exception>
    public static async Task<MetadataQuorum> OpenAsync(
        BrokerConfig config,
        LogDirectories directories,
        IFileSystem files,
        ILogFollower follower,
        INodeNetwork network,
        ILoggerFactory loggers,
        TimeProvider time)
    {
        var transport = new AttentiveTransport(network.Quorum);
        var quorum = await MetadataQuorum.OpenAsync(
            directories.Metadata,
            files,
            ToQuorumOptions(config, directories),
            follower,
            transport,
            time,
            loggers.CreateLogger<MetadataQuorum>()).ConfigureAwait(false);
        transport.OnPeerGone = quorum.OnPeerGone;
        return quorum;
    }

    /// <summary>What the directory was formatted with; null when nobody said.</summary>
    public static IReadOnlyList<IMetadataRecord>? ReadBootstrap(
        LogDirectories directories, IFileSystem files, ILoggerFactory loggers) => InitialSnapshots
        .ReadBootstrap(files, directories.Metadata.DirectoryPath, loggers.CreateLogger<MetadataQuorum>())
        ?.Select(MetadataCodec.Decode).ToList();

    private static MetadataQuorumOptions ToQuorumOptions(BrokerConfig config, LogDirectories directories)
    {
        var self = new ReplicaKey(config.NodeId, directories.Metadata.DirectoryId);
        ImmutableArray<QuorumEndPoint> endPoints =
        [
            .. config.AdvertisedControllerListeners
                .Where(listener => listener.Port > 0)
                .Select(listener => new QuorumEndPoint(listener.Name, listener.Host, listener.Port)),
        ];
        return new MetadataQuorumOptions
        {
            RequestTimeoutMs = config.Quorum.RequestTimeoutMs,
            Log = MetadataLog.Config with
            {
                SegmentBytes = config.MetadataLog.SegmentBytes,
                SegmentMs = config.MetadataLog.SegmentMs,
            },
            Retention = new SnapshotRetention(config.MetadataLog.RetentionBytes, config.MetadataLog.RetentionMs),
            Node = NodeEnvironment.Current.Choose(new RaftNodeOptions
            {
                Self = self,
                ClusterId = directories.ClusterId,
                EndPoints = endPoints,
                CanVote = config.IsController,
                JoinsByItself = config.Quorum.IsAutoJoinEnabled,
                StaticVoters = config.Quorum.IsOfOne
                    ? new VoterSet([new Voter(self, endPoints)])
                    : new VoterSet(config.Quorum.Voters.Select(voter => ToVoter(voter, config.ControllerListenerName))),
                BootstrapServers =
                [
                    .. config.Quorum.BootstrapServers.Select(server =>
                        new QuorumEndPoint(config.ControllerListenerName ?? "", server.Host, server.Port)),
                ],
                ElectionTimeoutMs = config.Quorum.ElectionTimeoutMs,
                ElectionBackoffMsMax = config.Quorum.ElectionBackoffMsMax,
                FetchTimeoutMs = config.Quorum.FetchTimeoutMs,
                RetryBackoffMs = config.Quorum.RetryBackoffMs,
                Random = NodeEnvironment.Current.Random.Next,
            }),
        };
    }

    // Their directories are not known where the configuration names them.
    private static Voter ToVoter(VoterAddress voter, string? listenerName) => new(
        new ReplicaKey(voter.NodeId, Guid.Empty),
        [new QuorumEndPoint(listenerName ?? "", voter.Address.Host, voter.Address.Port)]);
}
