using FastLog.Load.Measuring;

namespace FastLog.LoadGen.Tiered;

/// <summary>The broker's CPU from the first produce to the last upload, for tiered and other topics in turn.</summary>
internal static class UploadRow
{
    private const double RatioMax = 1.4;

    public static async Task RunAsync(FiguresOptions options, CancellationToken cancellation)
    {
        await using var stand = await TieredStand.StartAsync(options, nodesCount: 1, usesProxy: false, cancellation);
        var (plain, tiered, sizeInBytes) = (new Figure(), new Figure(), options.BytesOf(gigabytes: 1.5));

        // The runtime compiles code anew after 30 calls, and again later. Small segments get that done for requests.
        var small = await TieredTopic.CreateAsync(stand, sizeInBytes: 0, staysLocal: true);
        await small.WriteLargeAsync(sizeInBytes / 8);
        await small.UploadAllAsync();
        await CpuSecondsPerGigabyteAsync(stand, sizeInBytes / 2, isTiered: true);
        for (var run = 0; run < options.RunsCount; run++)
        {
            plain.Add(await CpuSecondsPerGigabyteAsync(stand, sizeInBytes, isTiered: false));
            tiered.Add(await CpuSecondsPerGigabyteAsync(stand, sizeInBytes, isTiered: true));
        }

        var ratio = tiered.Median / plain.Median;
        Figure.Print("producing 15 kB batches: the broker's CPU", plain.Text("s/GB"));
        Figure.Print(
            "the same with uploads",
            $"{tiered.Text("s/GB")}, {ratio:F2} times",
            Figure.Goal($"at most {RatioMax} times", ratio <= RatioMax));
    }

    private static async Task<double> CpuSecondsPerGigabyteAsync(TieredStand stand, long sizeInBytes, bool isTiered)
    {
        // Nothing is deleted, since only one of the two would pay for that.
        var topic = await TieredTopic.CreateAsync(stand, sizeInBytes, isTiered, staysLocal: true);
        var before = stand.Use.Times;
        await topic.WriteAsync(sizeInBytes, recordBytes: 100, batchRecords: 140);
        await topic.UploadAllAsync();
        var after = stand.Use.Times;
        var ticks = after.UserTicks + after.SystemTicks - before.UserTicks - before.SystemTicks;
        return (double)ticks / ProcFiles.TicksPerSecond / (topic.SizeInBytes / 1e9);
    }
}
