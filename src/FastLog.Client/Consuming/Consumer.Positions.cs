using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Client;

/// <content>Where reading starts, and whether a new leader still has what was read.</content>
public sealed partial class Consumer
{
    private StartPosition ResetPosition =>
        Options.OffsetReset == OffsetReset.Earliest ? StartPosition.Earliest : StartPosition.Latest;

    /// <summary>Goes to a position that the application has stored. Its leader epoch reveals a truncation.</summary>
    internal void SeekTo(TopicAndPartition partition, OffsetAndMetadata position)
    {
        lock (_gate)
        {
            Require(partition).SeekTo(StartPosition.AtOffset(position.Offset), position.LeaderEpoch);
        }

        OnChange();
    }

    /// <summary>The partitions that wait for a seek, each with its log's new end if it was truncated.</summary>
    internal Dictionary<TopicAndPartition, OffsetAndMetadata?> FailedPartitions()
    {
        lock (_gate)
        {
            return _assigned.Values.Where(partition => partition.HasFailed)
                .ToDictionary(partition => partition.Name, partition => partition.TruncatedTo);
        }
    }

    /// <summary>Asks what the group has committed for partitions that start there; false when some are still
    /// open.</summary>
    private async Task<bool> FindCommittedAsync()
    {
        List<(AssignedPartition Partition, int Generation)> open;
        lock (_gate)
        {
            open = [.. _assigned.Values.Where(partition => partition.NeedsCommitted && !partition.HasFailed)
                .Select(partition => (partition, partition.Generation))];
        }

        if (open.Count == 0)
        {
            return true;
        }

        Dictionary<TopicAndPartition, OffsetAndMetadata> committed;
        try
        {
            committed = await _coordinator!.AskAsync(
                connection => _offsets!.FetchAsync(
                    connection, [.. open.Select(item => item.Partition.Name)], Identity(), Closing),
                0,
                null,
                Closing).ConfigureAwait(false);
        }
        catch (KafkaException e) when (!IsRebalance(e.ErrorCode) && !e.IsRetriable
            && !GroupCoordinator.IsWorthRetrying(e.ErrorCode))
        {
            committed = [];
            lock (_gate)
            {
                open.ForEach(item => FailLocked(item.Partition, e));
            }
        }

        lock (_gate)
        {
            foreach (var (partition, generation) in open)
            {
                if (partition.Generation == generation && partition is { NeedsCommitted: true, HasFailed: false })
                {
                    StartLocked(partition, committed.TryGetValue(partition.Name, out var offset) ? offset : null);
                }
            }
        }

        _readable.Set();
        lock (_gate)
        {
            return !_assigned.Values.Any(partition => partition is { NeedsCommitted: true, HasFailed: false });
        }
    }

    private void StartLocked(AssignedPartition partition, OffsetAndMetadata? committed)
    {
        if (committed is { } there)
        {
            partition.JumpTo(StartPosition.AtOffset(there.Offset), there.LeaderEpoch);
            partition.Progress!.Committed = there.Offset;
        }
        else if (Options.InitialPosition is { } initial)
        {
            partition.JumpTo(InitialPositionOfLocked(partition, initial));
        }
        else if (Options.OffsetReset == OffsetReset.None)
        {
            FailLocked(partition, KafkaException.For(
                ErrorCode.OffsetOutOfRange,
                partition.Name.ToString(),
                $"group {Options.GroupId} has committed nothing for it, and there is no offset reset"));
        }
        else
        {
            partition.JumpTo(InitialPositionOfLocked(partition, ResetPosition));
        }
    }

    /// <summary>Asks for the offsets of partitions that start at a place without one.</summary>
    private Task<bool> ResolvePositionsAsync() => AskLeadersAsync(
        static partition => partition.Start?.ListOffsetsTimestamp,
        (leader, asked) => OffsetLookup.AskAsync(
            leader, asked.Select(item => (item.Ask.Partition.Name, item.Question)), Options.IsolationLevel, Closing),
        static (partition, found) =>
        {
            if (found.Offset < 0)
            {
                // No record is that late: at the end, which takes another question.
                partition.JumpTo(StartPosition.Latest);
                return false;
            }

            partition.Resolve(found.Offset, found.LeaderEpoch);
            return true;
        });

