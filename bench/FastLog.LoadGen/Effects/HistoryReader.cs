using System.Diagnostics;
using System.Runtime.InteropServices;
using FastLog.Client;
using FastLog.LoadGen.Suite;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using Microsoft.Win32.SafeHandles;

namespace FastLog.LoadGen.Effects;

/// <summary>Reads <see cref="Stand.History"/> round and round, and takes it out of the page cache before each round.
/// It looks only at the headers of batches, so that its own CPU time disturbs little.</summary>
internal sealed partial class HistoryReader(Stand stand)
{
    private const short LastFetchVersionWithNames = 12;
    private const int FetchBytesMax = 1024 * 1024;
    private const int NotNeeded = 4;

    private long _offset;

    /// <summary>Goes on where it has stopped, until some other work ends. Returns the bytes it read a second.</summary>
    public async Task<double> ReadUntilAsync(Task other, double bytesPerSecondMax, CancellationToken cancellation)
    {
        using var pool = new PinnedBlockPool();
        await using var connection = await BrokerConnection.OpenAsync(
            stand.Endpoint, new ClientOptions(), pool, continuesOnReadLoop: false, cancellation);
        var (clock, bytesCount) = (Stopwatch.StartNew(), 0L);
        while (!other.IsCompleted)
        {
            if (_offset == 0)
            {
                Uncache();
            }

            FetchRequest request = new();
            request.Topics.Add().Topic = Stand.History;
            request.Topics[0].Partitions.Add(new() { FetchOffset = _offset, PartitionMaxBytes = FetchBytesMax });
            bytesCount += await connection.RequestAsync(request, Pass, cancellation, LastFetchVersionWithNames);
            if (TimeSpan.FromSeconds(bytesCount / bytesPerSecondMax) - clock.Elapsed is { Ticks: > 0 } ahead)
            {
                await Task.Delay(ahead, cancellation);
            }
        }

        await other;
        return bytesCount / clock.Elapsed.TotalSeconds;
    }

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    private static partial int Advise(SafeFileHandle file, long position, long length, int advice);

    private int Pass(FetchResponse response)
    {
        var partition = response.Responses[0].Partitions[0];
        if (partition.ErrorCode != ErrorCode.None)
        {
            throw new SuiteException($"a fetch of old records failed with {partition.ErrorCode.Name()}");
        }

        var batches = partition.Records.Bytes;
        while (RecordBatchHeader.TryRead(batches, out var header))
        {
            _offset = header.NextOffset < partition.HighWatermark ? header.NextOffset : 0;
            batches = batches.Slice(header.TotalSizeInBytes);
        }

        return partition.Records.SizeInBytes;
    }

    private void Uncache()
    {
        foreach (var path in Directory.EnumerateFiles(Path.Combine(stand.LogFolder, $"{Stand.History}-0"), "*.log"))
        {
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite);
            _ = Advise(file, 0, 0, NotNeeded);
        }
    }
}
