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
        long? offset = null;
        SharePartitionKey[] keys = [];
        runner.Run(
            (shard, _) =>
            {
                (offset, keys) = (runner.Log.EndOffset, [.. shard.Keys]);
                shard.BeginPruning();
            },
            _ => offset = null);
        foreach (var key in keys)
        {
            runner.Run(
                (shard, turn) =>
                {
                    shard.Rewrite(turn, key);
                    turn.OnRefused((_, _) => offset = null);
                },
                _ => offset = null);
        }

        runner.Run(
            (_, turn) => turn.Answer(a => reply(a.Error == ErrorCode.None ? offset : null), new ShardAnswer()),
            _ => reply(null));
    }
}
