using System.Diagnostics;

namespace FastLog.LoadGen.Tiered;

/// <summary>A partition whose closed segments are uploaded goes from broker to broker.</summary>
internal static class MoveRow
{
    private const int NodesCount = 3;
    private const double SecondsMax = 10;

    public static async Task RunAsync(FiguresOptions options, CancellationToken cancellation)
    {
        await using var stand = await TieredStand.StartAsync(options, NodesCount, usesProxy: false, cancellation);
        var sizeInBytes = options.BytesOf(options.MoveGigabytes);
        var topic = await TieredTopic.CreateAsync(stand, sizeInBytes);
        await topic.WriteLargeAsync(sizeInBytes);
        var recordBytes = (double)topic.SizeInBytes / topic.RecordsCount;
        await topic.UntilUploadedAsync(topic.RecordsCount - (long)(topic.SegmentBytes / recordBytes) - 1);
        var localBytes = (topic.RecordsCount - await topic.UploadedEndAsync()) * recordBytes;

        var seconds = new Figure();
        for (var run = 1; run <= options.RunsCount; run++)
        {
            var watch = Stopwatch.StartNew();
            await stand.PlaceAsync(topic.Name, (run % NodesCount) + 1);
            seconds.Add(watch.Elapsed.TotalSeconds);
        }

        Figure.Print(
            $"moving a partition of {topic.SizeInBytes / 1e9:F1} GB, {localBytes / 1e9:F2} GB of it not uploaded",
            seconds.Text("s"),
            Figure.Goal($"under {SecondsMax} s", seconds.Median < SecondsMax));
    }
}
