using FastLog.Broker.Lag;

namespace FastLog.Broker.Tests.Lag;

/// <summary>Drives groups of modelled consumers, of which the test knows how they really do.</summary>
public sealed class LagPropertyTests(ITestOutputHelper output)
{
    private const int RunSeconds = 2400;

    private static readonly int GroupsCount = LongRun.Choose(usually: 150, whenLong: 1500);
    private static readonly int[] CommitSeconds = [1, 5, 5, 20, 37, 60, 180, 300];
    private static readonly int[] ReadingSeconds = [2, 5, 15, 15, 30];
    private static readonly long[] ClockErrorsMs = [0, 0, 20_000, 86_400_000, -86_400_000];

    private readonly Random _random = TestSeed.Begin(output);

    [Fact]
    public void No_label_reassures_while_the_lag_of_one_partition_keeps_growing() => ForEachGroup(() =>
    {
        // It does well, or works a backlog off, until it slows down or hangs. Some never commit.
        var (slowFrom, speed) = (_random.Next(2) * _random.Next(900), Pick([0, 0.1, 0.5, 0.5, 0.8, 0.9]));
        var slow = Reader(0) with
        {
            Speed = second => second < slowFrom ? 1.5 : speed,
            BacklogSeconds = _random.Next(2) * _random.Next(2000),
            HasOffset = _random.Next(3) > 0,
        };
        var others = Enumerable.Range(1, _random.Next(4)).Select(index => Reader(index) with
        {
            CommitSeconds = slow.CommitSeconds,
            Speed = _ => 3,
            BacklogSeconds = 10_000 * (index % 2),
        });
        var readingSeconds = Pick(ReadingSeconds);

        // A commit may take two pauses or 15 s. One that keeps up may be 15 s or a third of a pause late, and a burst.
        var seenFrom = slowFrom + Math.Max(15, 2 * slow.CommitSeconds) + readingSeconds
            + ((Math.Max(15, slow.CommitSeconds / 3) + slow.BurstSeconds) / (1 - speed));
        // A backlog that shrank lately is judged over two minutes, of which the second has to agree.
        seenFrom += slowFrom > 0 && slow.BacklogSeconds > 0 ? 60 : readingSeconds;
        var outlooks = Run([slow, .. others], readingSeconds, seconds: 3300).FindAll(one => one.Second > seenFrom);

        var story = $"{slow}, at {speed} from {slowFrom} s, read every {readingSeconds} s";
        AssertAll(outlooks, one => one is { Trend: Trend.Unknown or >= Trend.Steady, CaughtUpInMs: null }, story);
        AssertAll(outlooks[^1..], one => one is { Trend: >= Trend.Steady, Worst.Position.Index: 0 }, story);
        if (speed <= 0.5)
        {
            AssertAll(outlooks[^1..], one => one.Trend == (speed == 0 ? Trend.Stalled : Trend.FallingBehind), story);
        }
    });

    [Fact]
    public void A_group_that_reads_all_never_falls_behind_however_seldom_it_commits() => ForEachGroup(() =>
    {
        var first = Reader(0) with { Speed = _ => 20 };
        var readingSeconds = Pick([2, 5, 15]);

        var outlooks = Run([first, first with { Index = 1, Phase = _random.Next(300) }], readingSeconds);

        var story = $"{first}, read every {readingSeconds} s";
        // Until the broker has seen two whole pauses, it cannot tell one of over 90 s from a stall.
        var mayStall = first.CommitSeconds > 90;
        AssertAll(outlooks, one => one.Trend <= Trend.Steady || (mayStall && one.Trend == Trend.Stalled), story);
        var settled = outlooks.FindAll(one => one.Second > (3 * first.CommitSeconds) + (2 * readingSeconds) + 10);
        AssertAll(settled, one => one.Trend is Trend.CaughtUp or Trend.KeepingUp, story);
    });

    [Fact]
    public void A_group_whose_checkpoints_take_a_while_keeps_up() => ForEachGroup(() =>
    {
        var reader = Checkpointing() with { Speed = _ => 20 };
        var readingSeconds = Pick([2, 5, 15]);

        var outlooks = Run([reader], readingSeconds);

        var story = $"{reader}, read every {readingSeconds} s";
        AssertAll(outlooks, one => one.Trend is <= Trend.Steady or Trend.Stalled, story);
        var settled = outlooks.FindAll(one => one.Second > 60 + (4 * reader.CommitSeconds));
        AssertAll(settled, one => one.Trend == Trend.KeepingUp, story);
    });

