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

        return Start(new ProcessStartInfo(path, words[1..]));
    }

    /// <summary>Runs shell words after fastlog at a terminal, does something while it asks, and answers yes.</summary>
    public async Task<(int ExitCode, string Text)> AgreeAtTerminalAsync(string words, Func<Task> meanwhile)
    {
        using var process = Start(
            new ProcessStartInfo("script", ["-qec", $"'{Checkout.Executable}' {words}", "/dev/null"])
            {
                RedirectStandardInput = true,
                Environment = { ["SHELL"] = "/bin/sh", ["TERM"] = "dumb" },
            });
        try
        {
            using var limit = new CancellationTokenSource(4 * Wait.Limit);
            var (text, buffer) = ("", new char[1024]);
            while (!text.Contains("[y/N]", StringComparison.Ordinal))
            {
                var count = await process.StandardOutput.ReadAsync(buffer, limit.Token);
                Assert.True(count > 0, $"{words} did not ask: {text}");
                text += new string(buffer, 0, count);
            }

            await meanwhile();
            await process.StandardInput.WriteLineAsync("y");
            text += await process.StandardOutput.ReadToEndAsync(limit.Token);
            await process.WaitForExitAsync(limit.Token);
            return (process.ExitCode, text);
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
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

    private Process Start(ProcessStartInfo start)
    {
        (start.WorkingDirectory, start.RedirectStandardOutput, start.RedirectStandardError) = (folder, true, true);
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
}
