namespace FastLog.Server.Tests.Commands.Bench;

[Trait("Speed", "Slow")]
public sealed class LocalBenchTests
{
    // A count of records ends each step, not the clock, so no pause can leave a step empty or fill the disk.
    [Fact]
    public async Task One_command_measures_its_own_node_and_leaves_only_the_report()
    {
        using var scratch = new ScratchDirectory();
        var fastlog = new Executable(scratch.Path);
        fastlog.Variables["FASTLOG_FROM_ENVIRONMENT"] = "true";
        fastlog.Variables["FASTLOG_LOG_DIRS"] = Path.Combine(scratch.Path, "of-a-real-broker");

        var output = await fastlog.SucceedAsync(
            "fastlog bench local --dir new,folder --warmup-seconds 0 --records 1 --duration-seconds 600 "
            + "--partitions 1 --producers 1");

        Assert.Matches(
            @"(?s)records a second \(each 1,000 bytes, .* on one node.*\(p99\)\. The median was .*"
            + @"Without FastLog, .*\(p99\).*The limit was .*The disk alone",
            output);
        var report = Assert.Single(Directory.GetFileSystemEntries(scratch.Path));
        Assert.Equal("fastlog-bench.html", Path.GetFileName(report));
        Assert.Contains("The limit was ", File.ReadAllText(report));
    }
}
