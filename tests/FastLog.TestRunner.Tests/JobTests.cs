namespace FastLog.TestRunner.Tests;

/// <summary>A run passes only when every job has said that all its tests did.</summary>
public sealed class JobTests
{
    private const string Starts = """{"$type":"test-starting","TestUniqueID":"1","TestDisplayName":"Disk.Fills"}""";
    private const string Passes = """{"$type":"test-passed","TestUniqueID":"1"}""";
    private const string Skips = """{"$type":"test-skipped","TestUniqueID":"1","Reason":"needs root"}""";
    private const string IsNotRun = """{"$type":"test-not-run","TestUniqueID":"1"}""";
    private const string Ends = """{"$type":"test-finished","TestUniqueID":"1"}""";
    private const string Exception = """ "ExceptionTypes":["E"],"Messages":["broke"],"StackTraces":[null]}""";
    private const string Fails = """{"$type":"test-failed","TestUniqueID":"1",""" + Exception;
    private const string CleanupFails = """{"$type":"test-class-cleanup-failure",""" + Exception;
    private const string Total = """{"$type":"test-assembly-finished","TestsTotal":""";

    [Theory]
    [InlineData("1 passed, 0 failed", 0, Starts, "noise" + Passes, Ends, Total + "1}")]
    [InlineData("0 passed, 1 failed", 1, Starts, Fails, Ends, Total + "1}")]
    [InlineData("1 passed, 1 failed", 0, Starts, Passes, Ends, CleanupFails, Total + "1}")]
    [InlineData("1 passed, 1 failed", 134, Starts, Passes, Ends, Total + "1}")]
    [InlineData("1 passed, 1 failed", 0, Starts, Passes, Ends, Total + "2}")]
    [InlineData("1 passed, 1 failed", 0, Starts, Passes, Ends, Total)]
    [InlineData("0 passed, 1 failed", 0, Total + "0}")]
    public void Failures_crashes_and_missing_results_fail_the_run(string counts, int exitCode, params string[] lines)
    {
        using var report = new StringWriter();

        var hasPassed = Report.Write(report, [Run(exitCode, lines)], null);

        Assert.EndsWith($"\n{counts}\n", report.ToString());
        Assert.Equal(counts.EndsWith("0 failed"), hasPassed);
    }

    [Theory]
    [InlineData(null, "1 passed, 0 failed, 1 skipped")]
    [InlineData("Disk.", "1 passed, 0 failed, 1 skipped")]
    [InlineData("# Disk.\n\nNetwork.", "1 passed, 1 failed")]
    public void A_skip_is_listed_and_fails_where_it_is_not_expected(string? expected, string counts)
    {
        using var report = new StringWriter();

        Report.Write(report, [Run(0, Starts, Passes, Ends, Starts, Skips, Ends, Total + "2}")], expected?.Split('\n'));

        Assert.Contains("needs root", report.ToString());
        Assert.EndsWith($"\n{counts}\n", report.ToString());
    }

    [Theory]
    [InlineData(false, "not counted\n    1 of Disk\n\n1 passed, 0 failed\n")]
    [InlineData(true, "\n1 passed, 1 failed\n")]
    public void A_test_that_is_left_out_never_passes_and_fails_a_long_run_of_CI(bool isLong, string end)
    {
        using var report = new StringWriter();
        var result = new JobResult(Job.OfTests(new("Disk.Tests.csproj", [], true), isQuick: false, isLong, 2));
        Array.ForEach([Starts, Passes, Ends, Starts, IsNotRun, Ends, Total + "2}"], line => result.Read(line));
        result.End(exitCode: 0);

        Report.Write(report, [result], expectedSkips: []);

        Assert.EndsWith(end, report.ToString());
    }

    [Fact]
    public void A_crash_names_the_tests_that_ran() =>
        Assert.Contains("still running: Disk.Fills", Assert.Single(Run(134, Starts).Failures).Message);

    [Fact]
    public void A_silent_job_fails()
    {
        using var process = new JobProcess(Job.OfCheck("silent", "sleep", "60"));

        Assert.True(process.Poll(TimeSpan.Zero));
        Assert.Contains("no progress", Assert.Single(process.Result.Failures).Message);
    }

    [Fact]
    public void The_longest_jobs_that_have_room_start_first()
    {
        var seconds = new Dictionary<string, int> { ["short"] = 2, ["long"] = 9, ["middle"] = 5, ["lint"] = 1 };
        var queue = new JobQueue(seconds.Keys.Select(name => new Job(name, [], true, name == "lint" ? 0 : 1)), seconds);
        List<Job> running = [];
        while (queue.Take(running) is { } job)
        {
            running.Add(job);
        }

        Assert.Equal(["long", "middle", "lint"], running.Select(job => job.Name));
        Assert.Equal("short", queue.Take(running.Skip(1))?.Name);
    }

    private static JobResult Run(int exitCode, params string[] lines)
    {
        string[] command = ["bash", "-c", $"printf '%s\\n' \"$@\"; exit {exitCode}", "-", .. lines];
        using var process = new JobProcess(new Job("Disk", command, HasTests: true, Lanes: 1));
        SpinWait.SpinUntil(() => process.Poll(TimeSpan.FromMinutes(1)));
        return process.Result;
    }
}
