using System.Buffers.Binary;

namespace FastLog.LoadGen.Experiments.Growth;

/// <summary>One partition with a long past. Its old segments hold sound batches of zeros, of which only the heads take
/// space on the disk.</summary>
internal static class LongLog
{
    public const string Work =
        "MB in sparse segments of 100 MB; create indexes them; 1,000 writes and 20 reads at either size";

    private const string Topic = "long";
    private const int BatchMegabytes = 10;
    private const int BatchesPerSegment = 10;
    private const int ReadsCount = 20;

    public static async Task RunAsync(Steps steps, int megabytes)
    {
        var (old, fresh) = (Caller.BatchOf(BatchMegabytes * 1_000_000), Caller.BatchOf(100));
        var count = Math.Max(1, megabytes / BatchMegabytes);
        await steps.Caller.CreateAsync(Topic, 1);
        await steps.StopAsync();
        WriteSegments(Path.Combine(steps.LogDirectory, $"{Topic}-0"), old, count);
        await steps.MeasureAsync("create", steps.StartAsync);
        await steps.MeasureAsync("metadata", () => steps.Caller.DescribeAsync(1));
        await steps.MeasureAsync("produce", 1_000, _ => steps.Caller.ProduceAsync(Topic, 1, fresh));
        await steps.MeasureAsync(
            "fetch", ReadsCount, index => steps.Caller.FetchAsync(Topic, 1, index * count / ReadsCount, old.Length));
        await steps.MeasureRestartsAsync(() => steps.Caller.FetchAsync(Topic, 1, count, fresh.Length));
        await steps.MeasureAsync("delete", () => steps.Caller.DeleteAsync(Topic));
    }

    private static void WriteSegments(string folder, byte[] batch, int count)
    {
        // A broker that stopped cleanly would believe them.
        Array.ForEach(Directory.GetFiles(folder, "*index"), File.Delete);
        var head = batch.AsSpan().TrimEnd((byte)0).ToArray();
        foreach (var offsets in Enumerable.Range(0, count).Chunk(BatchesPerSegment))
        {
            using var segment = File.Create(Path.Combine(folder, $"{offsets[0]:D20}.log"));
            segment.SetLength((long)offsets.Length * batch.Length);
            foreach (var offset in offsets)
            {
                // The CRC does not cover the base offset.
                BinaryPrimitives.WriteInt64BigEndian(head, offset);
                segment.Position = (long)(offset - offsets[0]) * batch.Length;
                segment.Write(head);
            }
        }

        // The active segment.
        File.WriteAllBytes(Path.Combine(folder, $"{count:D20}.log"), []);
    }
}
