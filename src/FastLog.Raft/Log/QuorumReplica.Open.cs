using FastLog.Raft.Quorum;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Raft.Log;

/// <content>Starting from what there is.</content>
internal sealed partial class QuorumReplica
{
    private QuorumReplica(
        StoredLog stored,
        IFileSystem files,
        RaftNodeOptions options,
        ILogFollower follower,
        IQuorumPeers peers,
        TimeProvider time,
        ILogger logger,
        long nowMs,
        Action<Action> apply)
    {
        _nodeId = options.Self.Id;
        _log = stored.Log;
        _follower = follower;
        _peers = peers;
        _time = time;
        _logger = logger;
        _apply = apply;
        _stateFile = new QuorumStateFile(files, _log.DirectoryPath);
        _snapshots = stored.Snapshots;
        _voters = stored.Voters;
        _view = new QuorumLogView(_log, _snapshots, _voters);
        _replay = new LogReplay(_log, follower, stored.Snapshot);
        Node = new RaftNode(options, stored.Promises.State, _view, nowMs, stored.Promises);
        _promises = new PromisesFile(files, _log.Disk, stored.Promises, time, logger);
    }

    /// <summary>Starts; committed records go to the follower as soon as they are known to be.</summary>
    /// <param name="stored">What <see cref="LogOpening"/> found.</param>
    /// <param name="files">The disk the log lies on, for the files beside it.</param>
    /// <param name="options">Who this node is.</param>
    /// <param name="follower">Keeps the state that the records make.</param>
    /// <param name="peers">Carries requests and answers.</param>
    /// <param name="time">Stamps the records, and times the sync of the promises.</param>
    /// <param name="logger">Where cuts and snapshots are told.</param>
    /// <param name="nowMs">The time on a clock that never goes back.</param>
    /// <param name="apply">Calls the follower by what it is given, one after the other, on another thread
    /// perhaps.</param>
    internal static QuorumReplica Open(
        StoredLog stored,
        IFileSystem files,
        RaftNodeOptions options,
        ILogFollower follower,
        IQuorumPeers peers,
        TimeProvider time,
        ILogger logger,
        long nowMs,
        Action<Action> apply)
    {
        var replica = new QuorumReplica(stored, files, options, follower, peers, time, logger, nowMs, apply);
        if (stored.Promises.Standing != Standing.Whole)
        {
            logger.LogInformation(
                "This controller has not caught up with a quorum leader yet. Until it has, it votes in elections only "
                + "{When}when it is in contact with all other voters",
                stored.Promises.Standing == Standing.Blank ? "to form a new cluster, or " : "");
        }

        try
        {
            replica.Run(nowMs);
            return replica;
        }
        catch (IOException)
        {
            replica.Dispose();
            throw;
        }
    }
}
