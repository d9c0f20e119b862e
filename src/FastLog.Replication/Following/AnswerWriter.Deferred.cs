using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication;

/// <content>
/// What would hold up the other partitions is done beside the rounds: rolls, cuts, and answers for a log that somebody
/// else is writing. The fetcher leaves such a partition out meanwhile. The pieces take turns, so they keep one thread.
/// </content>
internal sealed partial class AnswerWriter
{
    private const int LookMsMax = 100;
    private const int LooksPerAge = 32;

    private readonly Queue<(IFollower Follower, int SizeInBytes, Task End)> _deferred = [];
    private readonly HashSet<IFollower> _held = [];
    private long _deferredBytes;
    private long _movedMs;

    /// <summary>Completes when all that was deferred so far is done. It never fails.</summary>
    public Task DeferredEnd { get; private set; } = Task.CompletedTask;

    public static (long Offset, int Epoch) EndOf(IFollower follower) =>
        (follower.Replica.Log.LogEndOffset, follower.Replica.Log.LatestEpoch);

    /// <summary>Whether a partition had deferred work at the last <see cref="ReleaseFinished"/>.</summary>
    public bool Holds(IFollower follower) => _held.Count > 0 && _held.Contains(follower);

    /// <summary>A fetch that waits at the leader cannot take in a partition that is released. So it waits only this
    /// long, which is brief unless the disk hangs.</summary>
    public long LookMs(long nowMs) => Math.Clamp((nowMs - _movedMs) / LooksPerAge, 1, LookMsMax);

    public void ReleaseFinished()
    {
        while (_deferred.TryPeek(out var first) && first.End.IsCompleted)
        {
            _deferred.Dequeue();
            _held.Remove(first.Follower);
            (_deferredBytes, _movedMs) = (_deferredBytes - first.SizeInBytes, _context.NowMs);
        }
    }

    /// <summary>Defers what may cut a log. It is dropped if another fetcher changes that log first, because the leader
    /// may count on the new records by then.</summary>
    public void DeferCut(IFollower follower, (long Offset, int Epoch) judgedEnd, Action cut)
    {
        Defer(follower, DiskClass.Replica, sizeInBytes: 0, () =>
        {
            if (EndOf(follower) == judgedEnd)
            {
                cut();
            }
        });
    }

    private void DeferAnswer(IFollower follower, FetchAsk ask, FetchResponse.PartitionData data, bool isCut)
    {
        var copy = new FetchResponse.PartitionData
        {
            ErrorCode = data.ErrorCode,
            HighWatermark = data.HighWatermark,
            LogStartOffset = data.LogStartOffset,
            TombstonesGoneBelow = data.TombstonesGoneBelow,
            AppendTimes = data.AppendTimes.ToArray(),
            DivergingEpoch = { Epoch = data.DivergingEpoch.Epoch, EndOffset = data.DivergingEpoch.EndOffset },
            Records = new RecordsField(data.Records.Bytes.ToArray()),
        };
        if (isCut)
        {
            DeferCut(follower, EndOf(follower), Take);
        }
        else
        {
            Count(follower, copy.Records.SizeInBytes);
            Defer(follower, owner.AppendClass, copy.Records.SizeInBytes, Take);
        }

        // An offset that is out of range is refused again in a later round.
        void Take() => follower.OnAnswer(ask, copy);
    }

    private void Defer(IFollower follower, DiskClass kind, int sizeInBytes, Action work)
    {
        _movedMs = _deferred.Count == 0 ? _context.NowMs : _movedMs;
        _held.Add(follower);
        _deferredBytes += sizeInBytes;

        // The fetcher waits for the earlier sync, and that would wait for a roll of one of its logs.
        var earlierSync = _earlierSync?.WhenCommitted() ?? Task.CompletedTask;
        DeferredEnd = RunAfterAsync(Task.WhenAll(DeferredEnd, earlierSync), follower, kind, work);
        _deferred.Enqueue((follower, sizeInBytes, DeferredEnd));
        _ = TellAfterAsync(DeferredEnd);
    }

    private async Task TellAfterAsync(Task end)
    {
        await end.ConfigureAwait(false);
        onReleased();
    }

    [SuppressMessage("Design", "CA1031", Justification = "Whatever goes wrong, the partition asks for the same again.")]
    private async Task RunAfterAsync(Task before, IFollower follower, DiskClass kind, Action work)
    {
        await before.ConfigureAwait(false);
        using var ticket = owner.Progress.Begin(disk.Path);
        try
        {
            await follower.Replica.Log.Writes.RunAsync(kind, work).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            owner.Logger.LogWarning(
                failure, "{Partition}: this follower could not update its local log, and will retry", follower);
            follower.BackOff();
        }
    }
}