    [Fact]
    public void The_varying_time_that_checkpoints_take_is_no_direction() => ForEachGroup(() =>
    {
        var reader = Checkpointing() with { Speed = _ => 1, BacklogSeconds = 1000, BurstSeconds = 1 };

        var outlooks = Run([reader], readingSeconds: 15).FindAll(one => one.Second > 60 + (4 * reader.CommitSeconds));

        AssertAll(outlooks, one => one is { Trend: Trend.Steady, Growth: 0 }, $"{reader}");
    });

    [Fact]
    public void Rare_records_that_wait_for_a_seldom_commit_are_no_stall() => ForEachGroup(() =>
    {
        var gapSeconds = Pick([120, 240, 400]);
        var reader = new ModelledReader(0, WritesPerSecond: 1, CommitSeconds: 180)
        {
            Phase = _random.Next(180),
            Writes = _ => _random.Next(gapSeconds) == 0,
        };

        // Only a wait that happens to be long shows the pause, so it takes many records to learn it.
        var outlooks = Run([reader], readingSeconds: 15, seconds: 120 * gapSeconds)
            .FindAll(one => one.Second > 90 * gapSeconds);

        AssertAll(outlooks, one => one.Trend is Trend.CaughtUp or Trend.KeepingUp, $"{reader}, gap {gapSeconds} s");
    });

    [Fact]
    public void A_group_that_works_a_backlog_off_is_told_about_when_it_is_done() => ForEachGroup(() =>
    {
        var speed = Pick([1.5, 2, 4]);
        var reader = Reader(0) with { Speed = _ => speed, BacklogSeconds = 20_000 };
        var readingSeconds = Pick(ReadingSeconds);

        var outlooks = Run([reader], readingSeconds).FindAll(one => one.Second > 150 + (4 * reader.CommitSeconds));

        var doneAt = reader.BacklogSeconds / (speed - 1);
        Assert.NotEmpty(outlooks);
        Assert.All(outlooks, one => Assert.True(
            (one.Outlook.CaughtUpInMs / 1000.0 / (doneAt - one.Second)) is > 0.75 and < 1.35,
            $"{reader}, at {speed}, read every {readingSeconds} s: {one}"));
    });

    [Fact]
    public void The_clocks_of_producers_change_no_trend() => ForEachGroup(() =>
    {
        var speeds = Enumerable.Range(0, 9).Select(_ => Pick([0, 0.5, 1, 2, 10])).ToList();
        var reader = Reader(0) with { Speed = second => speeds[(int)second / 300], ClockErrorMs = 0 };
        var wrong = reader with { ClockErrorMs = Pick([86_400_000, -86_400_000]) };
        var readingSeconds = Pick(ReadingSeconds);

        Assert.Equal(TrendsOf(reader), TrendsOf(wrong));

        List<Trend> TrendsOf(ModelledReader one) => Run([one], readingSeconds).ConvertAll(at => at.Outlook.Trend);
    });

    private static void ForEachGroup(Action check)
    {
        for (var group = 0; group < GroupsCount; group++)
        {
            check();
        }
    }

    private static void AssertAll(List<(int Second, Outlook Outlook)> outlooks, Func<Outlook, bool> holds, string story)
    {
        Assert.NotEmpty(outlooks);
        if (outlooks.FindIndex(one => !holds(one.Outlook)) is >= 0 and var index)
        {
            Assert.Fail($"{story}: {outlooks[index]}");
        }
    }

    private static List<(int Second, Outlook Outlook)> Run(
        List<ModelledReader> readers, int readingSeconds, int seconds = RunSeconds)
    {
        var course = new LagCourse();
        List<(int, Outlook)> outlooks = [];
        for (var second = 0; second < seconds; second++)
        {
            if (second % readingSeconds == 0)
            {
                outlooks.Add((second, course.Add(1000L * second, readers.ConvertAll(one => one.Reading))));
            }

            readers.ForEach(one => one.Tick());
        }

        return outlooks;
    }

    private ModelledReader Reader(int index) => new(index, Pick([1, 10, 400, 100_000]), Pick(CommitSeconds))
    {
        BurstSeconds = Pick([1, 1, 3, 10]),
        Phase = _random.Next(300),
        ClockErrorMs = Pick(ClockErrorsMs),
    };

    private ModelledReader Checkpointing() =>
        Reader(0) with { CommitSeconds = Pick([180, 300]), CommitDelaySeconds = () => _random.Next(20, 41) };

    private T Pick<T>(T[] choices) => choices[_random.Next(choices.Length)];
}
