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
    public static TheoryData<string> SpecFiles =>
    [
        .. Directory.GetFiles(Metadata("BrowserPath"), "*.spec.js").Select(path => Path.GetFileName(path))
            .Order(StringComparer.Ordinal),
    ];

    // Each file has a run of its own, so that the time limit of a run does not depend on how many files there are.
    [Theory]
    [MemberData(nameof(SpecFiles))]
    public async Task The_console_works_in_a_browser(string specFile)
    {
        Needs.NodePackages(Metadata("BrowserPath"));
        Needs.Program(Needs.IsOnPath("chromium") ? "chromium" : "chromium-headless-shell");

        // A run empties its folder, and would take the pictures of the failures before it along.
        var pictures = $"--output=../../../artifacts/console-tests/{specFile}";
        using var playwright = Process.Start(
            new ProcessStartInfo("node", ["node_modules/@playwright/test/cli.js", "test", pictures, $"/{specFile}"])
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

        Assert.True(playwright.ExitCode == 0, string.Concat(output).TrimStart());
    }

    private static string Metadata(string key) => typeof(BrowserTests).Assembly
        .GetCustomAttributes<AssemblyMetadataAttribute>().Single(attribute => attribute.Key == key).Value!;
}
