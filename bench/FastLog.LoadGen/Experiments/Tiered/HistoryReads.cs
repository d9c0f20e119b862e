using System.Diagnostics;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Experiments.Tiered;

/// <summary>One consumer reads what only the store holds, through a proxy with and without a delay.</summary>
internal static class HistoryReads
{
    private const int DelayMs = 50;
    private const int FirstRecordsCount = 4;
    private const string Near = "reading", Far = "with 50 ms for each request", First = "the first record with those";

    private static readonly Figure RequestsPerGigabyte = new("requests/GB", "N0");
    private static readonly Figure WaitMs = new("ms");

    public static Scenario Scenario { get; } = new("history", "reading 2 GB from a near and a far store", RunAsync)
    {
        Figures = [MegabytesPerSecond, RequestsPerGigabyte, WaitMs],
        Goals = [new(MegabytesPerSecond, 0.8) { Of = Far, Times = Near }, new(WaitMs, 3 * DelayMs) { Of = First }],
    };

    private static async Task RunAsync(Trial trial)
    {
        await using var stand = await TieredStand.StartAsync(trial, nodesCount: 1, usesProxy: true);

        // A small topic gets the code compiled.
        var topic = await TieredTopic.OfHistoryAsync(stand, trial.BytesOf(gigabytes: 0.2));
        await ReadAsync(delayMs: 0);

        var beforeUploads = stand.Proxy.RequestsCount;
        topic = await TieredTopic.OfHistoryAsync(stand, trial.BytesOf(gigabytes: 2));
        trial.Record($"uploading segments of {topic.SegmentBytes / 1e6:F0} MB", WithRequests(new(), beforeUploads));
        await using var connection = await stand.ConnectAsync(stand.Endpoint);
        await trial.InTurnsAsync([new(First, FirstRecordAsync)], FirstRecordsCount);
        await trial.InTurnsAsync([new(Near, _ => ReadAsync(delayMs: 0)), new(Far, _ => ReadAsync(DelayMs))]);

        Sample WithRequests(Sample sample, long before) =>
            sample.With(RequestsPerGigabyte, (stand.Proxy.RequestsCount - before) * 1e9 / topic.SizeInBytes);

        async Task<Sample> ReadAsync(int delayMs)
        {
            (stand.Proxy.DelayMs, var before) = (delayMs, stand.Proxy.RequestsCount);
            var read = await stand.RunAsync(topic.Name, $"consume --records {topic.RecordsCount}");
            return WithRequests(Sample.Of(read), before);
        }

        // From the end backwards, so that no read-ahead has been where the next one begins.
        async Task<Sample> FirstRecordAsync(int run)
        {
            stand.Proxy.DelayMs = DelayMs;
            var offset = (long)(topic.RecordsCount * (FirstRecordsCount - run + 0.1) / FirstRecordsCount);
            var watch = Stopwatch.StartNew();
            await stand.UntilAsync(
                "a record of history arrives",
                () => stand.FetchAsync(connection, topic.Name, offset, partition => partition.Records.SizeInBytes > 0),
                pauseMs: 0);
            var sample = new Sample { [WaitMs] = watch.Elapsed.TotalMilliseconds };
            await Task.Delay(10 * DelayMs, stand.Cancellation);
            return sample;
        }
    }
}
