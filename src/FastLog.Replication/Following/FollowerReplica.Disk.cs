using System.Buffers;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication;

/// <content>What may wait for the disk. The caller holds <see cref="PartitionLog.Writes"/>.</content>
internal sealed partial class FollowerReplica
{
    /// <summary>Takes what the leader sent: appends it, or cuts the log.</summary>
    /// <param name="asked">What was asked for.</param>
    /// <param name="data">What came.</param>
    /// <param name="admission">What <see cref="TryAnswerInMemory"/> has found of the same answer.</param>
    /// <returns>What is left to do: only <see cref="FollowerStepKind.AskOffsets"/> is not done yet.</returns>
    public FollowerStep OnAnswer(
        in FetchAsk asked, FetchResponse.PartitionData data, in BatchAdmission? admission = null)
    {
        using (_gate.Enter())
        {
            if (_isStopped)
            {
                return FollowerStep.None;
            }

            var step = Judge(asked, data);
            if (step.Kind == FollowerStepKind.Append)
            {
                Append(data.Records.Bytes, admission);
            }
            else if (step.Kind == FollowerStepKind.Restart)
            {
                RestartAt(step.Offset);
            }
            else if (step.Kind == FollowerStepKind.Truncate)
            {
                // A leader that copied a compacted log may know nothing of a whole epoch, and lack no record for that.
                var lacksFrom = Replica.Settings.IsCompacted ? data.DivergingEpoch.EndOffset : step.Offset;
                var age = Replica.Condition.Age;
                var isOlderCopy = age == CopyAge.Older
                    || (age == CopyAge.MaybeOlder && Partition.HighWatermark <= data.HighWatermark);
                Truncate(step.Offset, lacksFrom, isOlderCopy);
            }

            Conclude(asked, data, step);
            NoteChange();
            return step;
        }
    }

    /// <summary>The leader does not have the offset that was asked for, but told where its log starts and
    /// ends.</summary>
    public void OnLeaderOffsets(long leaderStart, long leaderEnd)
    {
        using (_gate.Enter())
        {
            var step = _isStopped
                ? FollowerStep.None
                : _state.OnLeaderOffsets(leaderStart, leaderEnd, Log.LogEndOffset, _context.NowMs);
            if (step.Kind == FollowerStepKind.Truncate)
            {
                Truncate(step.Offset, step.Offset);
            }
            else if (step.Kind == FollowerStepKind.Restart)
            {
                RestartAt(step.Offset);
            }
        }
    }

    public void SkipTo(long offset, ReadOnlyMemory<byte> producerSnapshot)
    {
        using (_gate.Enter())
        {
            if (!_isStopped && Log.LogEndOffset < offset)
            {
                RestartAt(offset, producerSnapshot);
            }
        }
    }

    public void PassHole(byte[] placeholder)
    {
        using (_gate.Enter())
        {
            if (!_isStopped && BlockedOffset is not null && !OfThisLeader(new(placeholder)).IsEmpty)
            {
                AtDisk(() => Log.AppendHole(placeholder));
            }
        }
    }

    private void Append(in ReadOnlySequence<byte> answered, in BatchAdmission? admission)
    {
        var records = OfThisLeader(answered);
        if (records.IsEmpty)
        {
            _doubtedOffset = Log.LogEndOffset;
            _logger.LogDebug(
                "{Partition}: the leader sent a batch with an unexpected leader epoch at offset {Offset}; this "
                + "follower will fetch it again",
                this,
                _doubtedOffset);
            _state.BackOff(_context.NowMs);
            return;
        }

        if (RecordBatchHeader.TryRead(records, out var first) && FetchedBatches.HaveGap(records, Log.LogEndOffset))
        {
            // Also for a compacted topic: the gap must not look like a lost segment when its policy changes.
            AtDisk(Log.NoteLeaderCompacted);
        }

        var result = Write(records, admission);
        if (result.Error == AppendError.UnexpectedOffset && Log.LogStartOffset == Log.LogEndOffset
            && first.NextOffset > Log.LogEndOffset)
        {
            // The leader's log starts inside of a batch, and batches are whole.
            RestartAt(first.BaseOffset);
            result = Write(records, admission);
        }

        // A log that was fenced meanwhile refuses, and this follower is about to be stopped.
        if (result.Error is not (AppendError.None or AppendError.NotLeader))
        {
            // The directory says once a minute that it is full, for all of its partitions.
            _logger.Log(
                result.Error == AppendError.NoSpace ? LogLevel.Debug : LogLevel.Warning,
                "{Partition}: records of the leader from offset {Offset} on cannot be appended: {Problem}",
                this,
                Log.LogEndOffset,
                result.Message);
            _state.BackOff(_context.NowMs);
        }
    }

