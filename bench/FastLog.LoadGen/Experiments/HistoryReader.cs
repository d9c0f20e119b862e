using System.Diagnostics;
using FastLog.LoadGen.Limits;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.LoadGen.Experiments;

/// <summary>Reads <see cref="Stand.History"/> round and round, and takes it out of the page cache before each round.
/// It looks only at the headers of batches, so that its own CPU time disturbs little.</summary>
internal sealed class HistoryReader(Stand stand)
{
    private long _offset;

    /// <summary>Goes on where it has stopped, until some other work ends. Returns the bytes it read a second.</summary>
    public async Task<double> ReadUntilAsync(Task other, long bytesPerSecondMax)
    {
        await using var connection = await stand.ConnectAsync(stand.Endpoint);
        var (clock, bytesCount) = (Stopwatch.StartNew(), 0L);
        while (!other.IsCompleted)
        {
            if (_offset == 0)
            {
                PageCache.Drop(stand.LogFolder, Stand.History);
            }

            bytesCount += await stand.FetchAsync(connection, Stand.History, _offset, Pass);
            if (TimeSpan.FromSeconds((double)bytesCount / bytesPerSecondMax) - clock.Elapsed is { Ticks: > 0 } ahead)
            {
                await Task.Delay(ahead, stand.Cancellation);
            }
        }

        await other;
        return bytesCount / clock.Elapsed.TotalSeconds;
    }

    private int Pass(FetchResponse.PartitionData partition)
    {
        var batches = partition.Records.Bytes;
        while (RecordBatchHeader.TryRead(batches, out var header))
        {
            _offset = header.NextOffset < partition.HighWatermark ? header.NextOffset : 0;
            batches = batches.Slice(header.TotalSizeInBytes);
        }

        return partition.Records.SizeInBytes;
    }
}
