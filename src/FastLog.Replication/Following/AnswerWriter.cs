using System.Diagnostics.CodeAnalysis;
using FastLog.Platform;
using FastLog.Protocol.Messages;
using FastLog.Replication.Context;
using FastLog.Storage;

namespace FastLog.Replication;

/// <summary>
/// Brings the answers of one fetcher into the logs of its disk. An answer stays on the thread that received it while
/// memory takes it. Otherwise one thread of the disk writes it straight from its frame, so it costs one wake-up and one
/// commit, however many partitions it has.
/// <para>Only the fetcher's loop calls this, with one answer at a time.</para>
/// </summary>
/// <param name="owner">The broker's fetchers.</param>
/// <param name="disk">The disk of the logs.</param>
/// <param name="onReleased">Called when a partition's deferred work is done.</param>
internal sealed partial class AnswerWriter(ReplicaFetchers owner, DiskExecutor disk, Action onReleased) : IDiskWork
{
    // An answer for thousands of logs queues again after so long: it must not pass for a disk that hangs.
    private const int TurnMsMax = 50;

    private readonly ReplicationContext _context = owner.Context;
    private readonly Queue<(IFollower Follower, FetchAsk Ask, FetchResponse.PartitionData Data)> _parts = [];
    private readonly List<PartitionLog> _unsynced = [];
    private Task _earlierSync = Task.CompletedTask;
    private CommitBarrier? _barrier;
    private TaskCompletionSource? _turn;
    private Exception? _failure;
    private long _fetchedBytes;
    private (long Bytes, int Count, int Min, int Max) _appends;

    // The first part's records, if they were checked before memory turned them down.
    private BatchAdmission? _admission;

    /// <summary>Bytes of records that came from the leader.</summary>
    public long FetchedBytes => Volatile.Read(ref _fetchedBytes);

    /// <summary>The bytes of the last answer that a commit takes to the disk.</summary>
    public long SyncedBytes { get; private set; }

    /// <summary>The partitions whose offsets the last answer refused.</summary>
    public List<IFollower> OutOfRange { get; } = [];

    /// <summary>The bytes that the last answer has appended.</summary>
    public long AppendedBytes => _appends.Bytes;

    /// <summary>The least and the most that it has appended to one log.</summary>
    public (int Min, int Max) PartBytes => (_appends.Min, _appends.Max);

    /// <summary>Whether the last answer was so large that the next one should travel during its sync. Each further
    /// answer costs something for every partition in it.</summary>
    public bool WasLarge =>
        _appends.Count > 0 && _appends.Bytes / _appends.Count >= _context.Options.FetchAheadBytesMin;

    /// <summary>Completes when the answer's frame is free. The caller may go on upon a thread of the disk.</summary>
    /// <param name="response">The answer.</param>
    /// <param name="session">What was asked for.</param>
    /// <param name="earlierSync">The sync of the answer before.</param>
    /// <returns>What waits for this answer's sync.</returns>
    public async ValueTask<CommitBarrier> WriteAsync(
        FetchResponse response, FollowerFetchSession session, Task earlierSync)
    {
        var barrier = new CommitBarrier(_context.Background);
        (_barrier, _earlierSync, _appends, _admission) = (barrier, earlierSync, default, null);
        SyncedBytes = 0;
        _unsynced.Clear();
        _parts.Clear();
        OutOfRange.Clear();
        if (Split(response, session) == AnswerCost.Memory)
        {
            WriteToMemory();
        }

        while (_parts.Count > 0)
        {
            (_turn, _failure) = (new(), null);
            disk.Queue(owner.AppendClass, this);
            await _turn.Task.ConfigureAwait(false);
        }

        // A mirror takes each answer as proof that its copies are complete, so it leaves nothing for later.
        if (owner.IsForMirror || _deferredBytes >= _context.Options.FetchBytesMax)
        {
            await DeferredEnd.ConfigureAwait(false);
        }

        return barrier;
    }

