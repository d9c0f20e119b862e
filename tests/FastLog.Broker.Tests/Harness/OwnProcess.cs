using System.Diagnostics;

namespace FastLog.Broker.Tests.Harness;

/// <summary>Runs a test in a new process, whose heap holds nothing that other tests have left behind.</summary>
internal static class OwnProcess
{
    private const string Variable = "FASTLOG_TEST_OWN_PROCESS";
    private const string EndMark = "The test ran to its end in its own process.";

    /// <summary>Starts the current test again in a new process, and runs <paramref name="body"/> only there.</summary>
    public static async Task RunAsync(ITestOutputHelper output, Func<Task> body)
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
            typeof(OwnProcess).Assembly.Location, "-method", $"{test.TestClassName}.{test.TestMethodName}",
            "-explicit", "on", "-showLiveOutput", "-noAutoReporters", "-noColor", "-noLogo",
        ];
        using var process = Process.Start(new ProcessStartInfo("dotnet", arguments)
        {
            RedirectStandardOutput = true,
            Environment = { [Variable] = "1" },
        })!;
        var printed = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        output.WriteLine(printed);

        // A filter that matches no test also exits with 0.
        Assert.True(
            process.ExitCode == 0 && printed.Contains(EndMark),
            $"The test failed or did not run in its own process, which exited with {process.ExitCode}.");
    }
}
