using System.Buffers;
using FastLog.Raft.Quorum;
using FastLog.Records;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Raft.Log;

/// <summary>
/// One replica of the metadata log: <see cref="RaftNode"/> over the log's files. Carries out what the rules want stored
/// and hands out what is committed. No thread and no clock of its own, so that a simulated cluster runs what a real one
/// does; one caller at a time. An exception of a disk or of the log ends its life: what it has promised may not be
/// stored.
/// </summary>
internal sealed partial class QuorumReplica : IDisposable
{
    private readonly int _nodeId;
    private readonly PartitionLog _log;
    private readonly ILogFollower _follower;
    private readonly IQuorumPeers _peers;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Action<Action> _apply;
    private readonly SnapshotFiles _snapshots;
    private readonly VoterHistory _voters;
    private readonly QuorumLogView _view;
    private readonly PromisesFile _promises;
    private readonly LogReplay _replay;
    private readonly QuorumStateFile _stateFile;
    private readonly BatchWriter _writer = new();
    private readonly PooledBufferWriter _scratch = new();

    private bool _isRunning;
    private bool _isLogChanged;
    private bool _isCaughtUp;

    /// <summary>The rules and what they know.</summary>
    public RaftNode Node { get; }

    /// <summary>Whether something that the rules wanted done has failed: then this replica takes part no
    /// more.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>How much of the past is kept.</summary>
    public SnapshotRetention Retention { get; set; } = SnapshotRetention.Default;

    private long WallClockMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Time has passed.</summary>
    /// <param name="nowMs">The time on the clock of the rules.</param>
    public void OnTime(long nowMs)
    {
        Node.OnTime(nowMs);
        Run(nowMs);
    }

    /// <summary>A request came in; it is answered through <see cref="IQuorumPeers.Answer"/>.</summary>
    /// <param name="callerId">Names the request in its answer; never used twice.</param>
    /// <param name="request">The request.</param>
    /// <param name="nowMs">The time.</param>
    public void OnRequest(long callerId, RaftRequest request, long nowMs)
    {
        Node.OnRequest(callerId, request, nowMs);
        Run(nowMs);
    }

    /// <summary>An answer came.</summary>
    /// <param name="requestId">The request that it answers.</param>
    /// <param name="response">The answer.</param>
    /// <param name="nowMs">The time.</param>
    public void OnResponse(long requestId, RaftResponse response, long nowMs)
    {
        Node.OnResponse(requestId, response, nowMs);
        Run(nowMs);
    }

    /// <summary>A request was not answered.</summary>
    /// <param name="requestId">The request.</param>
    /// <param name="nowMs">The time.</param>
    public void OnFailure(long requestId, long nowMs)
    {
        Node.OnFailure(requestId, nowMs);
        Run(nowMs);
    }

    /// <summary>More of the log is durable: the log's listener told so, on another thread perhaps.</summary>
    /// <param name="nowMs">The time.</param>
    public void OnDurable(long nowMs)
    {
        _isLogChanged = true;
        Run(nowMs);
    }

    /// <summary>The node stops: a leader names its successors.</summary>
    /// <param name="nowMs">The time.</param>
    public void Resign(long nowMs)
    {
        Node.Resign(nowMs);
        Run(nowMs);
    }

    /// <summary>The leader appends one atomic batch. It counts once it is committed.</summary>
    /// <param name="epoch">The epoch in which the records were decided.</param>
    /// <param name="values">The records' values, at least one.</param>
    /// <param name="mayUseReserve">Whether the room that is kept for a full disk may be used.</param>
    /// <param name="nowMs">The time.</param>
    /// <returns>Offset of the first record.</returns>
    /// <exception cref="NotLeaderException">This node does not lead that epoch.</exception>
    /// <exception cref="RaftException">The batch could not be written; the log is as before.</exception>
    public long Append(int epoch, IReadOnlyList<ReadOnlyMemory<byte>> values, bool mayUseReserve, long nowMs)
    {
        ArgumentNullException.ThrowIfNull(values);
        Invariant.Check(values.Count > 0, "a batch has records");
        if (!Node.CanAppend(epoch))
        {
            throw new NotLeaderException(
                $"this node is not the quorum leader of epoch {epoch}: the current epoch is {Node.Epoch}, "
                + $"with leader {Node.LeaderId}");
        }

        var baseOffset = Write(
            _writer.WriteRecords(values, epoch, WallClockMs, _log.LogEndOffset), epoch, mayUseReserve, values);
        Run(nowMs);
        return baseOffset;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _writer.Dispose();
        _scratch.Dispose();
        _promises.Dispose();
    }

    // What the rules want done may change the log, which is news to them.
    private void Run(long nowMs)
    {
        Invariant.Check(_isRunning || !HasFailed, "what has failed is not asked again");
        if (_isRunning)
        {
            // The follower or a peer has called back: the call below takes it up.
            return;
        }

        _isRunning = true;
        HasFailed = true;
        NotePromises();
        for (var outputs = Node.TakeOutputs(); outputs.Count > 0 || _isLogChanged; outputs = Node.TakeOutputs())
        {
            foreach (var output in outputs)
            {
                CarryOut(output);
            }

            if (_isLogChanged)
            {
                _isLogChanged = false;
                Node.OnLogChanged(nowMs);
                NotePromises();
            }
        }

        if (Node.IsCaughtUp)
        {
            CatchUp();
        }

        HasFailed = false;
        _isRunning = false;
    }

    private void CatchUp()
    {
        if (!_isCaughtUp)
        {
            _isCaughtUp = true;
            _apply(_follower.OnCaughtUp);
        }
    }

    private long Write(
        ReadOnlyMemory<byte> batch, int epoch, bool mayUseReserve, IReadOnlyList<ReadOnlyMemory<byte>> values)
    {
        var result = _log.Append(new ReadOnlySequence<byte>(batch), AppendOrigin.RaftLeader, epoch, mayUseReserve);
        if (result.Error != AppendError.None)
        {
            throw new RaftException($"{_log.DirectoryPath}: append failed with {result.Error}: {result.Message}");
        }

        _replay.OnAppended(result.BaseOffset, result.LastOffset + 1, epoch, values);
        _isLogChanged = true;
        return result.BaseOffset;
    }
}
