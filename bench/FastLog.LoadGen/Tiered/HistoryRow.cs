using System.Diagnostics;

namespace FastLog.LoadGen.Tiered;

/// <summary>One consumer reads what only the store holds, through a proxy with and without a delay.</summary>
internal static class HistoryRow
{
    private const int DelayMs = 50;
    private const int DelaysToFirstRecordMax = 3;
    private const double ShareMin = 0.8;
    private const int FirstRecordsCount = 4;

    public static async Task RunAsync(FiguresOptions options, CancellationToken cancellation)
    {
        await using var stand = await TieredStand.StartAsync(options, nodesCount: 1, usesProxy: true, cancellation);
        await ReadAsync(stand, await TieredTopic.OfHistoryAsync(stand, options.BytesOf(gigabytes: 0.2)));

        var requestsCount = stand.Proxy.RequestsCount;
        var topic = await TieredTopic.OfHistoryAsync(stand, options.BytesOf(gigabytes: 2));
        var gigabytes = topic.SizeInBytes / 1e9;
        var writeRequests = (stand.Proxy.RequestsCount - requestsCount) / gigabytes;
        var firstMs = await FirstRecordsAsync(stand, topic);
        var (near, far, readRequests) = (new Figure(), new Figure(), new Figure());
        for (var run = 0; run < options.RunsCount; run++)
        {
            foreach (var (rate, delayMs) in new[] { (near, 0), (far, DelayMs) })
            {
                (stand.Proxy.DelayMs, requestsCount) = (delayMs, stand.Proxy.RequestsCount);
                rate.Add(await ReadAsync(stand, topic));
                readRequests.Add((stand.Proxy.RequestsCount - requestsCount) / gigabytes);
            }
        }

        var share = far.Median / near.Median;
        Figure.Print($"reading {gigabytes:F1} GB of history", near.Text("MB/s", "F0"));
        Figure.Print(
            $"the same with {DelayMs} ms for each request",
            $"{far.Text("MB/s", "F0")}, {share:P0}",
            Figure.Goal($"at least {ShareMin:P0}", share >= ShareMin));
        Figure.Print(
            "the first record with that delay",
            firstMs.Text("ms", "F0"),
            Figure.Goal($"within {DelaysToFirstRecordMax} delays", firstMs.Median <= DelaysToFirstRecordMax * DelayMs));
        Figure.Print($"requests to upload segments of {topic.SegmentBytes / 1e6:F0} MB", $"{writeRequests:F0} per GB");
        Figure.Print("requests to read them", readRequests.Text("per GB", "F0"));
    }

    private static async Task<double> ReadAsync(Stand stand, TieredTopic topic) =>
        (await stand.RunAsync(topic.Name, $"consume --records {topic.RecordsCount}")).MegabytesPerSecond;

    // From the end backwards, so that no read-ahead has been where the next one begins.
    private static async Task<Figure> FirstRecordsAsync(TieredStand stand, TieredTopic topic)
    {
        stand.Proxy.DelayMs = DelayMs;
        await using var connection = await stand.ConnectAsync(stand.Endpoint);
        var elapsedMs = new Figure();
        for (var place = FirstRecordsCount - 1; place >= 0; place--)
        {
            var offset = (long)(topic.RecordsCount * (place + 0.1) / FirstRecordsCount);
            var watch = Stopwatch.StartNew();
            await stand.UntilAsync(
                "a record of history arrives",
                () => stand.FetchAsync(connection, topic.Name, offset, partition => partition.Records.SizeInBytes > 0),
                pauseMs: 0);
            elapsedMs.Add(watch.Elapsed.TotalMilliseconds);
            await Task.Delay(10 * DelayMs, stand.Cancellation);
        }

        return elapsedMs;
    }
}
