using FastLog.Client.Errors;
using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Client;

/// <content>Whether a leader of another epoch than a position's has the records before that position (KIP-320).
/// </content>
public sealed partial class Consumer
{
    /// <summary>
    /// Asks the replicas of partitions whose leader is older than their position. Such a leader was most likely deposed
    /// and does not know it, and then a replica names its successor. Only if all replicas agree on it have the epochs
    /// begun anew, as after a restore from a backup.
    /// </summary>
    /// <returns>False when some partitions still wait.</returns>
    private async Task<bool> CheckOlderLeadersAsync()
    {
        List<(FetchAsk Ask, IReadOnlyList<int> Replicas)> open;
        lock (_gate)
        {
            open = [.. _assigned.Values.Where(partition => partition is { HasOlderLeader: true, HasFailed: false })
                .Select(partition => (partition.Ask, _cluster.Metadata.PartitionOf(partition.Name)?.Replicas ?? []))];
        }

        if (open.Count == 0)
        {
            return true;
        }

        var answers = await _cluster.RefreshFromEachAsync(
            open.SelectMany(item => item.Replicas).Distinct(),
            [.. open.Select(item => item.Ask.Partition.Name.Topic).Distinct()],
            Closing).ConfigureAwait(false);
        lock (_gate)
        {
            foreach (var (ask, replicas) in open)
            {
                var partition = ask.Partition;
                TakeTopicLocked(partition, _cluster.Metadata);
                if (ask.IsCurrent && replicas.Count > 0 && replicas.All(
                    id => answers.GetValueOrDefault(id)?.PartitionOf(partition.Name)?.LeaderEpoch == ask.LeaderEpoch))
                {
                    partition.OnLeaderConfirmed();
                }
                else if (partition.HasOlderLeader)
                {
                    _cluster.Retries.Add(
                        partition.Name.ToString(),
                        ErrorCode.FencedLeaderEpoch,
                        $"offset {partition.FetchOffset} is of leader epoch {partition.FetchEpoch}, but the metadata "
                        + $"have epoch {partition.LeaderEpoch}: waiting for a newer leader, or for all replicas "
                        + $"({string.Join(',', replicas)}) to confirm this one");
                }
            }

            return !open.Exists(item => item.Ask.Partition.HasOlderLeader);
        }
    }

    /// <summary>Asks leaders where the epoch of the last fetched record ends in their logs.</summary>
    private Task<bool> ValidatePositionsAsync() => AskLeadersAsync(
        static partition => partition is { NeedsValidation: true, HasOlderLeader: false }
            ? partition.FetchEpoch
            : (int?)null,
        (leader, asked) => OffsetLookup.AskEpochEndsAsync(
            leader, asked.Select(item => (item.Ask.Partition.Name, item.Ask.LeaderEpoch, item.Question)), Closing),
        ConsumerErrors.OffsetForLeaderEpoch,
        (partition, end) =>
        {
            ValidateLocked(partition, end);

            // After a reset the next round has an offset to ask for.
            return partition.Start is null;
        });

    private void ValidateLocked(AssignedPartition partition, FoundOffset end)
    {
        if (end.Offset < 0 || end.LeaderEpoch < 0)
        {
            OnUndefinedEpochLocked(partition);
            return;
        }

        if (end.Offset >= partition.FetchOffset)
        {
            partition.OnValidated();
            return;
        }

        if (end.Offset < partition.Position)
        {
            var loss = $"the log was truncated to offset {end.Offset} after it was read up to {partition.Position}";
            if (Options.OffsetReset == OffsetReset.None)
            {
                FailTruncatedLocked(partition, new OffsetAndMetadata(end.Offset, end.LeaderEpoch), loss);
                return;
            }

            Options.Logger.LogWarning(
                "{Partition}: {Loss}: the consumer rewinds to the truncation offset", partition.Name, loss);
        }

        partition.OnTruncated(end.Offset, end.LeaderEpoch);
    }

    /// <summary>The leader's log may part from what was read at any offset, so the position means nothing there.
    /// </summary>
    private void OnUndefinedEpochLocked(AssignedPartition partition)
    {
        var loss = $"the leader does not know leader epoch {partition.FetchEpoch}, so the log may have been truncated "
            + $"before offset {partition.FetchOffset}";
        if (Options.OffsetReset == OffsetReset.None)
        {
            FailTruncatedLocked(partition, new OffsetAndMetadata(partition.Position), loss);
            return;
        }

        Options.Logger.LogWarning(
            "{Partition}: {Loss}: reading goes on at the {Place} (auto.offset.reset)",
            partition.Name,
            loss,
            ResetPlace);
        partition.Progress?.ForgetExplicit();
        partition.JumpTo(ResetPosition);
    }

    private void FailTruncatedLocked(AssignedPartition partition, OffsetAndMetadata end, string loss)
    {
        partition.TruncatedTo = end;
        FailLocked(partition, KafkaException.For(ErrorCode.OffsetOutOfRange, partition.Name.ToString(), loss));
    }
}
