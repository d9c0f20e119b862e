using FastLog.Client.Errors;
using FastLog.Protocol;

namespace FastLog.Client;

/// <content>Where reading starts.</content>
public sealed partial class Consumer
{
    private StartPosition ResetPosition => Options.OffsetReset switch
    {
        OffsetReset.Earliest => StartPosition.Earliest,
        OffsetReset.ByDuration => StartPosition.AtTimestamp(Math.Max(
            0,
            Options.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds()
            - (long)Options.OffsetResetDuration.TotalMilliseconds)),
        _ => StartPosition.Latest,
    };

    private string ResetPlace => Options.OffsetReset switch
    {
        OffsetReset.Earliest => "first record",
        OffsetReset.ByDuration => $"first record of the last {Options.OffsetResetDuration}",
        _ => "end",
    };

    /// <summary>Goes to a position that the application has stored. Its leader epoch reveals a truncation.</summary>
    internal void SeekTo(TopicAndPartition partition, OffsetAndMetadata position)
    {
        lock (_gate)
        {
            Require(partition).SeekTo(StartPosition.AtOffset(position.Offset), position.LeaderEpoch);
        }

        OnChange();
    }

    /// <summary>The partitions that wait for a seek or a repair, each with its log's new end if it was truncated.
    /// </summary>
    internal Dictionary<TopicAndPartition, OffsetAndMetadata?> FailedPartitions()
    {
        lock (_gate)
        {
            return _assigned.Values.Where(partition => partition.HasFailed || partition.IsDamaged)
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
                GroupErrors.OffsetFetch,
                Closing).ConfigureAwait(false);
        }
        catch (KafkaException e) when (GroupErrors.OffsetFetch(e.ErrorCode) == Reaction.Report)
        {
            Report(e);
            return false;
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
        ConsumerErrors.ListOffsets,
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

    /// <summary>Asks each leader about its partitions; false when some are still open.</summary>
    /// <param name="questionOf">What there is to ask of a partition, or null.</param>
    /// <param name="ask">Asks one leader.</param>
    /// <param name="reactionTo">The table of the API.</param>
    /// <param name="takeLocked">Takes an answer without an error; false when the partition is still open.</param>
    private async Task<bool> AskLeadersAsync<T>(
        Func<AssignedPartition, T?> questionOf,
        Func<BrokerConnection, IEnumerable<(FetchAsk Ask, T Question)>,
            Task<Dictionary<TopicAndPartition, FoundOffset>>> ask,
        Func<ErrorCode, Reaction> reactionTo,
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
            var reaction = reactionTo(answer.ErrorCode);
            if (reaction == Reaction.Accept)
            {
                return takeLocked(partition, answer);
            }

            OnRetryLocked(partition, answer.ErrorCode, reaction);
            return false;
        }
    }
}
