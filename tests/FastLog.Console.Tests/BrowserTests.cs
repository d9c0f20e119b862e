using System.Diagnostics;
using System.Reflection;
using System.Runtime.InteropServices;
using FastLog.Testing.Programs;

namespace FastLog.WebConsole.Tests;

/// <summary>Runs the Playwright tests in <c>browser/</c>, which drive Chromium against the executable.</summary>
[Collection(nameof(BrowserTests))]
[CollectionDefinition(nameof(BrowserTests), DisableParallelization = true)]
[Trait("Speed", "Slow")]
public sealed class BrowserTests
{
    // One run takes all spec files, so that Playwright and Chromium start once. Its output names the cases that fail.
    [Fact]
    public async Task The_console_works_in_a_browser()
    {
        Needs.NodePackages(Metadata("BrowserPath"));
        Needs.Program(Needs.IsOnPath("chromium") ? "chromium" : "chromium-headless-shell");
        using var playwright = Process.Start(
            new ProcessStartInfo("node", ["node_modules/@playwright/test/cli.js", "test"])
            {
                WorkingDirectory = Metadata("BrowserPath"),
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                Environment =
                {
                    ["FASTLOG_SERVER"] = Environment.GetEnvironmentVariable("FASTLOG_SERVER") ?? Metadata("ServerPath"),
                    ["DOTNET_ROOT"] = Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory()),
                },
            })!;

        var output = await Task.WhenAll(
            playwright.StandardOutput.ReadToEndAsync(), playwright.StandardError.ReadToEndAsync());
        await playwright.WaitForExitAsync();

        Assert.True(playwright.ExitCode == 0, string.Concat(output));
    }

    private static string Metadata(string key) => typeof(BrowserTests).Assembly
        .GetCustomAttributes<AssemblyMetadataAttribute>().Single(attribute => attribute.Key == key).Value!;
}
