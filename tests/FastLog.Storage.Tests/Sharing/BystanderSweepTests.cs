using FastLog.Platform.Sharing;

namespace FastLog.Storage.Tests.Sharing;

/// <summary>Ordinary applications beside a load and its backlogs, on modelled volumes. Each is judged by itself.
/// </summary>
public sealed class BystanderSweepTests
{
    [Theory]
    [InlineData(125, 3_000, 0.7)]
    [InlineData(40, 960, 0.7)]
    [InlineData(250, 16_000, 1)]
    [InlineData(400, 3_000, 0.7)]
    public void Bystanders_fare_well_beside_every_backlog_that_fits(int megabytes, int requests, double latencyMs)
    {
        BacklogKind[][] disturbances =
        [
            [BacklogKind.Consumers],
            [BacklogKind.Followers],
            [BacklogKind.Compaction],
            [BacklogKind.Consumers, BacklogKind.Uploads, BacklogKind.Scrubbing],
        ];
        var offered = 0.32 * megabytes;
        foreach (var kinds in disturbances)
        {
            // The first backlog fits into the page cache, so that commits take a second request.
            foreach (var sizeInBytes in (double[])[2e9, 1e11])
            {
                var directory = new ModelDirectory(new(megabytes, requests, latencyMs), TestSeed.Value)
                {
                    OfferedMegabytes = offered,
                    InFlightBytes = (int)(offered * 1e5),
                };
                var bystanders = directory.AddBystanders(Math.Min(1, megabytes / 125.0));
                Array.ForEach(kinds, kind => directory.AddBacklog(kind, 0.8 * offered / kinds.Length, sizeInBytes));

                // The limit is unknown at first, and work that prevents harm may pass the bound on latency meanwhile.
                directory.Run(seconds: 20);

                var outcome = directory.Run(seconds: 8);

                Assert.True(
                    FareWell(bystanders) && outcome.Megabytes > 0.98 * offered
                    && outcome is { LatencyMs: < 100, GrowthMegabytes: < 0 },
                    $"{string.Join('+', kinds)} of {sizeInBytes}: {bystanders}; {outcome}");
            }
        }
    }

    [Fact]
    public void A_late_consumer_gets_what_the_load_and_the_bystanders_leave()
    {
        var directory = new ModelDirectory(new(125, 3_000), TestSeed.Value) { OfferedMegabytes = 40 };
        var bystanders = directory.AddBystanders();
        directory.AddBacklog(BacklogKind.Consumers, inflowMegabytes: 40);

        var outcome = directory.Run(seconds: 60);

        Assert.InRange(outcome.ReadMegabytes, 48, 125);
        Assert.InRange(outcome.LatencyMs, 0, 100);
        Assert.InRange(bystanders.FiveBatches.KeptShare, 0.98, 1.02);
        Assert.InRange(bystanders.Waiting.KeptShare, 0.6, 1.02);
        Assert.InRange(bystanders.Transactions.KeptShare, 0.6, 1.02);
        Assert.InRange(bystanders.Offsets.KeptShare, 0.98, 1.02);
        Assert.InRange(directory.Device.CommitLoad.OverloadedSeconds, 0, 5);
    }

    [Theory]
    [InlineData(nameof(BacklogKind.Consumers), 16_300)]
    [InlineData(nameof(BacklogKind.Consumers), 130_000)]
    [InlineData(nameof(BacklogKind.Compaction), 16_300)]
    [InlineData(nameof(BacklogKind.Compaction), 1_000)]
    [InlineData(nameof(BacklogKind.Scrubbing), 130_000)]
    public void Routine_work_keeps_a_small_share_beside_producers_that_saturate_the_disk(string kind, int batchBytes)
    {
        var directory = new ModelDirectory(new(125, 3_000), TestSeed.Value)
        {
            BatchBytes = batchBytes,
            InFlightBytes = 5_000_000,
        };
        directory.AddBacklog(Enum.Parse<BacklogKind>(kind), inflowMegabytes: 50).IsHarmNear = false;
        directory.Run(seconds: 15);

        Assert.InRange(directory.Run(seconds: 10).ReadMegabytes, 2, 16);
    }

    private static bool FareWell(ModelDirectory.Bystanders bystanders) => bystanders is
    {
        FiveBatches.KeptShare: > 0.9,
        Waiting.KeptShare: > 0.55,
        Transactions.KeptShare: > 0.55,
        Offsets.KeptShare: > 0.95,
    };
}
