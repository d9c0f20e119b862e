using System.Buffers;
using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace FastLog.Client;

/// <content>What the fetchers ask and bring.</content>
public sealed partial class Consumer
{
    /// <summary>So long after a follower has failed, leaders are not told the rack: they would name it again.</summary>
    private const int RackPauseMs = 10_000;

    private long? _followerFailedAt;

    /// <summary>The rack that fetches name; empty for none.</summary>
    internal string FetchRack
    {
        get
        {
            lock (_gate)
            {
                return _followerFailedAt is { } at && MsSince(at) < RackPauseMs ? "" : Options.ClientRack ?? "";
            }
        }
    }

    /// <summary>Lists the partitions that can be fetched from a broker now.</summary>
    internal void CollectFetchable(int nodeId, List<FetchAsk> into)
    {
        long now = Options.TimeProvider.GetTimestamp();
        lock (_gate)
        {
            foreach ((_, AssignedPartition partition) in _assigned)
            {
                if (partition.IsFetchableFrom(nodeId, now))
                {
                    into.Add(partition.Ask);
                }
            }
        }

        Rotate(into, _fetchTurn++);
    }

    internal void OnFetched(
        FetchedFrame frame,
        in FetchAsk asked,
        (long Offset, int LeaderEpoch) next,
        in ReadOnlySequence<byte> wholeBatches,
        FetchResponse.PartitionData data)
    {
        bool isReadable;
        lock (_gate)
        {
            if (_isDisposed || !asked.IsCurrent)
            {
                return;
            }

            AssignedPartition partition = asked.Partition;
            partition.HighWatermark = data.HighWatermark;
            partition.Failures = 0;
            partition.IsDamaged = false;
            isReadable = !wholeBatches.IsEmpty;
            if (isReadable)
            {
                FetchedRecords records = _spares.TryPop(out FetchedRecords? spare) ? spare : new FetchedRecords(this);
                next.Offset = Math.Max(next.Offset, partition.FetchOffset);
                records.Fill(frame, partition, next, wholeBatches, data);
                partition.OnFetched(next.Offset, next.LeaderEpoch);
                _fetched.Enqueue(records);
            }
        }

        if (isReadable)
        {
            _readable.Set();
        }
    }

    /// <summary>The leader names a follower in the consumer's rack to read from (KIP-392).</summary>
    internal void OnFollowerNamed(in FetchAsk asked, int followerId)
    {
        lock (_gate)
        {
            if (asked.IsCurrent)
            {
                asked.Partition.Follower = (followerId, Options.TimeProvider.GetTimestamp());
            }
        }

        WakeFetchers();
    }

    /// <summary>A broker did not answer a fetch; a refusal is for the application.</summary>
    internal void OnFetchLost(List<FetchAsk> partitions, KafkaException? refusal)
    {
        lock (_gate)
        {
            foreach (FetchAsk asked in partitions)
            {
                if (!TryLeaveFollowerLocked(asked.Partition) && asked.IsCurrent && refusal is not null)
                {
                    _refusals.Add(refusal, asked.Partition);
                }
            }
        }

        OnLeadersStale();
        _readable.Set();
    }

