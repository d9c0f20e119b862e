using FastLog.Broker.Coordinators;
using FastLog.Broker.Groups;
using FastLog.Coordination.Runtime;
using FastLog.Coordination.Share;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Shares;

/// <summary>
/// Deletes the redundant records of the partitions of <c>__share_group_state</c> that are led here, unless the topic is
/// compacted. Records of the other level of share.version go as soon as the level has changed.
/// </summary>
/// <param name="context">The broker.</param>
/// <param name="shards">The shards that are led here.</param>
/// <param name="intervalMs"><c>share.coordinator.state.topic.prune.interval.ms</c>.</param>
internal sealed class ShareStatePruner(CoordinatorContext context, ShardTable<ShareStateShard> shards, int intervalMs)
{
    private const int RetryPauseMs = 1_000;

    private List<Pruning> _prunings = [];
    private volatile TaskCompletionSource? _woken;
    private bool _hasWarned;

    private MetadataImage Image => context.Node.Image;

    private bool IsCompacted => InternalTopics.IsShareStateCompacted(Image);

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

        if (!_hasWarned && IsCompacted && shards.Runners.Any()
            && Image.Features.GetValueOrDefault(FeatureLevels.ShareVersion) > 0)
        {
            _hasWarned = true;
            context.Logger.LogWarning(
                "share.version is 1, but share group state is still stored in FastLog's own format, because {Topic} is "
                + "a compacted topic. Set share.version to 1 once more before a Kafka broker joins: that migrates the "
                + "state to Kafka's format",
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
            _prunings =
            [
                .. shards.Runners.Select(runner => _prunings.Find(one => one.Runner == runner) ?? new Pruning(runner)),
            ];
            var prunings = IsCompacted ? [] : _prunings;
            foreach (var pruning in prunings.Where(one => one.Attempt.IsCompleted))
            {
                pruning.Attempt = PruneAsync(pruning, isDue);
            }

            // A shard whose disk hangs keeps its attempt, and the others go on without it.
            var attempts = Task.WhenAll(prunings.Select(one => one.Attempt));
            var isDone = await context.WaitAsync(attempts, RetryPauseMs).ConfigureAwait(false)
                && !(await attempts.ConfigureAwait(false)).Contains(false);
            var waitMs = Math.Min(dueMs - context.Clock.NowMs, isDone ? intervalMs : RetryPauseMs);
            await context.WaitAsync(woken.Task, waitMs).ConfigureAwait(false);
        }
    }

    /// <returns>False if the shard is to be looked at again soon.</returns>
    private async Task<bool> PruneAsync(Pruning pruning, bool isDue)
    {
        var runner = pruning.Runner;
        if (!runner.IsActive)
        {
            return false;
        }

        if (isDue)
        {
            // The deletion that follows a topic's is tried once, and Kafka's group coordinators never ask for it.
            runner.RunForAll((shard, turn, id) =>
            {
                if (SharePartitionKey.Parse(id) is { } key)
                {
                    var isWanted = Image.FindTopic(key.TopicId) is not null
                        || Image.Deletions.Find(key.TopicId) is not null;
                    shard.DeleteIfOrphaned(turn, key, hasTopic: isWanted);
                }
            });
        }

        var log = (PartitionCoordinatorLog)runner.Log;
        pruning.IsWanted |= await context.Background.ExpectAsync<bool>(reply => runner.Run(
            (shard, _) => reply(shard.IsToMigrate || (isDue && log.EndOffset - log.StartOffset > shard.Keys.Count)),
            _ => reply(false))).ConfigureAwait(false);
        if (!pruning.IsWanted)
        {
            return true;
        }

        var first = await context.Background.ExpectAsync<long?>(reply => ShareStatePruning.Run(runner, reply))
            .ConfigureAwait(false);
        pruning.IsWanted = first is not { } offset
            || await log.Partition.Disk.RunAsync(DiskClass.Maintenance, () => log.Partition.DeleteRecordsBefore(offset))
                .ConfigureAwait(false) != ErrorCode.None;
        return !pruning.IsWanted;
    }

    private sealed class Pruning(ShardRunner<ShareStateShard> runner)
    {
        public ShardRunner<ShareStateShard> Runner => runner;

        /// <summary>Whether the shard has redundant records that no attempt has deleted yet.</summary>
        public bool IsWanted { get; set; }

        public Task<bool> Attempt { get; set; } = Task.FromResult(true);
    }
}
