using System.Diagnostics;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Experiments.Tiered;

/// <summary>A partition whose closed segments are uploaded goes from broker to broker.</summary>
internal static class PartitionMove
{
    private const int NodesCount = 3;

    public static Scenario Scenario { get; } =
        new("move", "a large partition moves to another broker", RunAsync)
        {
            Figures = [Seconds],
            Goals = [new(Seconds, 10)],
        };

    private static async Task RunAsync(Trial trial)
    {
        await using var stand = await TieredStand.StartAsync(trial, NodesCount, usesProxy: false);
        var sizeInBytes = trial.BytesOf(trial.Plan.MoveGigabytes);
        var topic = await TieredTopic.CreateAsync(stand, sizeInBytes);
        await topic.WriteLargeAsync(sizeInBytes);
        var recordBytes = (double)topic.SizeInBytes / topic.RecordsCount;
        await topic.UntilUploadedAsync(topic.RecordsCount - (long)(topic.SegmentBytes / recordBytes) - 1);
        var localBytes = (topic.RecordsCount - await topic.UploadedEndAsync()) * recordBytes;

        await trial.InTurnsAsync(
            [new($"{topic.SizeInBytes / 1e9:F1} GB, {localBytes / 1e9:F2} GB of it not uploaded", MoveAsync)]);

        async Task<Sample> MoveAsync(int run)
        {
            var watch = Stopwatch.StartNew();
            await stand.PlaceAsync(topic.Name, (run % NodesCount) + 1);
            return new() { [Seconds] = watch.Elapsed.TotalSeconds };
        }
    }
}
