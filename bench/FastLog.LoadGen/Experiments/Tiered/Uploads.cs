using FastLog.Load.Measuring;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Experiments.Tiered;

/// <summary>The broker's CPU from the first produce to the last upload, for tiered and other topics in turn.</summary>
internal static class Uploads
{
    private const string Plain = "without uploads", Uploaded = "with uploads";

    public static Scenario Scenario { get; } = new("upload", "the broker's CPU for a GB of 15 kB batches", RunAsync)
    {
        Figures = [BrokerCpuSecondsPerGigabyte],
        Goals = [new(BrokerCpuSecondsPerGigabyte, 1.4) { Of = Uploaded, Times = Plain }],
    };

    private static async Task RunAsync(Trial trial)
    {
        await using var stand = await TieredStand.StartAsync(trial, nodesCount: 1, usesProxy: false);
        var sizeInBytes = trial.BytesOf(gigabytes: 1.5);

        // The runtime compiles code anew after 30 calls, and again later. Small segments get that done for requests.
        var small = await TieredTopic.CreateAsync(stand, sizeInBytes: 0, staysLocal: true);
        await small.WriteLargeAsync(sizeInBytes / 8);
        await small.UploadAllAsync();
        await WriteAsync(stand, sizeInBytes / 2, isTiered: true);
        await trial.InTurnsAsync(
        [
            new(Plain, _ => WriteAsync(stand, sizeInBytes, isTiered: false)),
            new(Uploaded, _ => WriteAsync(stand, sizeInBytes, isTiered: true)),
        ]);
    }

    private static async Task<Sample> WriteAsync(TieredStand stand, long sizeInBytes, bool isTiered)
    {
        // Nothing is deleted, since only one of the two would pay for that.
        var topic = await TieredTopic.CreateAsync(stand, sizeInBytes, isTiered, staysLocal: true);
        var measurement = Measurement.Start(stand.Pids);
        await topic.WriteAsync(sizeInBytes, recordBytes: 100, batchRecords: 140);
        await topic.UploadAllAsync();
        return Sample.Of(measurement.Stop(), topic.RecordsCount, topic.SizeInBytes);
    }
}
