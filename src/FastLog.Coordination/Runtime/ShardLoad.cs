using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Coordination.Runtime;

/// <summary>Reads a shard's log from its start to its end.</summary>
internal static class ShardLoad
{
    private static readonly TimeSpan RepairPollPeriod = TimeSpan.FromMilliseconds(200);

    /// <summary>Replays everything. It waits only for the disk, and for damaged records to be repaired.</summary>
    /// <returns>How many records there were.</returns>
    public static async Task<long> RunAsync<TShard>(
        ICoordinatorLog log,
        TShard shard,
        Func<Func<int>, Task<int>> readOnDisk,
        Action<string> onHeldUp,
        CancellationToken cancellation)
        where TShard : class, IShard
    {
        using var reader = new CoordinatorBatchReader(TShard.NewMessages);
        var counted = new CountedReplay(shard);
        var buffer = Array.Empty<byte>();
        // The shard is the log's only writer, so the log's end does not move meanwhile.
        var end = log.EndOffset;
        for (var offset = log.StartOffset; offset < end;)
        {
            cancellation.ThrowIfCancellationRequested();
            var nextOffset = offset;
            var sizeInBytes = await readOnDisk(() => log.Read(offset, ref buffer, out nextOffset))
                .ConfigureAwait(false);
            if (sizeInBytes == ICoordinatorLog.UnderRepair)
            {
                onHeldUp($"offset {offset} is damaged and has yet to be repaired from another replica");
                await Task.Delay(RepairPollPeriod, NodeEnvironment.Current.Time, cancellation).ConfigureAwait(false);
                continue;
            }

            Invariant.Check(nextOffset > offset, "a read moves on");
            reader.Read(buffer.AsSpan(0, sizeInBytes), counted);
            offset = nextOffset;
        }

        return counted.Count;
    }

    private sealed class CountedReplay(ICoordinatorReplay replay) : ICoordinatorReplay
    {
        public long Count { get; private set; }

        public void OnRecord(in CoordinatorRecord record, long producerId)
        {
            Count++;
            replay.OnRecord(record, producerId);
        }

        public void OnTransactionEnd(long producerId, bool isCommitted) =>
            replay.OnTransactionEnd(producerId, isCommitted);
    }
}
