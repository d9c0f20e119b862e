using FastLog.Storage.Flushing.Planning;

namespace FastLog.Storage.Tests.Flushing;

/// <summary>The planner and what it learns of modelled devices, in simulated time.</summary>
[Trait("Speed", "Slow")]
public sealed class CommitPlanningTests
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(TestSeed.Value, 5)];

    [Theory]
    [InlineData(1, true)]
    [InlineData(LogStand.JournaledBytesMax, true)]
    [InlineData(LogStand.JournaledBytesMax + 1, false)]
    public void Below_saturation_small_commits_take_the_journal_whatever_was_planned_before(int size, bool isJournaled)
    {
        foreach (var spareWrites in (int[])[0, 160])
        {
            var planner = new CommitPlanner(PlannerScale.Real, spareWrites);
            Assert.Equal(isJournaled, planner.Choose(size, mayUseJournal: true, bytesPerWrite: null).UsesJournal);
        }
    }

    [Fact]
    public void The_journal_never_gets_what_it_cannot_take_and_no_write_is_spent_on_less_than_a_block()
    {
        var (random, planner) = (new Random(TestSeed.Value), new CommitPlanner(PlannerScale.Real));
        for (var i = 0; i < 100_000; i++)
        {
            var (size, mayUseJournal) = (1 << random.Next(20), random.Next(10) > 0);
            (var usesJournal, _, planner) = planner.Choose(size, mayUseJournal, bytesPerWrite: 1 << (10 + (i / 8_000)));

            Assert.False(usesJournal && (!mayUseJournal || size > CommitJournal.DataBytesMax));
            Assert.False(!usesJournal && mayUseJournal && size <= IFile.BlockBytes);
        }
    }

    [Fact]
    public void The_spare_writes_go_to_the_largest_logs_and_give_the_mean_size_that_was_asked_for()
    {
        var (planner, sum) = (new CommitPlanner(PlannerScale.Real), default(CommitCost));
        for (var i = 0; i < 10_000; i++)
        {
            var size = i % 2 == 0 ? 16_000 : 48_000;
            (var usesJournal, var cost, planner) = planner.Choose(size, mayUseJournal: true, bytesPerWrite: 100_000);
            sum += cost;
            Assert.True(usesJournal || size == 48_000);
        }

        Assert.InRange(sum.BytesPerWrite, 98_000, 102_000);
    }

    // The journal alone gives 62 MB/s on each of these. The segments alone give 108, 81, 27 and 25.
    // On the third the best mix gives 70, which is too little gain to be told from noise.
    [Theory]
    [InlineData(30_000, 27_000, 105)]
    [InlineData(3_000, 27_000, 90)]
    [InlineData(1_000, 27_000, 61)]
    [InlineData(30_000, 1_000, 61)]
    public void A_capped_volume_ends_near_the_best_mix(int writesPerSecond, int logBytes, int megabytesMin)
    {
        var rates = Enumerable.Range(TestSeed.Value, 7).Select(seed =>
        {
            var volume = new ModelVolume(seed) { WritesPerSecond = writesPerSecond, LogBytes = logBytes };
            volume.Run(seconds: 10);
            return volume.Run(seconds: 120).Megabytes;
        }).Order().ToList();

        // Noise can spoil an early trial and so delay the learning, but it never leads below the journal.
        Assert.InRange(rates[3], megabytesMin, 125);
        Assert.InRange(rates[0], 61, 125);
    }

    // The stalls take 4 % of the time, so 104 MB/s is the most that this volume can give.
    [Fact]
    public void A_stall_of_the_machine_does_not_pass_for_a_lower_limit()
    {
        var rates = Enumerable.Range(TestSeed.Value, 21).Select(seed =>
        {
            var volume = new ModelVolume(seed) { WritesPerSecond = 30_000, StallShare = 0.003 };
            volume.Run(seconds: 10);
            return volume.Run(seconds: 60).Megabytes;
        }).Order().ToList();

        Assert.InRange(rates[10], 100, 125);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_disk_on_which_writes_are_dear_keeps_the_journal(int seed)
    {
        var volume = new ModelVolume(seed) { AddsTimes = true, BytesPerSecond = 800e6, WritesPerSecond = 10_000 };

        Assert.InRange(volume.Run(seconds: 120).JournalShare, 0.98, 1);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void The_plan_follows_a_volume_that_bursts_and_is_then_throttled(int seed)
    {
        var volume = new ModelVolume(seed) { BytesPerSecond = 250e6, WritesPerSecond = 30_000 };
        Assert.InRange(volume.Run(seconds: 300).Megabytes, 200, 250);

        (volume.BytesPerSecond, volume.WritesPerSecond) = (125e6, 1_000);
        volume.Run(seconds: 3);
        Assert.InRange(volume.Run(seconds: 60).Megabytes, 60, 125);

        (volume.BytesPerSecond, volume.WritesPerSecond) = (250e6, 30_000);
        volume.Run(seconds: 5);
        Assert.InRange(volume.Run(seconds: 60).Megabytes, 200, 250);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Under_a_lasting_load_the_plan_settles(int seed)
    {
        var volume = new ModelVolume(seed);
        volume.Run(seconds: 120);
        var before = volume.ChangesCount;

        volume.Run(seconds: 600);

        // A trial a minute, each of which begins and ends.
        Assert.InRange(volume.ChangesCount - before, 0, 22);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_load_that_fits_only_when_written_once_keeps_that_plan_until_it_falls(int seed)
    {
        var volume = new ModelVolume(seed) { WritesPerSecond = 30_000, OfferedBytesPerSecond = 76e6 };
        volume.Run(seconds: 10);
        for (var second = 0; second < 45; second++)
        {
            Assert.InRange(volume.Run(seconds: 1).JournalShare, 0, 0.85);
        }

        volume.OfferedBytesPerSecond = 20e6;
        volume.Run(seconds: 2);

        Assert.Equal(1, volume.Run(seconds: 10).JournalShare);
        Assert.Null(volume.Load.BytesPerWrite);
    }

    [Fact]
    public void The_journal_gets_the_same_load_back_when_the_device_has_become_faster()
    {
        var volume = new ModelVolume(TestSeed.Value) { WritesPerSecond = 30_000, OfferedBytesPerSecond = 76e6 };
        volume.Run(seconds: 10);
        Assert.NotNull(volume.Load.BytesPerWrite);

        volume.BytesPerSecond = 500e6;
        volume.Run(seconds: 75);

        Assert.Equal(1, volume.Run(seconds: 10).JournalShare);
    }

    [Theory]
    [InlineData(2_000)]
    [InlineData(200_000)]
    public void A_load_with_nothing_to_save_pays_for_no_trial(int logBytes)
    {
        var volume = new ModelVolume(TestSeed.Value) { LogBytes = logBytes };

        volume.Run(seconds: 60);

        Assert.Equal(0, volume.ChangesCount);
    }

    [Fact]
    public void The_load_says_that_the_journal_takes_half_of_a_saturated_device()
    {
        var volume = new ModelVolume(TestSeed.Value) { LogBytes = 2_000, LogsCount = 500 };

        volume.Run(seconds: 60);

        Assert.InRange(volume.Load.SaturatedShare, 0.95, 1);
        Assert.InRange(volume.Load.JournalShare, 0.48, 0.5);
        Assert.InRange(volume.Load.DeviceBytesPerSecond, 120e6, 130e6);
    }
}
