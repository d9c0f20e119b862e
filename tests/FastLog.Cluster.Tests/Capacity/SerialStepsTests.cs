using FastLog.Cluster.Capacity;
using FastLog.Storage.Directories;

namespace FastLog.Cluster.Tests.Capacity;

public sealed class SerialStepsTests
{
    private const long Gb = 1_000_000_000;

    [Fact]
    public void The_journal_is_charged_for_its_own_bytes_and_the_segments_for_all() => Assert.Equal(
        [
            new("journal-step", "/data", 0.4, null, "0.250 CPU s/GB, 2.000 elapsed s/GB at 200.0 MB/s"),
            new("segment-step", "/data", 0.9, null, "0.200 CPU s/GB, 1.800 elapsed s/GB at 500.0 MB/s"),
        ],
        InTenSeconds(new() { Journal = new(1, 1, 2 * Gb, 0.5, 4), Segments = new(1, 1, 3 * Gb, 1, 9) }));

    [Fact]
    public void Cpu_time_that_the_system_does_not_tell_is_unknown() => Assert.StartsWith(
        "unknown CPU s/GB, 4.000 elapsed",
        Assert.Single(InTenSeconds(new() { Journal = new(1, 1, Gb, 0, 4) })).Detail);

    [Fact]
    public void A_step_without_bytes_is_left_out() =>
        Assert.Empty(InTenSeconds(new() { Segments = new(0, 0, 0, 1, 2) }));

    private static IReadOnlyList<Resource> InTenSeconds(DirectoryLoad load) =>
        CapacityReport.Of(new(At(0, new()), At(10, load)), []).Steps;

    private static NodeSample At(double seconds, DirectoryLoad load) =>
        new(seconds) { Directories = { ["/data"] = new("/data", load, []) } };
}
