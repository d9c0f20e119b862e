using FastLog.Broker.Coordinators;
using FastLog.Broker.Groups;
using FastLog.Coordination.Runtime;
using FastLog.Coordination.Share;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Shares;

/// <summary>
/// Deletes the redundant records of the partitions of <c>__share_group_state</c> that are led here, unless the topic is
/// compacted. Records that Kafka cannot use go as soon as the cluster uses Kafka's.
/// </summary>
/// <param name="context">The broker.</param>
/// <param name="shards">The shards that are led here.</param>
/// <param name="intervalMs"><c>share.coordinator.state.topic.prune.interval.ms</c>.</param>
internal sealed class ShareStatePruner(CoordinatorContext context, ShardTable<ShareStateShard> shards, int intervalMs)
{
    private const int RetryPauseMs = 1_000;

    private volatile TaskCompletionSource? _woken;
    private bool _hasWarned;

    private bool UsesKafkaRecords => FeatureLevels.UsesKafkaShareRecords(context.Node.Image);

    private bool IsCompacted => context.Node.Image
        .FindConfigs(new ConfigResource(ConfigResourceType.Topic, InternalTopics.ShareGroupState))
        .GetValueOrDefault("cleanup.policy")?.Contains("compact", StringComparison.Ordinal) == true;

    /// <summary>Has it look at the shards now. One caller at a time.</summary>
    public void Wake()
    {
        if (_woken is { } woken)
        {
            context.Background.Give(woken);
        }
        else if (shards.Runners.Any() && !IsCompacted)
        {
            _woken = context.Background.NewSignal();
            _ = context.Background.Run(RunAsync);
        }

        if (!_hasWarned && UsesKafkaRecords && IsCompacted && shards.Runners.Any())
        {
            _hasWarned = true;
            context.Logger.LogWarning(
                "{Topic} is compacted, which makes a Kafka broker lose acknowledgements. Before one joins, set "
                + "share.version to 1 once more: that changes the topic's cleanup.policy",
                InternalTopics.ShareGroupState);
        }
    }

    private async Task RunAsync()
    {
        var dueMs = context.Clock.NowMs + intervalMs;
        while (!context.Stopping.IsCancellationRequested)
        {
            var woken = _woken = context.Background.NewSignal();
            var isDue = context.Clock.NowMs >= dueMs;
            dueMs = isDue ? context.Clock.NowMs + intervalMs : dueMs;
            var isDone = true;
            foreach (var runner in IsCompacted ? [] : shards.Runners)
            {
                isDone &= await PruneAsync(runner, isDue).ConfigureAwait(false);
            }

            var waitMs = Math.Min(dueMs - context.Clock.NowMs, isDone ? intervalMs : RetryPauseMs);
            await context.WaitAsync(woken.Task, waitMs).ConfigureAwait(false);
        }
    }

    /// <returns>False if the shard is to be looked at again soon.</returns>
    private async Task<bool> PruneAsync(ShardRunner<ShareStateShard> runner, bool isDue)
    {
        var (log, isKafkas) = ((PartitionCoordinatorLog)runner.Log, UsesKafkaRecords);
        bool? isWanted = null;
        runner.Look(shard => isWanted =
            (isKafkas && shard.HasOwnRecords) || (isDue && log.EndOffset - log.StartOffset > shard.Keys.Count));
        if (isWanted is not true)
        {
            return isWanted is false;
        }

        var first = await context.Background.ExpectAsync<long?>(reply => ShareStatePruning.Run(runner, reply))
            .ConfigureAwait(false);
        if (first is not { } offset || log.Partition.DeleteRecordsBefore(offset) != ErrorCode.None)
        {
            return false;
        }

        runner.Run((shard, _) => shard.HasOwnRecords &= !isKafkas, _ => { });
        return true;
    }
}