    private AppendResult Write(in ReadOnlySequence<byte> records, in BatchAdmission? admission)
    {
        if (_isStopped)
        {
            return new() { Error = AppendError.NotLeader };
        }

        using (_gate.LeaveForDisk())
        {
            return admission is { } admitted && admitted.SizeInBytes <= records.Length
                ? Log.Append(records, admitted, AppendOrigin.Replication, leaderEpoch: -1)
                : Log.Append(records, AppendOrigin.Replication, leaderEpoch: -1);
        }
    }

    private void RestartAt(long offset, ReadOnlyMemory<byte> producerSnapshot = default)
    {
        _logger.LogInformation(
            "{Partition}: emptying the log, to follow the leader from offset {Offset} on; it ended at {End}",
            this,
            offset,
            Log.LogEndOffset);
        Cut(() => Log.TruncateFullyAndStartAt(offset, producerSnapshot));
    }

    /// <summary>Cuts the log, but takes nothing committed unless an unclean election was decided since.</summary>
    /// <param name="offset">Where to cut.</param>
    /// <param name="leaderLacksFrom">From where on the leader has other records, or none.</param>
    /// <param name="isOlderCopy">The log counts as a backup, so its high watermark proves nothing.</param>
    private void Truncate(long offset, long leaderLacksFrom, bool isOlderCopy = false)
    {
        var highWatermark = Partition.HighWatermark;
        if (Math.Max(leaderLacksFrom, Log.LogStartOffset) < highWatermark)
        {
            if (Log.LogEndOffset < Replica.Remote?.EndOffset)
            {
                // What is in the store is final, and this log is about to go on behind it.
                _state.BackOff(_context.NowMs);
                return;
            }

            var image = Replica.Image;
            if (Log.EpochOf(highWatermark - 1) >= image.UncleanEpoch && !Replica.Settings.IsUncleanElectionEnabled
                && !isOlderCopy)
            {
                Refuse(offset, highWatermark);
                return;
            }

            string? folder = null;
            AtDisk(() => folder = Log.Repair.KeepAside(offset));
            if (folder is null || _isStopped)
            {
                return;
            }

            CommittedCut.Report(Replica, _context, _logger, (offset, highWatermark), folder, isOlderCopy);
        }

        _logger.LogInformation(
            "{Partition}: truncating the log to {Offset}, to match leader epoch {Epoch}; it ended at {End}",
            this,
            offset,
            _state.LeaderEpoch,
            Log.LogEndOffset);
        Cut(() => Log.TruncateTo(offset));
    }

    private void Refuse(long offset, long highWatermark)
    {
        _state.RefuseLeader();
        _logger.LogError(
            "{Partition}: leader {Leader} lacks the committed offsets from {Offset} to {HighWatermark}. This replica "
            + "keeps them and does not follow it; the controller is asked for another leader. If none is found and you "
            + "want to discard these records, stop this broker and move {Folder} out of its log directory",
            this,
            Replica.Image.Leader,
            offset,
            highWatermark,
            Log.DirectoryPath);
        _context.ReportSoon();
    }

    private void Cut(Action cut)
    {
        var highWatermark = Partition.HighWatermark;
        AtDisk(() =>
        {
            // The flusher may not have told of its last sync yet, and after the cut it would tell of a lower end.
            Partition.AdvanceDurableWaiters(Log.DurableEndOffset);
            cut();
        });

        NoteChange();
        var before = Partition;
        if (Log.LogEndOffset < highWatermark && !_isStopped)
        {
            // Offsets of a partition never go back, so that one ends here.
            Volatile.Write(ref _partition, Partition.OfFollower(Replica, _logger, Log.LogEndOffset));
        }

        // A fetcher that has waited goes on upon this thread, and takes other gates.
        using (_gate.LeaveForDisk())
        {
            if (before != Partition)
            {
                before.Fail(ErrorCode.NotLeaderOrFollower);
            }

            // A cut syncs by itself, so no flush will tell of this end.
            Partition.AdvanceDurableWaiters(Log.DurableEndOffset);
        }
    }

    private void AtDisk(Action change)
    {
        try
        {
            using (_gate.LeaveForDisk())
            {
                change();
            }
        }
        catch (Exception failure) when (failure is IOException or LogUnavailableException)
        {
            // A directory that failed says so itself; a full one may have room again later.
            _logger.LogDebug(
                failure, "{Partition}: this follower could not update its local log, and will retry", this);
            _state.BackOff(_context.NowMs);
        }
    }
}
