using System.Diagnostics;
using System.Text.RegularExpressions;

namespace FastLog.LoadGen.Tests;

/// <summary>The program against a real broker, at sizes that measure nothing.</summary>
[Trait("Speed", "Slow")]
public sealed class GrowthTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("growth");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory(Explicit = true)]
    [InlineData("partitions", "10")]
    [InlineData("topics", "2")]
    [InlineData("connections", "2")]
    [InlineData("groups", "1")]
    [InlineData("offsets", "200")]
    [InlineData("producers", "100")]
    [InlineData("acls", "5")]
    [InlineData("records", "1,000")]
    [InlineData("log", "10")]
    public async Task A_dimension_prints_its_table_and_leaves_nothing_behind(string dimension, string size)
    {
        var (exitCode, output, errors) = await RunAsync(dimension, "--records-scale", "0.001");
        Assert.True(exitCode == 0, errors);
        Assert.Contains($"{dimension}: N is {size}.", output, StringComparison.Ordinal);
        Assert.All(["create", "metadata", "produce", "fetch", "delete"], step =>
            Assert.Matches($@"\| {step} +(\| +[\d.,]+ ){{2}}.*x \|\n", output));
        // The third of four costs is the longest pause, which a broker that starts does not have.
        Assert.Contains("| longest pause ms |", output, StringComparison.Ordinal);
        Assert.Matches(@"\| produce +(\|[^|]+){6}(\| +[\d.,]+ ){2}", output);
        Assert.Equal(
            dimension != "connections",
            Regex.IsMatch(output, @"\| start after kill +(\| +[\d.,]+ ){2}(\|[^|]+){4}(\| +){3}\|"));
        Assert.Empty(_folder.GetFileSystemInfos());
    }

    [Theory(Explicit = true)]
    [InlineData("colours")]
    [InlineData("--records-scale", "0")]
    public async Task A_mistake_on_the_command_line_is_told(params string[] arguments)
    {
        var (exitCode, _, errors) = await RunAsync(arguments);
        Assert.Equal(1, exitCode);
        Assert.Contains(arguments[0], errors, StringComparison.Ordinal);
    }

    private async Task<(int ExitCode, string Output, string Errors)> RunAsync(params string[] arguments)
    {
        var server = Environment.GetEnvironmentVariable("FASTLOG_SERVER") ?? $"{AppContext.BaseDirectory}fastlog";
        ProcessStartInfo start = new(
            Path.Combine(AppContext.BaseDirectory, "FastLog.LoadGen"),
            ["growth", "--no-report", .. arguments, "--server", server, "--data-dir", _folder.FullName])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync();
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return (process.ExitCode, output, await errors);
    }
}
