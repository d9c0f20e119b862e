using System.Diagnostics;

namespace FastLog.Interop.Harness;

/// <summary>A program we did not write, running beside the test until it is asked to end, killed, or disposed of.</summary>
internal sealed class RunningProgram : IAsyncDisposable
{
    private static readonly TimeSpan EndTimeMax = TimeSpan.FromMinutes(4);

    private readonly Process _process;
    private readonly Action<string> _onLine;

    private RunningProgram(Process process, Action<string> onLine)
    {
        _process = process;
        _onLine = onLine;
    }

    /// <summary>What it has written to stdout and stderr.</summary>
    public OutputLines Output { get; } = new();

    /// <summary>The id of its process.</summary>
    public int ProcessId => _process.Id;

    /// <summary>True until it has ended.</summary>
    public bool IsRunning => !_process.HasExited;

    /// <summary>Starts a program.</summary>
    /// <param name="program">Its name or path.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="onLine">Told of every line it writes to stdout or stderr, one at a time for each of the two.</param>
    /// <param name="environment">Variables besides those of this process.</param>
    /// <param name="isWrittenTo">Whether its input stays open, for <see cref="TryWriteLineAsync"/>.</param>
    public static RunningProgram Start(
        string program,
        IEnumerable<string> arguments,
        Action<string> onLine,
        IReadOnlyDictionary<string, string>? environment = null,
        bool isWrittenTo = false)
    {
        var running = new RunningProgram(
            new Process { StartInfo = ExternalProgram.StartInfo(program, arguments, environment) }, onLine);
        running._process.OutputDataReceived += running.OnLine;
        running._process.ErrorDataReceived += running.OnLine;
        running._process.Start();
        if (!isWrittenTo)
        {
            running._process.StandardInput.Close();
        }

        running._process.BeginOutputReadLine();
        running._process.BeginErrorReadLine();
        return running;
    }

    /// <summary>Ends it at once (SIGKILL) and takes what it had written.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    /// <summary>Lets it do nothing until <see cref="Continue"/> (SIGSTOP).</summary>
    public void Pause() => Signals.Pause(_process);

    /// <summary>Lets it go on after <see cref="Pause"/> (SIGCONT).</summary>
    public void Continue() => Signals.Continue(_process);

    /// <summary>Asks it to end (SIGTERM), takes all that it writes and returns its exit code.</summary>
    public Task<int> TerminateAsync()
    {
        if (IsRunning)
        {
            Signals.Terminate(_process);
        }

        return ExitAsync();
    }

    /// <summary>Gives it a line to read; false when it reads no more.</summary>
    public async Task<bool> TryWriteLineAsync(string line)
    {
        try
        {
            await _process.StandardInput.WriteLineAsync(line);
            await _process.StandardInput.FlushAsync();
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Ends its input, takes all that it writes and returns its exit code.</summary>
    public Task<int> EndOfInputAsync()
    {
        if (IsRunning)
        {
            _process.StandardInput.Close();
        }

        return ExitAsync();
    }

    private async Task<int> ExitAsync()
    {
        using var deadline = new CancellationTokenSource(EndTimeMax);
        try
        {
            await _process.WaitForExitAsync(deadline.Token);
            return _process.ExitCode;
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"Not ended {EndTimeMax.TotalSeconds} s after it should have. It wrote:\n{Output}");
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (IsRunning)
        {
            await KillAsync();
        }

        _process.Dispose();
        DiskThreads.AssertNoneWrong(Output.ToString());
    }

    private void OnLine(object sender, DataReceivedEventArgs e)
    {
        if (e.Data is not null)
        {
            Output.Add(e.Data);
            _onLine(e.Data);
        }
    }
}
