using FastLog.Coordination.Runtime;
using FastLog.Protocol;

namespace FastLog.Coordination.Share;

/// <summary>Keeps a partition of <c>__share_group_state</c> short when it is not compacted, as in Kafka.</summary>
public static class ShareStatePruning
{
    /// <summary>Writes a snapshot of every share partition, which makes all earlier records redundant.</summary>
    /// <param name="runner">The partition's shard.</param>
    /// <param name="reply">Gets the first offset to keep once the snapshots are durable, or null.</param>
    public static void Run(ShardRunner<ShareStateShard> runner, Action<long?> reply)
    {
        var unanswered = reply;
        runner.RunSeries(Turns(), _ => Answer(null));

        // A turn that breaks is refused, and then the rest of the series is. Only the first answer counts.
        void Answer(long? offset) => Interlocked.Exchange(ref unanswered, static _ => { })(offset);

        IEnumerable<Action<ShareStateShard, Turn>> Turns()
        {
            var offset = runner.Log.EndOffset;
            var missingCount = 0;
            SharePartitionKey[] keys = [];
            yield return (shard, _) =>
            {
                keys = [.. shard.Keys];
                missingCount = keys.Length;
                shard.BeginPruning();
            };
            foreach (var key in keys)
            {
                yield return (shard, turn) =>
                {
                    shard.Rewrite(turn, key);
                    missingCount--;
                    turn.OnRefused((_, _) => missingCount++);
                };
            }

            yield return (_, turn) => turn.Answer(
                durable => Answer(durable.Error == ErrorCode.None && missingCount == 0 ? offset : null),
                new ShardAnswer());
        }
    }
}
