using System.Runtime.InteropServices;
using FastLog.Records;
using FastLog.Storage.Gathering;
using FastLog.Testing.Programs;

namespace FastLog.Storage.Tests.Logs;

/// <summary>The tail cache with real files, and a kernel that really needs its memory.</summary>
public sealed class MemoryPressureTests(ITestOutputHelper output)
{
    private const int MiB = 1024 * 1024;
    private const int LookbackBytes = 128 * MiB;
    private const int BytesPerSecond = 4 * MiB;
    private const int LapSeconds = LookbackBytes / BytesPerSecond;

    // The process is killed unless the ring gives way: that and the other memory alone exceed the limit.
    private const int LimitBytes = 352 * MiB;
    private const int OtherBytes = 240 * MiB;

    // The other logs are quiet. Their last chunks stay open in old pages, or are closed and opened again.
    private const int BusyLogsCount = 4;
    private const int LogsCount = 24;

    private readonly byte[][] _large = Batches(count: 31, bytesMin: 20_000, bytesMax: 200_000);
    private readonly byte[][] _small = Batches(count: 29, bytesMin: 10, bytesMax: 600);
    private LogStand _stand = null!;
    private int _second;

    private TailCache Cache => _stand.Log.Set.Resources.TailCache!;

    [Fact(Explicit = true)]
    public Task Every_byte_is_served_right_while_the_ring_wraps_and_gives_way()
    {
        Needs.That(ReclaimableMemory.TryReserve(MiB) is not null, "This system takes no offers of memory.");
        return OwnProcess.RunAsync(output, FillAndWrapAsync, LimitBytes);
    }

    // Some records hold whole blocks of zeros, as a page does that the kernel has taken.
    private static byte[][] Batches(int count, int bytesMin, int bytesMax)
    {
        var random = new Random(count);
        return
        [
            .. from number in Enumerable.Range(0, count)
               let text = random.GetString("abcdefghijklmnopqrstuvwxyz", random.Next(bytesMin, bytesMax))
               let zerosCount = number % 5 == 0 ? text.Length / 2 : 0
               select TestBatches.Make(1, text[zerosCount..].PadRight(text.Length, '\0')),
        ];
    }

    private static unsafe nint TakeMemory(int sizeInBytes)
    {
        var address = Marshal.AllocHGlobal(sizeInBytes);
        new Span<byte>((void*)address, sizeInBytes).Fill(1);
        return address;
    }

    private async Task FillAndWrapAsync()
    {
        using var scratch = new ScratchDirectory();
        _stand = new LogStand(new PosixFileSystem(), root: scratch.Path, logs: LogsCount, options: LogStand.Options with
        {
            CommitJournalBytes = 4 * MiB,
            AppendBufferBytes = 8 * MiB,
            LookbackBytes = LookbackBytes,

            // No reader counts as late, or its log would go through the page cache.
            UnreadMsMin = -1,
        });
        Write(2 * LapSeconds);
        var fullBytes = Cache.UsedBytes;
        Assert.InRange(fullBytes, LookbackBytes * 3 / 4, LimitBytes);

        using var stop = new CancellationTokenSource();
        var reading = Task.Factory.StartNew(() => CompareRecent(stop.Token), TaskCreationOptions.LongRunning);
        try
        {
            // No second passes between the loss and these reads, so each reader has to notice it by itself.
            var other = TakeMemory(OtherBytes);
            CompareAll();
            output.WriteLine($"The cache held {fullBytes / MiB} MiB, and {Cache.UsedBytes / MiB} under pressure.");
            Assert.InRange(Cache.UsedBytes, 0, Math.Min(fullBytes * 3 / 4, LimitBytes - OtherBytes));

            // After a minute the ring grows again, and pushes out its own pages.
            Write(3 * LapSeconds);
            Marshal.FreeHGlobal(other);
        }
        finally
        {
            await stop.CancelAsync();
            await reading;
        }

        // A direct write that had repeated a lost block would show only now.
        await _stand.RestartCleanly();
        CompareAll();
        await _stand.Directory.DisposeAsync();
    }

    private byte[] BatchAt(int log, long offset) => log < BusyLogsCount || offset == 0
        ? _large[((7 * log) + offset) % _large.Length]
        : _small[((7 * log) + offset) % _small.Length];

    private void Write(int seconds)
    {
        for (var end = _second + seconds; _second < end; _second++)
        {
            for (var bytes = 0; bytes < BytesPerSecond; _stand.Flush())
            {
                bytes += Enumerable.Range(0, BusyLogsCount).Sum(Append);
            }

            _ = Enumerable.Range(BusyLogsCount, LogsCount - BusyLogsCount).Where(IsDue).Sum(Append);
            _stand.Flush();
            _stand.Clock.Advance(1_000);
            _stand.Directory.WriteBehind();
            while (Cache.TryGrowLookback())
            {
            }
        }

        bool IsDue(int log) => _second % (1 + (log % 10)) == 0;
    }

    private int Append(int number)
    {
        var log = _stand.Logs[number];
        var batch = BatchAt(number, log.LogEndOffset);
        Assert.Equal(AppendError.None, log.Append(TestBatches.Sequence(batch), AppendOrigin.Client, 0).Error);
        return batch.Length;
    }

    private void CompareRecent(CancellationToken stop)
    {
        var (random, buffer) = (new Random(1), new byte[MiB]);
        while (!stop.IsCancellationRequested)
        {
            // A lap has about 300 batches of each busy log.
            var log = random.Next(LogsCount);
            var end = _stand.Logs[log].LogEndOffset;
            Compare(log, random.NextInt64(Math.Max(0, end - 300), end), buffer);
        }
    }

    private void CompareAll()
    {
        var buffer = new byte[MiB];
        for (var log = 0; log < LogsCount; log++)
        {
            for (var offset = 0; offset < _stand.Logs[log].LogEndOffset; offset++)
            {
                Compare(log, offset, buffer);
            }
        }
    }

    private void Compare(int log, long offset, byte[] buffer)
    {
        var read = _stand.Logs[log].Read(offset, 1, long.MaxValue, atLeastOneBatch: true);
        using var lease = read.Lease;
        var batch = BatchAt(log, offset);
        Assert.Equal((ReadStatus.Ok, batch.Length), (read.Status, read.SizeInBytes));

        var expected = buffer.AsSpan(MiB / 2, batch.Length);
        batch.CopyTo(expected);
        RecordBatchHeader.WriteBaseOffset(expected, offset);
        RecordBatchHeader.WritePartitionLeaderEpoch(expected, 0);
        var served = buffer.AsSpan(0, lease!.File.Read(read.Position, buffer.AsSpan(0, batch.Length)));
        Assert.True(served.SequenceEqual(expected), $"Log {log} served wrong bytes at offset {offset}.");
    }
}
