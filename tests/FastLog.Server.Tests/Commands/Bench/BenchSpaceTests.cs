using FastLog.Server.Commands.Bench;

namespace FastLog.Server.Tests.Commands.Bench;

public sealed class BenchSpaceTests : IDisposable
{
    private const long Gigabyte = 1_000_000_000;

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(1, 12, 500, null, 20)]
    [InlineData(1, 12, 10, null, 5)]
    [InlineData(3, 12, 7, null, 6)]
    [InlineData(3, 1_000, 500, null, 103)]
    [InlineData(1, 1, 500, 400, 400)]
    public void Retention_keeps_a_quarter_of_the_space(int nodes, int partitions, int free, int? asked, int used)
    {
        var plan = SpacePlan.Of(nodes, partitions, free * Gigabyte, asked);

        Assert.Equal(used, plan.Gigabytes);
        Assert.InRange(plan.SegmentBytes, 2 << 20, 1 << 30);
        Assert.InRange(2 * plan.SegmentBytes * partitions * nodes, 0, used * Gigabyte / 4);
    }

    [Theory]
    [InlineData(6, null, "has 6.0 GB free, but the run needs 6 GB and 1 GB to spare: free some space")]
    [InlineData(50, int.MaxValue, "lower --space-gb")]
    [InlineData(50, 5, "--space-gb 5 is too little: these nodes and partitions need 6 GB")]
    public void Too_little_space_is_refused(int free, int? asked, string reason) =>
        Assert.Contains(reason, Assert.Throws<IOException>(() => SpacePlan.Of(3, 12, free * Gigabyte, asked)).Message);

    [Fact]
    public void The_guard_deletes_no_live_segment_and_ends_a_run_that_outgrows_its_space()
    {
        var plan = new SpacePlan(1, 12, 1);
        AddSparse("0.log.deleted", 1);
        AddSparse("1.log", plan.RecordBytesMax - 1);

        SpaceGuard.Enforce(_scratch.Path, plan);

        Assert.Equal(PathOf("1.log"), Assert.Single(Directory.GetFiles(_scratch.Path)));
        AddSparse("2.log", 2);
        Assert.EndsWith(
            "raise --space-gb", Assert.Throws<IOException>(() => SpaceGuard.Enforce(_scratch.Path, plan)).Message);
    }

    [Fact]
    public void A_folder_that_was_created_stays_only_if_somebody_else_has_used_it()
    {
        using (var folder = BenchFolder.Create(PathOf("a/b/c")))
        {
            File.WriteAllText(Path.Combine(folder.FullName, "own"), "");
            File.WriteAllText(PathOf("a/other"), "");
        }

        Assert.Equal(PathOf("a/other"), Assert.Single(Directory.GetFileSystemEntries(PathOf("a"))));
        Assert.EndsWith("is a file", Assert.Throws<IOException>(() => BenchFolder.Create(PathOf("a/other"))).Message);
    }

    [Fact]
    public void An_empty_folder_of_the_user_stays()
    {
        BenchFolder.Create(_scratch.Path).Dispose();

        Assert.Empty(Directory.GetFileSystemEntries(_scratch.Path));
    }

    private string PathOf(string name) => Path.Combine(_scratch.Path, name);

    private void AddSparse(string name, long length)
    {
        using var file = File.Create(PathOf(name));
        file.SetLength(length);
    }
}
