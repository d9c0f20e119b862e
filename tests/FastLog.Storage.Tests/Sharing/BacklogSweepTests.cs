using FastLog.Platform.Sharing;
using FastLog.Storage.Parts;

namespace FastLog.Storage.Tests.Sharing;

/// <summary>Backlogs beside producers, on modelled volumes.</summary>
public sealed class BacklogSweepTests
{
    private const double FittingShare = 0.85;
    private const double LongestWaitSeconds = 0.04;
    private const int LogsCount = 48;

    private static readonly Func<ModelVolume>[] Shapes =
    [
        () => new(125, 3_000),
        () => new(40, 960),
        () => new(20, 1_000, latencyMs: 2),
        () => new(250, 16_000, latencyMs: 1),
        () => new(400, 3_000),
        () => new(200, 40_000, latencyMs: 0.2) { BurstSeconds = 0 },
    ];

    public enum Layout
    {
        Plain,
        SkewedLogs,
        TwoBacklogs,
        JournalVolume,
    }

    [Theory]
    [Trait("Speed", "Slow")]
    [InlineData(nameof(BacklogKind.Replicas), Layout.Plain)]
    [InlineData(nameof(BacklogKind.Uploads), Layout.Plain)]
    [InlineData(nameof(BacklogKind.Consumers), Layout.Plain)]
    [InlineData(nameof(BacklogKind.Followers), Layout.SkewedLogs)]
    [InlineData(nameof(BacklogKind.Compaction), Layout.TwoBacklogs)]
    [InlineData(nameof(BacklogKind.Consumers), Layout.JournalVolume)]
    public void A_backlog_shrinks_wherever_it_fits_beside_one_copy_of_the_load(string kindName, Layout layout)
    {
        var kind = Enum.Parse<BacklogKind>(kindName);
        var (failures, triedCount) = (new List<string>(), 0);
        var cases =
            from shape in Shapes
            from share in (double[])[0.2, 0.4, 0.55, 0.7]
            from batchBytes in (int[])[1_000, 16_300, 130_000]
            from hasKeys in (bool[])[true, false]
            select (shape, share, batchBytes, hasKeys);
        foreach (var (shape, share, batchBytes, hasKeys) in cases)
        {
            var volume = shape();
            var offered = share * volume.BytesPerSecond;

            // A late consumer must fit beside the commits as they come, unless a journal volume takes them.
            var mayWait = kind != BacklogKind.Consumers || (layout == Layout.JournalVolume && batchBytes < 64_000);
            var inflow = SpareBytes(volume, offered, batchBytes, mayWait ? LongestWaitSeconds : 0);
            if (inflow <= 0)
            {
                continue;
            }

            triedCount++;
            var directory = new ModelDirectory(volume, TestSeed.Value + triedCount)
            {
                LogsCount = LogsCount,
                BatchBytes = batchBytes,
                OfferedMegabytes = offered / 1e6,
                InFlightBytes = (int)(offered / 5),
                IsSkewed = layout == Layout.SkewedLogs,
                JournalVolume = layout == Layout.JournalVolume ? shape() : null,
            };
            BacklogKind[] kinds = layout == Layout.TwoBacklogs ? [kind, BacklogKind.Replicas] : [kind];
            var backlogs = Array.ConvertAll(
                kinds, one => directory.AddBacklog(one, inflow / 1e6 / kinds.Length, 100 * volume.BytesPerSecond));
            directory.Configure(hasKeys ? new(volume.BytesPerSecond, volume.RequestsPerSecond) : default);
            directory.Run(seconds: 20);
            var sizes = Array.ConvertAll(backlogs, backlog => backlog.SizeInBytes);

            // Two backlogs gain on each other in turns.
            var outcome = directory.Run(seconds: 15 * kinds.Length);
            if (backlogs.Where((backlog, i) => backlog.SizeInBytes >= sizes[i]).Any()
                || outcome.Megabytes < 0.98 * offered / 1e6)
            {
                failures.Add($"{volume}, {share} of it in batches of {batchBytes}, keys: {hasKeys}: {outcome}");
            }
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));
        Assert.InRange(triedCount, 40, int.MaxValue);
    }

    [Theory]
    [InlineData(40, 52)]
    [InlineData(50, 45)]
    public void A_late_consumer_gets_what_producers_leave_within_the_bound_on_latency(int offered, int readMin)
    {
        var directory = Usual(BacklogKind.Consumers, offered);

        var outcome = directory.Run(seconds: 30);

        Assert.InRange(outcome.Megabytes, offered - 0.5, offered + 0.5);
        Assert.InRange(outcome.ReadMegabytes, readMin, 125);
        Assert.InRange(outcome.LatencyMs, 0, 100);
    }

    [Theory]
    [InlineData(60)]
    [InlineData(70)]
    [InlineData(80)]
    public void A_late_consumer_that_cannot_catch_up_costs_producers_no_rate(int offered)
    {
        var directory = Usual(BacklogKind.Consumers, offered);
        directory.Run(seconds: 30);

        var outcome = directory.Run(seconds: 30);

        Assert.InRange(outcome.Megabytes, offered - 0.5, offered + 0.5);
        Assert.InRange(outcome.ReadMegabytes, 5, offered);
    }

    [Fact]
    public void A_consumer_that_retention_would_overtake_stays_ahead_and_gets_no_more()
    {
        const double RetentionBytes = 12e9;
        var directory = Usual(offered: 80);
        var backlog = directory.AddBacklog(BacklogKind.Consumers, inflowMegabytes: 60, sizeInBytes: 10e9);
        var (race, mostBytes, producedMegabytes) = (default(RetentionRace), 0.0, 0.0);

        for (var second = 0; second < 300; second++)
        {
            producedMegabytes += directory.Run(seconds: 1).Megabytes;
            race = race.After(new(second, (long)backlog.ReadBytes, backlog.SizeInBytes / RetentionBytes));
            (backlog.IsHarmNear, mostBytes) = (race.SecondsLeft < 3600, Math.Max(mostBytes, backlog.SizeInBytes));
        }

        Assert.InRange(mostBytes, 10e9, RetentionBytes);
        Assert.InRange(backlog.SizeInBytes, 10e9, RetentionBytes);
        Assert.InRange(producedMegabytes / 300, 40, 70);
    }

    [Fact]
    public void Producers_at_their_peak_keep_nearly_all_of_it_beside_a_late_consumer()
    {
        var directory = new ModelDirectory(new(125, 3_000));
        directory.Run(seconds: 15);
        var alone = directory.Run(seconds: 15).Megabytes;

        directory.AddBacklog(BacklogKind.Consumers, alone);
        directory.Run(seconds: 15);

        Assert.InRange(directory.Run(seconds: 15).Megabytes, 0.9 * alone, alone);
    }

    [Theory]
    [InlineData(nameof(BacklogKind.Replicas))]
    [InlineData(nameof(BacklogKind.Uploads))]
    [InlineData(nameof(BacklogKind.Compaction))]
    public void Work_that_protects_data_or_space_takes_the_rate_that_it_needs_and_gives_it_back(string kindName)
    {
        var directory = Usual(offered: 80);
        var backlog = directory.AddBacklog(Enum.Parse<BacklogKind>(kindName), inflowMegabytes: 60);
        directory.Run(seconds: 30);

        var pressed = directory.Run(seconds: 30);
        (backlog.SizeInBytes, backlog.InflowMegabytes) = (0, 0);
        directory.Run(seconds: 25);

        Assert.InRange(pressed.GrowthMegabytes, -20, -1);
        Assert.InRange(pressed.Megabytes, 30, 60);
        Assert.InRange(directory.Run(seconds: 10).Megabytes, 79, 81);
    }

    [Fact]
    public void A_throttled_class_whose_backlog_grows_takes_nothing_from_producers()
    {
        var directory = Usual(offered: 45);
        directory.AddBacklog(BacklogKind.Uploads, inflowMegabytes: 45).ReadMegabytesMax = 5;

        var outcome = directory.Run(seconds: 60);

        Assert.Equal((0, 1), (directory.Device.Backlogs[(int)BacklogKind.Uploads].Urgency, outcome.JournalShare));
    }

    [Theory]
    [InlineData(30)]
    [InlineData(100)]
    public void The_key_bounds_the_latency_that_a_late_consumer_costs(int latencyMsMax)
    {
        var directory = Usual(BacklogKind.Consumers, offered: 50);
        directory.Device.BoundLatency(latencyMsMax);
        directory.Run(seconds: 10);

        Assert.InRange(directory.Run(seconds: 10).LatencyMs, 0.3 * latencyMsMax, latencyMsMax);
    }

    [Theory]
    [InlineData(0.3)]
    [InlineData(3)]
    public void A_wrong_limit_starves_nothing(double factor)
    {
        var directory = Usual(BacklogKind.Consumers, offered: 30);
        directory.Configure(new DiskLimit(125e6, 3_000) * factor);

        var outcome = directory.Run(seconds: 20);

        Assert.InRange(outcome.Megabytes, 29.5, 30.5);
        Assert.InRange(outcome.ReadMegabytes, 55, 125);
    }

    [Theory]
    [InlineData(1.15)]
    [InlineData(1.4)]
    [InlineData(2)]
    public void A_late_consumer_still_gets_its_share_when_the_burst_of_a_volume_is_over(double factor)
    {
        var directory = Usual(BacklogKind.Consumers, offered: 50);
        directory.Configure(default);
        directory.Device.Assume(new DiskLimit(125e6, 3_000) * factor);
        directory.Run(seconds: 10);

        var outcome = directory.Run(seconds: 30);

        Assert.InRange(outcome.Megabytes, 49.5, 50.5);
        Assert.InRange(outcome.ReadMegabytes, 45, 125);
        Assert.InRange(outcome.LatencyMs, 0, 100);
    }

    [Fact]
    public void Large_batches_beside_a_slow_reader_teach_no_lower_limit()
    {
        var directory = new ModelDirectory(new(20, 3_000, latencyMs: 2))
        {
            LogsCount = 1,
            BatchBytes = 1_000_000,
            OfferedMegabytes = 2,
        };
        var reader = directory.AddBacklog(BacklogKind.Consumers, inflowMegabytes: 0);
        reader.ReadMegabytesMax = 4;
        directory.Configure(new(20e6, 3_000));
        directory.Run(seconds: 25);
        reader.ReadMegabytesMax = double.PositiveInfinity;

        Assert.InRange(directory.Run(seconds: 10).ReadMegabytes, 16, 18.5);
        Assert.InRange(directory.Device.Limit.Bytes, 19e6, 22e6);
    }

    /// <summary>What is left of the fitting share beside a load whose commits grow for some time.</summary>
    private static double SpareBytes(ModelVolume volume, double offered, int batchBytes, double waitSeconds)
    {
        var commitBytes = Math.Max(batchBytes, offered * waitSeconds / LogsCount);
        var commitsCount = offered / commitBytes;
        var requests = commitsCount * Math.Ceiling(commitBytes / ModelVolume.RequestBytesMax);
        return Math.Min(
            (FittingShare * volume.BytesPerSecond) - offered - (commitsCount * IFile.BlockBytes),
            ((FittingShare * volume.RequestsPerSecond) - requests) * ModelVolume.RequestBytesMax / 2);
    }

    /// <summary>A default cloud volume with its keys, and a class that has to read all that is written.</summary>
    private static ModelDirectory Usual(BacklogKind kind, int offered)
    {
        var directory = Usual(offered);
        directory.AddBacklog(kind, inflowMegabytes: offered);
        return directory;
    }

    private static ModelDirectory Usual(int offered)
    {
        var directory = new ModelDirectory(new(125, 3_000), TestSeed.Value) { OfferedMegabytes = offered };
        directory.Configure(new(125e6, 3_000));
        return directory;
    }
}