    /// <summary>Asks new leaders where the epoch of the last fetched record ends in their logs (KIP-320).</summary>
    private Task<bool> ValidatePositionsAsync() => AskLeadersAsync(
        static partition => partition.NeedsValidation ? partition.FetchEpoch : (int?)null,
        (leader, asked) => OffsetLookup.AskEpochEndsAsync(
            leader, asked.Select(item => (item.Ask.Partition.Name, item.Ask.LeaderEpoch, item.Question)), Closing),
        (partition, end) =>
        {
            ValidateLocked(partition, end);
            return true;
        });

    private void ValidateLocked(AssignedPartition partition, FoundOffset end)
    {
        if (end.Offset < 0 || end.Offset >= partition.FetchOffset)
        {
            partition.OnValidated();
            return;
        }

        if (end.Offset < partition.Position)
        {
            var loss = $"the log was truncated to offset {end.Offset} after it was read up to {partition.Position}";
            if (Options.OffsetReset == OffsetReset.None)
            {
                partition.TruncatedTo = new OffsetAndMetadata(end.Offset, end.LeaderEpoch);
                FailLocked(partition, KafkaException.For(ErrorCode.OffsetOutOfRange, partition.Name.ToString(), loss));
                return;
            }

            Options.Logger.LogWarning(
                "{Partition}: {Loss}: the consumer rewinds to the truncation offset", partition.Name, loss);
        }

        partition.OnTruncated(end.Offset, end.LeaderEpoch);
    }

    /// <summary>Asks each leader about its partitions; false when some are still open.</summary>
    /// <param name="questionOf">What there is to ask of a partition, or null.</param>
    /// <param name="ask">Asks one leader.</param>
    /// <param name="takeLocked">Takes an answer without an error; false when the partition is still open.</param>
    private async Task<bool> AskLeadersAsync<T>(
        Func<AssignedPartition, T?> questionOf,
        Func<BrokerConnection, IEnumerable<(FetchAsk Ask, T Question)>,
            Task<Dictionary<TopicAndPartition, FoundOffset>>> ask,
        Func<AssignedPartition, FoundOffset, bool> takeLocked)
        where T : struct
    {
        ILookup<int, (FetchAsk Ask, T Question)> open;
        lock (_gate)
        {
            open = _assigned.Values
                .Where(partition => partition is { LeaderId: >= 0, HasFailed: false } && questionOf(partition).HasValue)
                .ToLookup(partition => partition.LeaderId, partition => (partition.Ask, questionOf(partition)!.Value));
        }

        // A leader that does not answer keeps no other partitions waiting.
        var outcomes = await Task.WhenAll(open.Select(asked => TryAsync(() => AskAsync(asked)))).ConfigureAwait(false);
        if (outcomes.All(isComplete => isComplete))
        {
            return true;
        }

        OnLeadersStale();
        return false;

        async Task<bool> AskAsync(IGrouping<int, (FetchAsk Ask, T Question)> asked)
        {
            var leader = await _cluster.BrokerAsync(asked.Key, ConnectionUse.Requests, Closing).ConfigureAwait(false);
            var answers = await ask(leader, asked).ConfigureAwait(false);
            var isComplete = true;
            lock (_gate)
            {
                foreach (var (item, _) in asked)
                {
                    isComplete &= item.IsCurrent && answers.TryGetValue(item.Partition.Name, out var answer)
                        && TakeLocked(item.Partition, answer);
                }
            }

            WakeFetchers();
            _readable.Set();
            return isComplete;
        }

        bool TakeLocked(AssignedPartition partition, FoundOffset answer)
        {
            if (answer.ErrorCode == ErrorCode.None)
            {
                return takeLocked(partition, answer);
            }

            if (answer.ErrorCode.IsRetriable())
            {
                OnRetry(partition, answer.ErrorCode);
            }
            else
            {
                FailLocked(partition, KafkaException.For(answer.ErrorCode, partition.Name.ToString()));
            }

            return partition.HasFailed;
        }
    }
}
