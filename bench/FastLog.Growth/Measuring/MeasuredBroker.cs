using System.Diagnostics;
using System.Globalization;
using System.Net.NetworkInformation;
using System.Runtime.InteropServices;
using FastLog.Client;

namespace FastLog.Growth.Measuring;

/// <summary>One process of a broker after another on the same directory, and what they use.</summary>
internal sealed partial class MeasuredBroker(string program, string logDirectory)
{
    private const int TerminateSignal = 15;

    private Process? _process;
    private string? _lastLine;

    public BrokerEndpoint Endpoint { get; private set; }

    /// <summary>Of those that have ended too, so that a stop can be measured.</summary>
    public double CpuSeconds => EndedChildrenCpuSeconds() + (Running()?.TotalProcessorTime.TotalSeconds ?? 0);

    public long ResidentBytes => Running()?.WorkingSet64 ?? 0;

    /// <summary>Completes when it is ready.</summary>
    public async Task StartAsync(CancellationToken cancellation)
    {
        Endpoint = new BrokerEndpoint("127.0.0.1", FindFreePort());
        string[] arguments =
        [
            "server",
            "--override", $"listeners=PLAINTEXT://{Endpoint}",
            "--override", $"log.dirs={logDirectory}",
            // The members of groups send no heartbeats, which would be work that depends on the time.
            "--override", "group.consumer.session.timeout.ms=3600000",
            "--override", "group.consumer.max.session.timeout.ms=3600000",
        ];
        TaskCompletionSource ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _process = Process.Start(
            new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        _process.OutputDataReceived += OnLine;
        _process.ErrorDataReceived += OnLine;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        await await Task.WhenAny(ready.Task, _process.WaitForExitAsync(cancellation));
        if (!ready.Task.IsCompleted)
        {
            throw new IOException($"the broker did not start: {_lastLine}");
        }

        void OnLine(object sender, DataReceivedEventArgs line)
        {
            _lastLine = line.Data ?? _lastLine;
            if (line.Data?.Contains(" ready on ", StringComparison.Ordinal) == true)
            {
                ready.TrySetResult();
            }
            else if (line.Data?.Contains(" ERROR ", StringComparison.Ordinal) == true)
            {
                Console.Error.WriteLine(line.Data);
            }
        }
    }

    public async Task StopAsync(CancellationToken cancellation)
    {
        _ = SendSignal(_process!.Id, TerminateSignal);
        if (await EndAsync(cancellation) != 0)
        {
            throw new IOException($"the broker did not stop cleanly: {_lastLine}");
        }
    }

    public async Task KillAsync()
    {
        if (_process is not null)
        {
            _process.Kill();
            await EndAsync(CancellationToken.None);
        }
    }

    // Not one of those that the kernel hands out: any connection might take it during a long start.
    private static int FindFreePort() => Enumerable.Range(22_000, 1_000)
        .Except(IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(taken => taken.Port))
        .Shuffle()
        .First();

    // cutime and cstime, counted from the end of the program's name.
    private static double EndedChildrenCpuSeconds() =>
        File.ReadAllText("/proc/self/stat").Split(") ")[^1].Split(' ')[13..15]
            .Sum(ticks => long.Parse(ticks, CultureInfo.InvariantCulture)) / 100.0;

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int SendSignal(int pid, int signal);

    private Process? Running()
    {
        _process?.Refresh();
        return _process is { HasExited: true } ? throw new IOException($"the broker has ended: {_lastLine}") : _process;
    }

    private async Task<int> EndAsync(CancellationToken cancellation)
    {
        await _process!.WaitForExitAsync(cancellation);
        using var ended = _process;
        _process = null;
        return ended.ExitCode;
    }
}
