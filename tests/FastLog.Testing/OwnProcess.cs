using System.Diagnostics;
using FastLog.Testing.Programs;

namespace FastLog.Testing;

/// <summary>Runs a test in a new process, whose heap holds nothing that other tests have left behind.</summary>
public static class OwnProcess
{
    private const string Variable = "FASTLOG_TEST_OWN_PROCESS";
    private const string EndMark = "The test ran to its end in its own process.";

    /// <summary>Starts the current test again in a new process, and runs <paramref name="body"/> only there.</summary>
    /// <param name="output">Gets what that process prints.</param>
    /// <param name="body">The test.</param>
    /// <param name="memoryLimitBytes">With this, the process runs in a <see cref="MemoryCgroup"/>.</param>
    public static async Task RunAsync(ITestOutputHelper output, Func<Task> body, long? memoryLimitBytes = null)
    {
        if (Environment.GetEnvironmentVariable(Variable) is not null)
        {
            await body();
            output.WriteLine(EndMark);
            return;
        }

        var test = TestContext.Current.TestCase!;
        string[] arguments =
        [
            body.Method.Module.Assembly.Location, "-method", $"{test.TestClassName}.{test.TestMethodName}",
            "-explicit", "on", "-showLiveOutput", "-noAutoReporters", "-noColor", "-noLogo",
        ];
        using var group = memoryLimitBytes is { } limitBytes ? MemoryCgroup.Create(limitBytes) : null;
        var start = group?.StartInfoOf(["dotnet", .. arguments]) ?? new ProcessStartInfo("dotnet", arguments);
        (start.RedirectStandardOutput, start.Environment[Variable]) = (true, "1");
        using var process = Process.Start(start)!;
        var printed = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        output.WriteLine(printed);

        // A filter that matches no test also exits with 0.
        Assert.True(
            process.ExitCode == 0 && printed.Contains(EndMark),
            $"The test failed or did not run in its own process, which exited with {process.ExitCode}.");
    }
}
