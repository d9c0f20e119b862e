using System.CommandLine;
using System.Diagnostics;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Storage.Disk;
using FastLog.LoadGen.Storage.Measuring;
using FastLog.Storage;

namespace FastLog.LoadGen.Storage.Commands;

/// <summary><c>reads SIZE_GB</c>: one batch from anywhere in a large log, found by offset and by timestamp in turns.</summary>
internal static class ReadsCommand
{
    private const int BatchBytes = 16_384;
    private const int BytesPerGigabyte = 1_000_000_000;

    public static Command Create()
    {
        SharedOptions shared = new(roundsDefault: 5);
        Argument<double> gigabytes = new("size-gb") { Description = "Size of the log in GB, 10^9 bytes." };
        Option<int> reads = new("--reads") { Description = "Reads of each kind in a round.", DefaultValueFactory = _ => 20_000 };
        Command command = new("reads", "Random reads in a large log.") { gigabytes, reads };
        shared.AddTo(command);
        command.SetAction(parsed => Run(
            parsed.GetValue(shared.Parent)!, parsed.GetValue(shared.Rounds), parsed.GetValue(gigabytes), parsed.GetValue(reads)));
        return command;
    }

    private static void Run(string parent, int rounds, double gigabytes, int reads)
    {
        using FreshFolder folder = new(parent);
        LogDirectory directory = BenchDirectory.Open(folder.Below("reads"));
        LogConfig config = new() { FlushMessages = long.MaxValue, MessageTimestampAfterMaxMs = long.MaxValue };
        PartitionLog log = BenchDirectory.OpenLogs(directory, 1, config)[0];
        long firstMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        long batches = Fill(log, (long)(gigabytes * BytesPerGigabyte), firstMs);
        directory.FlushAll();

        Random random = new(1);
        byte[] buffer = new byte[2 * BatchBytes];
        Report report =
            new($"reads, one batch of {BatchBytes} bytes each, log of {gigabytes} GB, {rounds} rounds of {reads}");
        for (int round = 0; round < rounds; round++)
        {
            Measure("offset", () => random.NextInt64(log.LogEndOffset));
            Measure("timestamp", () => log.OffsetForTimestamp(firstMs + random.NextInt64(batches)).Offset);
        }

        report.Print();
        directory.DisposeAsync().AsTask().GetAwaiter().GetResult();

        // One way to find the offset, and what reading from there takes.
        void Measure(string key, Func<long> find)
        {
            Samples micros = new();
            TimeSpan cpuBefore = Environment.CpuUsage.TotalTime;
            long begin = Stopwatch.GetTimestamp();
            for (int i = 0; i < reads; i++)
            {
                long at = Stopwatch.GetTimestamp();
                ReadResult read = log.Read(find(), BatchBytes, long.MaxValue, atLeastOneBatch: true);
                if (read.SizeInBytes == 0)
                    throw new IOException($"nothing to read: {read.Status}");
                read.Lease!.File.Read(read.Position, buffer.AsSpan(0, Math.Min(buffer.Length, read.SizeInBytes)));
                read.Lease.Dispose();
                micros.Add(Stopwatch.GetElapsedTime(at).TotalMicroseconds);
            }
            double seconds = Stopwatch.GetElapsedTime(begin).TotalSeconds;
            var cpu = Environment.CpuUsage.TotalTime - cpuBefore;
            report.Add($"by {key}, median", $"{key}_p50_us", micros.Median, "µs");
            report.Add($"by {key}, 99 %", $"{key}_p99_us", micros.Quantile(0.99), "µs");
            report.Add($"by {key}, reads", $"{key}_reads_s", reads / seconds, "per s");
            report.Add($"by {key}, CPU", $"{key}_cpu_us", cpu.TotalMicroseconds / reads, "µs per read");
        }
    }

    // A millisecond for each batch: every one can be asked for by its time.
    private static long Fill(PartitionLog log, long bytes, long firstMs)
    {
        long batches = Math.Max(1, bytes / BatchBytes);
        for (long i = 0; i < batches; i++)
        {
            DurableGate.Append(log, BenchBatches.Make(BatchBytes, firstMs + i));
        }
        return batches;
    }
}