    internal void OnFetchError(in FetchAsk asked, ErrorCode error)
    {
        lock (_gate)
        {
            if (!asked.IsCurrent)
            {
                return;
            }

            AssignedPartition partition = asked.Partition;
            if (TryLeaveFollowerLocked(partition))
            {
                // A follower may lag or be gone: only the leader's word counts.
                Options.Logger.LogDebug(
                    "{Partition}: a fetch from a follower replica failed with {Error}", partition.Name, error);
            }
            else if (ConsumerErrors.Fetch(error) is not Reaction.ResetOffset and var reaction)
            {
                partition.IsDamaged = error == ErrorCode.CorruptMessage;
                OnRetryLocked(partition, error, reaction);
                partition.Failures++;
                TimeSpan pause = RetryBackoff.From(Options).After(partition.Failures);
                partition.NotBefore = Options.TimeProvider.GetTimestamp()
                    + (long)(pause.TotalSeconds * Options.TimeProvider.TimestampFrequency);
            }
            else if (Options.OffsetReset == OffsetReset.None)
            {
                FailLocked(partition, KafkaException.For(error, partition.Name.ToString()));
            }
            else
            {
                Options.Logger.LogWarning(
                    "{Partition}: offset {Offset} is not in the log, so records may be skipped: reading goes on at "
                    + "the {Place} (auto.offset.reset)",
                    partition.Name,
                    partition.FetchOffset,
                    ResetPlace);
                partition.ResetTo(ResetPosition);
            }
        }

        OnLeadersStale();
        _readable.Set();
    }

    internal void Fail(in FetchAsk asked, KafkaException error)
    {
        lock (_gate)
        {
            if (asked.IsCurrent)
            {
                FailLocked(asked.Partition, error);
            }
        }

        _readable.Set();
    }

    internal void TakeBack(FetchedRecords records, AssignedPartition partition)
    {
        bool isCut;
        lock (_gate)
        {
            isCut = TakeBackLocked(records, partition);
            if (!_isDisposed)
            {
                _spares.Push(records);
                records = null!;
            }
        }

        records?.ReleaseBuffers();
        if (isCut)
        {
            OnChange();
        }
    }

    /// <summary>Takes note of how much was taken; true when reading goes back to what was not.</summary>
    private bool TakeBackLocked(FetchedRecords records, AssignedPartition partition)
    {
        bool isCut = partition.TakeBack(records);
        bool isProcessed = partition.Progress is { } progress && (isCut
            ? progress.CutBack(records.LoanNumber, partition.Position, partition.PositionEpoch)
            : progress.GiveBack(records.LoanNumber));
        if (isProcessed)
        {
            _toConfirm.Add(partition.Progress!);
        }

        return isCut;
    }

    private bool TryLeaveFollowerLocked(AssignedPartition partition)
    {
        if (partition.Follower is null)
        {
            return false;
        }

        partition.Follower = null;
        _followerFailedAt = Options.TimeProvider.GetTimestamp();
        return true;
    }

    private double MsSince(long timestamp) => Options.TimeProvider.GetElapsedTime(timestamp).TotalMilliseconds;

    /// <summary>A partition's request will be sent again. The application or the log hears why.</summary>
    private void OnRetryLocked(AssignedPartition partition, ErrorCode error, Reaction reaction)
    {
        if (reaction == Reaction.Report)
        {
            string? reason = error == ErrorCode.CorruptMessage
                ? $"the broker's log is damaged at or after offset {partition.FetchOffset}"
                : null;
            _refusals.Add(KafkaException.For(error, partition.Name.ToString(), reason), partition);
            return;
        }

        // The metadata that are asked for next tell better what has become of a topic.
        if (error != ErrorCode.UnknownTopicOrPartition)
        {
            _cluster.Retries.Add(partition.Name.ToString(), error);
        }
    }

    /// <summary>Makes a read throw. The consumer keeps trying, and goes on when the cause is gone.</summary>
    private void Report(KafkaException error)
    {
        lock (_gate)
        {
            _refusals.Add(error, null);
        }

        _readable.Set();
    }

    private void FailLocked(AssignedPartition partition, KafkaException error)
    {
        partition.HasFailed = true;
        _errors.Enqueue(error);
    }

    /// <summary>A fetch answers its first partitions first when there is more than fits; each comes first in turn.</summary>
    private static void Rotate(List<FetchAsk> partitions, uint turn)
    {
        int shift = partitions.Count < 2 ? 0 : (int)(turn % (uint)partitions.Count);
        if (shift > 0)
        {
            partitions.Reverse(0, shift);
            partitions.Reverse(shift, partitions.Count - shift);
            partitions.Reverse();
        }
    }
}