    /// <summary>Sends the rest of the last answer to the disk, which went to logs without syncs.</summary>
    public Task WriteBackAsync() => _unsynced.ToArray() is [_, ..] logs
        ? disk.RunAsync(DiskClass.Replica, () => Array.ForEach(logs, WriteBackUnlessMoved))
        : Task.CompletedTask;

    [SuppressMessage("Design", "CA1031", Justification = "The round fails, and its partitions are fetched again.")]
    void IDiskWork.Run()
    {
        try
        {
            using var together = OneCommit.Begin();
            var endMs = _context.NowMs + TurnMsMax;
            while (_context.NowMs < endMs && _parts.TryDequeue(out var part))
            {
                Write(part.Follower, part.Ask, part.Data);
                _admission = null;
            }
        }
        catch (Exception failure)
        {
            _failure = failure;
        }
    }

    void IDiskWork.Finish() => _ = _failure is null ? _turn!.TrySetResult() : _turn!.TrySetException(_failure);

    /// <returns>The cost of the parts that stay in the round.</returns>
    private AnswerCost Split(FetchResponse response, FollowerFetchSession session)
    {
        var roundCost = AnswerCost.Memory;
        foreach (var topic in response.Responses)
        {
            foreach (var data in topic.Partitions)
            {
                if (session.Take(topic.TopicId, data) is not var (follower, ask))
                {
                    continue;
                }

                if (follower.Replica.Log.Disk != disk || Holds(follower))
                {
                    // It is asked for again: by a fetcher of the log's new disk, or after the deferred work.
                    continue;
                }

                var cost = follower.CostOf(data);
                if (cost is AnswerCost.Roll or AnswerCost.Cut)
                {
                    DeferAnswer(follower, ask, data, isCut: cost == AnswerCost.Cut);
                }
                else
                {
                    _parts.Enqueue((follower, ask, data));
                    roundCost = cost == AnswerCost.Write ? cost : roundCost;
                }
            }
        }

        return roundCost;
    }

    private void WriteToMemory()
    {
        using var together = OneCommit.Begin();
        while (_parts.TryPeek(out var part)
            && part.Follower.TryAnswerInMemory(part.Ask, part.Data, out _admission) is { } step)
        {
            _parts.Dequeue();
            Note(part.Follower, step, part.Data.Records.SizeInBytes);
        }
    }

    private void Write(IFollower follower, in FetchAsk ask, FetchResponse.PartitionData data)
    {
        var line = follower.Replica.Log.Writes;
        if (!line.TryEnter())
        {
            DeferAnswer(follower, ask, data, isCut: false);
            return;
        }

        try
        {
            Note(follower, follower.OnAnswer(ask, data, _admission), data.Records.SizeInBytes);
        }
        finally
        {
            line.Exit();
        }
    }

    private void Note(IFollower follower, in FollowerStep step, int sizeInBytes)
    {
        if (step.Kind == FollowerStepKind.AskOffsets)
        {
            OutOfRange.Add(follower);
        }
        else if (step.Kind == FollowerStepKind.Append)
        {
            Count(follower, sizeInBytes);
            _barrier!.Add(follower, follower.Replica.Log.LogEndOffset);
            if (follower.Replica.Log.Config.SyncsBeforeAck)
            {
                SyncedBytes += sizeInBytes;
            }
            else
            {
                _unsynced.Add(follower.Replica.Log);
            }

            _appends.Bytes += sizeInBytes;
            _appends.Min = _appends.Count++ == 0 ? sizeInBytes : Math.Min(_appends.Min, sizeInBytes);
            _appends.Max = Math.Max(_appends.Max, sizeInBytes);
        }
    }

    private void WriteBackUnlessMoved(PartitionLog log)
    {
        if (log.Disk == disk)
        {
            log.WriteBack();
        }
    }

    private void Count(IFollower follower, int fetchedBytes)
    {
        Volatile.Write(ref _fetchedBytes, _fetchedBytes + fetchedBytes);
        if (follower.IsThrottled)
        {
            _context.FollowerQuota.Add(fetchedBytes, _context.NowMs);
        }
    }
}
