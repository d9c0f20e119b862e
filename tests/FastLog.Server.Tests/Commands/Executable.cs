using System.Diagnostics;

namespace FastLog.Server.Tests.Commands;

/// <summary>Runs <c>fastlog</c> as a process, without the profiles and variables of whoever runs the tests.</summary>
internal sealed class Executable(string folder)
{
    public Dictionary<string, string> Variables { get; } = [];

    /// <summary>Starts a line of words. If the first is not fastlog, a link of that name is called.</summary>
    public Process Start(string line)
    {
        var words = line.Split(' ');
        var path = words[0] == "fastlog" ? Checkout.Executable : Path.Combine(folder, words[0]);
        if (!File.Exists(path))
        {
            File.CreateSymbolicLink(path, Checkout.Executable);
        }

        var start = new ProcessStartInfo(path, words[1..])
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var name in start.Environment.Keys.ToList())
        {
            if (name.StartsWith("FASTLOG_", StringComparison.Ordinal)
                || name.StartsWith("KAFKA_", StringComparison.Ordinal))
            {
                start.Environment.Remove(name);
            }
        }

        foreach (var (name, value) in Variables.Append(new("XDG_CONFIG_HOME", folder)))
        {
            start.Environment[name] = value;
        }

        return Process.Start(start)!;
    }

    public async Task<(int ExitCode, string Output, string Errors)> RunAsync(string line)
    {
        using var process = Start(line);
        try
        {
            var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
            var exit = process.WaitForExitAsync();
            if (await Task.WhenAny(exit, Task.Delay(4 * Wait.Limit)) != exit)
            {
                process.Kill(entireProcessTree: true);
                Assert.Fail($"{line} did not end: {await output}{await errors}");
            }

            return (process.ExitCode, await output, await errors);
        }
        finally
        {
            process.Kill();
        }
    }

    /// <summary>The output of a line that must succeed.</summary>
    public async Task<string> SucceedAsync(string line)
    {
        var (exitCode, output, errors) = await RunAsync(line);
        Assert.True(exitCode == 0, $"{line} ended with {exitCode}: {output}{errors}");
        return output;
    }
}
