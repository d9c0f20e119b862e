using System.Diagnostics;
using FastLog.LoadGen.Running;

namespace FastLog.LoadGen.Drivers;

/// <summary>A program run to its end.</summary>
internal static class ChildProcess
{
    /// <summary>Runs it; when cancelled, ends it.</summary>
    /// <param name="program">The executable.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="isErrorShown">Whether its standard error goes to the terminal instead of into the result.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="BenchException">It cannot be started.</exception>
    public static Task<ChildOutput> RunAsync(
        string program, IReadOnlyList<string> arguments, bool isErrorShown, CancellationToken cancellationToken) =>
        RunAsync(new ProcessStartInfo(program, arguments), isErrorShown, cancellationToken);

    /// <summary>The same for a program that needs more than its arguments.</summary>
    /// <exception cref="BenchException">It cannot be started.</exception>
    public static async Task<ChildOutput> RunAsync(
        ProcessStartInfo start, bool isErrorShown, CancellationToken cancellationToken)
    {
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = !isErrorShown;
        using Process process = Start(start);
        try
        {
            process.StandardInput.Close();
            Task<string> output = process.StandardOutput.ReadToEndAsync(cancellationToken);
            Task<string> error = isErrorShown ? Task.FromResult("") : process.StandardError.ReadToEndAsync(cancellationToken);
            await Task.WhenAll(output, error);
            await process.WaitForExitAsync(cancellationToken);
            return new ChildOutput(process.ExitCode, await output, await error);
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill(entireProcessTree: true);
            }
        }
    }

    private static Process Start(ProcessStartInfo start)
    {
        try
        {
            return Process.Start(start)!;
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            throw new BenchException($"cannot start {start.FileName}: {e.Message}", e);
        }
    }
}

/// <summary>How a program ended, and what it printed.</summary>
internal sealed record ChildOutput(int ExitCode, string Output, string Error)
{
    /// <summary>What it printed, if it ended well.</summary>
    /// <exception cref="BenchException">It did not; the message has this name for it.</exception>
    public string Require(string name) =>
        ExitCode == 0 ? Output : throw new BenchException($"{name} ended with exit code {ExitCode}: {LastErrorLine}");

    /// <summary>The last line of the error output that is not empty.</summary>
    public string LastErrorLine => Error.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
        .LastOrDefault("it said nothing");
}
