using System.Diagnostics.CodeAnalysis;
using FastLog.Platform;
using FastLog.Protocol.Messages;
using FastLog.Replication.Context;
using FastLog.Storage;

namespace FastLog.Replication;

/// <summary>
/// Brings the answers of one fetcher into the logs of its disk. The thread that has received an answer appends it to
/// memory. What memory does not take is written by one thread of the disk, straight from the frame, so that costs one
/// wake-up and one further commit, however many partitions it concerns.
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
    private readonly Queue<Part> _parts = [];
    private readonly List<PartitionLog> _unsynced = [];
    private CommitBarrier? _earlierSync;
    private CommitBarrier? _barrier;
    private TaskCompletionSource? _turn;
    private Exception? _failure;
    private long _fetchedBytes;
    private (long Bytes, int Count, int Min, int Max) _appends;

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
    /// <param name="sync">Is to wait for this answer's sync.</param>
    /// <param name="earlierSync">The sync of the last answer that has none yet; null for none.</param>
    public async ValueTask WriteAsync(
        FetchResponse response, FollowerFetchSession session, CommitBarrier sync, CommitBarrier? earlierSync)
    {
        (_barrier, _earlierSync, _appends) = (sync, earlierSync, default);
        SyncedBytes = 0;
        _unsynced.Clear();
        _parts.Clear();
        OutOfRange.Clear();
        WriteToMemory(response, session);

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
                Write(part);
            }
        }
        catch (Exception failure)
        {
            _failure = failure;
        }
    }

    void IDiskWork.Finish() => _ = _failure is null ? _turn!.TrySetResult() : _turn!.TrySetException(_failure);

    private void WriteToMemory(FetchResponse response, FollowerFetchSession session)
    {
        using var together = OneCommit.Begin();
        foreach (var topic in response.Responses)
        {
            foreach (var data in topic.Partitions)
            {
                // Otherwise it is asked for again: by a fetcher of the log's new disk, or after the deferred work.
                if (session.Take(topic.TopicId, data) is var (follower, ask)
                    && follower.Replica.Log.Disk == disk && !Holds(follower))
                {
                    WriteToMemory(follower, ask, data);
                }
            }
        }
    }

    private void WriteToMemory(IFollower follower, in FetchAsk ask, FetchResponse.PartitionData data)
    {
        if (follower.CostOf(data) is not AnswerCost.Append and var cost)
        {
            DeferAnswer(follower, ask, data, isCut: cost == AnswerCost.Cut);
        }
        else if (follower.TryAnswerInMemory(ask, data, out var admission) is { } step)
        {
            Note(follower, step, data.Records.SizeInBytes);
        }
        else
        {
            _parts.Enqueue(new(follower, ask, data, admission));
        }
    }

    private void Write(in Part part)
    {
        var (follower, ask, data, admission) = part;
        var line = follower.Replica.Log.Writes;
        if (!line.TryEnter())
        {
            DeferAnswer(follower, ask, data, isCut: false);
            return;
        }

        try
        {
            Note(follower, follower.OnAnswer(ask, data, admission), data.Records.SizeInBytes);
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

    /// <summary>One partition's answer that needs the disk, with its records' check if memory has made that.</summary>
    private readonly record struct Part(
        IFollower Follower, FetchAsk Ask, FetchResponse.PartitionData Data, BatchAdmission? Admission);
}
