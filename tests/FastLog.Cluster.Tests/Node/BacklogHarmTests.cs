using FastLog.Cluster.Node;
using FastLog.Platform.Sharing;
using FastLog.Storage;

namespace FastLog.Cluster.Tests.Node;

/// <summary>Which backlogs may cost producers their rate.</summary>
public sealed class BacklogHarmTests
{
    private const long Gigabyte = 1_000_000_000;

    private static readonly Backlog Level = new(BacklogKind.Compaction) { SizeInBytes = Gigabyte };
    private static readonly Backlog Growing = Level with { GrowingSeconds = 60, LastingGrowth = 1e7 };

    [Theory]
    [InlineData(nameof(BacklogKind.Replicas), true, true)]
    [InlineData(nameof(BacklogKind.Followers), true, true)]
    [InlineData(nameof(BacklogKind.Uploads), false, true)]
    [InlineData(nameof(BacklogKind.Compaction), false, true)]
    [InlineData(nameof(BacklogKind.Retention), false, true)]
    [InlineData(nameof(BacklogKind.Scrubbing), false, false)]
    public void Each_class_has_its_harm(string name, bool asRoutine, bool inDanger)
    {
        var (kind, none) = (Enum.Parse<BacklogKind>(name), default(BacklogHarm));

        Assert.Equal(asRoutine, none.After(Level with { Kind = kind }, isAtBound: false, Free(30)).IsNear);
        Assert.Equal(asRoutine, none.After(Growing with { Kind = kind }, isAtBound: false, space: null).IsNear);
        Assert.Equal(inDanger, none.After(Level with { Kind = kind }, isAtBound: true, Free(30)).IsNear);
        Assert.Equal(inDanger, none.After(Growing with { Kind = kind }, isAtBound: false, Free(30)).IsNear);
        Assert.False(none.After(new Backlog(kind), isAtBound: true, Free(0)).IsNear);
    }

    [Theory]
    [InlineData(1000, 600, 10, 35, true)]
    [InlineData(1000, 600, 10, 37, false)]
    [InlineData(1000, 15, 10, 35, false)]
    [InlineData(1000, 15, 50, 35, true)]
    [InlineData(1000, 1, 900, 35, false)]
    [InlineData(1000, 0, 0, 9, true)]
    [InlineData(30, 0, 0, 9, false)]
    public void Space_is_at_risk_from_lasting_growth_or_when_it_is_scarce(
        int megabytes, int seconds, int megabytesPerSecond, int freeGigabytes, bool isNear)
    {
        var backlog = Level with
        {
            SizeInBytes = megabytes * 1_000_000L,
            GrowingSeconds = seconds,
            LastingGrowth = megabytesPerSecond * 1e6,
        };

        Assert.Equal(isNear, default(BacklogHarm).After(backlog, isAtBound: false, Free(freeGigabytes)).IsNear);
    }

    [Fact]
    public void A_consumer_is_near_harm_only_while_retention_would_overtake_it()
    {
        var late = Growing with { Kind = BacklogKind.Consumers };

        var harm = default(BacklogHarm).After(late, isAtBound: true, Free(30));

        Assert.True(harm.IsNear);
        Assert.False(harm.After(late, isAtBound: false, Free(0)).IsNear);
    }

    [Fact]
    public void Harm_outlasts_the_gap_between_two_segments()
    {
        var harm = default(BacklogHarm).After(Level, isAtBound: true, Free(30));

        Assert.True(After(harm, 29, Level with { SizeInBytes = 0 }, Free(30)).IsNear);
        Assert.False(After(harm, 30, Level, Free(30)).IsNear);
    }

    [Fact]
    public void Harm_outlasts_the_growth_that_it_stops_until_half_is_done_or_there_is_room()
    {
        var harm = After(default, 1, Growing, Free(30));

        Assert.True(After(harm, 1000, Level, Free(40)).IsNear);
        Assert.False(After(harm, 30, Level with { SizeInBytes = Gigabyte / 2 }, Free(30)).IsNear);
        Assert.False(After(harm, 30, Level, Free(80)).IsNear);
    }

    private static DiskSpace Free(int gigabytes) => new(100 * Gigabyte, gigabytes * Gigabyte);

    private static BacklogHarm After(BacklogHarm harm, int looksCount, Backlog backlog, DiskSpace space) =>
        Enumerable.Range(0, looksCount).Aggregate(harm, (last, _) => last.After(backlog, isAtBound: false, space));
}
