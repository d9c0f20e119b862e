using System.Diagnostics;
using System.Runtime.InteropServices;
using FastLog.LoadGen.Running;

namespace FastLog.LoadGen.Targets;

/// <summary>A broker in a process of its own.</summary>
internal sealed partial class BrokerProcess : IAsyncDisposable
{
    private const int TerminateSignal = 15;

    // RabbitMQ takes more than a minute on a machine that has other work.
    private static readonly TimeSpan StartTimeMax = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan StopTimeMax = TimeSpan.FromSeconds(30);

    private readonly ProcessStartInfo _start;
    private readonly Process _process;
    private readonly StreamWriter _output;
    private readonly string _outputFile;
    private readonly string _readyText;
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private string _lastLine = "it printed nothing";

    /// <summary>Starts any server, which is ready when it prints <paramref name="readyText"/>.</summary>
    public BrokerProcess(ProcessStartInfo start, string address, string outputFile, string readyText)
    {
        start.RedirectStandardOutput = start.RedirectStandardError = start.RedirectStandardInput = true;
        _readyText = readyText;
        Address = address;
        _start = start;
        CommandLine = string.Join(' ', [Path.GetFileName(start.FileName), .. start.ArgumentList]);
        _outputFile = outputFile;
        _output = new StreamWriter(outputFile, append: true) { AutoFlush = true };
        _process = new Process { StartInfo = start, EnableRaisingEvents = true };
        _process.OutputDataReceived += OnLine;
        _process.ErrorDataReceived += OnLine;
        _process.Exited += (_, _) => _ready.TrySetException(Ended());
        StartedAt = Stopwatch.GetTimestamp();
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public string Address { get; }

    public string CommandLine { get; }

    public int Pid => _process.Id;

    /// <summary>When the process was asked for, as a <see cref="Stopwatch"/> timestamp.</summary>
    public long StartedAt { get; }

    /// <summary>Starts FastLog; it may not listen yet.</summary>
    /// <param name="program">The executable <c>fastlog</c>.</param>
    /// <param name="address">Where it listens.</param>
    /// <param name="settings">All its settings.</param>
    /// <param name="outputFile">What it prints is appended here.</param>
    public static BrokerProcess Start(
        string program, string address, IEnumerable<string> settings, string outputFile)
    {
        ProcessStartInfo start = new(program);
        start.ArgumentList.Add("server");
        foreach (string setting in settings)
        {
            start.ArgumentList.Add("--override");
            start.ArgumentList.Add(setting);
        }

        return new BrokerProcess(start, address, outputFile, " ready on ");
    }

    /// <summary>Starts another like it, which it must have made room for.</summary>
    public BrokerProcess StartAgain() => new(_start, Address, _outputFile, _readyText);

    /// <summary>Waits as long as any broker needs with little data.</summary>
    public Task WaitUntilReadyAsync(CancellationToken cancellationToken) =>
        WaitUntilReadyAsync(StartTimeMax, cancellationToken);

    /// <exception cref="BenchException">It ended instead, or takes too long.</exception>
    public async Task WaitUntilReadyAsync(TimeSpan timeMax, CancellationToken cancellationToken)
    {
        try
        {
            await _ready.Task.WaitAsync(timeMax, cancellationToken);
        }
        catch (TimeoutException e)
        {
            throw new BenchException(
                $"the broker was not ready after {timeMax.TotalSeconds} s; the last it printed: {_lastLine}", e);
        }
    }

    /// <exception cref="BenchException">It has ended by itself.</exception>
    public void ThrowIfEnded()
    {
        if (_process.HasExited)
        {
            throw Ended();
        }
    }

    /// <summary>Ends it at once (SIGKILL).</summary>
    public void Kill() => _process.Kill();

    /// <summary>Asks it to end, and waits as long as any broker needs with little data.</summary>
    public Task StopAsync() => StopAsync(StopTimeMax);

    /// <summary>Asks it to end, and waits.</summary>
    /// <exception cref="BenchException">It did not, or with an error.</exception>
    public async Task StopAsync(TimeSpan timeMax)
    {
        _ = SendSignal(_process.Id, TerminateSignal);
        using CancellationTokenSource limit = new(timeMax);
        try
        {
            await _process.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException e)
        {
            throw new BenchException($"the broker did not stop within {timeMax.TotalSeconds} s", e);
        }

        if (_process.ExitCode != 0)
        {
            throw new BenchException($"the broker ended with exit code {_process.ExitCode}");
        }
    }

    /// <summary>Ends it if it is there yet.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
        }

        await _process.WaitForExitAsync();
        _process.Dispose();
        await _output.DisposeAsync();
        _ = _ready.Task.Exception;
    }

    private BenchException Ended() => new($"the broker ended with exit code {_process.ExitCode}; the last it printed: {_lastLine}");

    private void OnLine(object sender, DataReceivedEventArgs received)
    {
        if (received.Data is not { } line)
        {
            return;
        }

        lock (_output)
        {
            _output.WriteLine(line);
            _lastLine = line;
        }

        if (line.Contains(_readyText, StringComparison.Ordinal))
        {
            _ready.TrySetResult();
        }
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int SendSignal(int pid, int signal);
}
