using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Raft.Log;
using FastLog.Raft.Quorum;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Raft;

/// <content>The thread of the quorum: what comes to it, and when it wakes.</content>
public sealed partial class MetadataQuorum
{
    private readonly TaskCompletionSource<RaftException> _failed =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly TaskCompletionSource<RaftException> _ended =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly ITimer _alarm;
    private QuorumReplica? _replica;
    private long _alarmMs = long.MaxValue;
    private VoterSet _voters = VoterSet.Empty;
    private short _kraftVersion;
    private int _isDisposed;
    private long _leaderHeardMs;

    /// <inheritdoc/>
    public long LeaderSilenceMs => Math.Max(0, NowMs - Volatile.Read(ref _leaderHeardMs));

    void ILogListener.OnAppended(PartitionLog log, long logEndOffset)
    {
    }

    void ILogListener.OnDurableEndAdvanced(PartitionLog log, long durableEndOffset) =>
        Post(replica => replica.OnDurable(NowMs));

    void ILogListener.OnFailed(PartitionLog log, Exception failure) =>
        Fail(new RaftException($"{_log.DirectoryPath}: the metadata log has failed: {failure.Message}", failure));

    private void Start(StoredLog stored, IFileSystem files, MetadataQuorumOptions options, IRaftTransport? transport)
    {
        var self = options.Node.Self;
        _appends.LeaderChanged += leader =>
        {
            _logger.LogInformation(
                "Metadata quorum: leader {LeaderId} in epoch {Epoch}, log end offset {Offset}",
                leader.LeaderId, leader.Epoch, EndOffset);
        };
        _log.Listener = this;
        var replica = QuorumReplica.Open(
            stored, files, options.Node, _appends, _peers, _time, _logger, NowMs, _threads.PostApplying);
        replica.Retention = options.Retention;
        var voters = replica.Node.Voters;
        var isAlone = voters.Count == 1 && voters.Contains(self) && replica.Node.Standing == Standing.Whole;
        if (!isAlone && transport is null)
        {
            replica.Dispose();
            throw new RaftException(
                $"{_log.DirectoryPath} belongs to a quorum with the voters "
                + $"{string.Join(", ", voters.Voters.Select(voter => voter.Id))}; node {self.Id} can only lead a "
                + "quorum of itself");
        }

        _replica = replica;
        Volatile.Write(ref _voters, voters);
        Volatile.Write(ref _kraftVersion, replica.Node.KRaftVersion);
        Post(_ => { });
        if (isAlone && NodeEnvironment.Current.HasThreads)
        {
            // Nobody else is needed, so nothing need wait for a thread.
            _threads.Work(() => Leader.LeaderId == self.Id);
            if (_ended.Task.IsCompleted)
            {
                throw _ended.Task.Result;
            }
        }

        _threads.Start();
    }

    private void Post(Action<QuorumReplica> input) => _threads.Post(() =>
    {
        // The rules can do nothing without their disk, so their thread may wait for it.
        using var access = _log.Disk.Borrow();
        _replica!.Node.GraceMs = GraceMs;
        input(_replica);
        AfterInput(_replica);
    });

    private Task<T> AskAsync<T>(Action<QuorumReplica, TaskCompletionSource<T>> ask)
    {
        var source = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(replica =>
        {
            try
            {
                ask(replica, source);
            }
            catch (RaftException refusal) when (!replica.HasFailed)
            {
                source.SetException(refusal);
            }
        });
        return UnlessEndedAsync(source.Task);
    }

    private async Task<T> UnlessEndedAsync<T>(Task<T> answer)
    {
        await Task.WhenAny(answer, _ended.Task).ConfigureAwait(false);
        if (answer.IsCompleted)
        {
            return await answer.ConfigureAwait(false);
        }

        var reason = await _ended.Task.ConfigureAwait(false);
        throw new RaftException(reason.Message, reason);
    }

    private void AfterInput(QuorumReplica replica)
    {
        var node = replica.Node;
        Volatile.Write(ref _voters, node.Voters);
        // With kraft.version 0 the log names no voters, so a node that joins knows the leader only from its answers.
        if (node.Voters.Count == 0 && node.KnownLeaderEndPoints is { IsEmpty: false } endPoints)
        {
            Volatile.Write(ref _discoveredLeader, new Voter(new ReplicaKey(node.LeaderId, default), endPoints));
        }

        Volatile.Write(ref _kraftVersion, node.KRaftVersion);
        Volatile.Write(
            ref _leaderHeardMs, node.Role == RaftRole.Leader ? long.MaxValue : Math.Min(_leaderHeardMs, NowMs));
        _appends.GiveUp(node.Role == RaftRole.Leader ? node.Epoch : -1, node.HighWatermark);
        if (node.NextTimeMs != _alarmMs)
        {
            _alarmMs = node.NextTimeMs;
            _alarm.Change(
                _alarmMs == long.MaxValue
                    ? Timeout.InfiniteTimeSpan
                    : TimeSpan.FromMilliseconds(Math.Clamp(_alarmMs - NowMs, 0, int.MaxValue)),
                Timeout.InfiniteTimeSpan);
        }
    }

    private void OnAlarm() => Post(replica =>
    {
        // It rings once, perhaps a little early.
        _alarmMs = long.MaxValue;
        replica.OnTime(NowMs);
    });

    private void OnAnswered(long requestId, RaftResponse? response) => Post(replica =>
    {
        if (response is (RaftResponse.Fetch or RaftResponse.FetchSnapshot) and { Error: ErrorCode.None })
        {
            Volatile.Write(ref _leaderHeardMs, NowMs);
        }

        if (response is null)
        {
            replica.OnFailure(requestId, NowMs);
        }
        else
        {
            replica.OnResponse(requestId, response, NowMs);
        }
    });

    private void Fail(Exception failure)
    {
        var reason = failure as RaftException
            ?? new RaftException($"{_log.DirectoryPath}: the metadata quorum has failed: {failure.Message}", failure);
        if (_ended.TrySetResult(reason))
        {
            _logger.LogError(
                reason.InnerException,
                "This node no longer takes part in the metadata quorum: {Reason}",
                reason.Message);
            _failed.SetResult(reason);
        }

        _threads.Stop();
    }
}
