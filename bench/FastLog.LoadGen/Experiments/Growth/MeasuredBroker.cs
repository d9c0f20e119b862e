using System.Diagnostics;
using FastLog.Client;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Targets;

namespace FastLog.LoadGen.Experiments.Growth;

/// <summary>One process of a broker after another on the same directory, and what they use.</summary>
internal sealed class MeasuredBroker(string program, string logDirectory, string[] moreSettings) : IAsyncDisposable
{
    private readonly string _outputFile = Path.GetTempFileName();
    private BrokerProcess? _process;

    public BrokerEndpoint Endpoint { get; } = new("127.0.0.1", FreePort.Find(1)[0]);

    /// <summary>Of those that have ended too, so that a stop can be measured.</summary>
    public double CpuSeconds => ChildrenCpu.Seconds() + Read(process => process.TotalProcessorTime).TotalSeconds;

    public long ResidentBytes => Read(process => process.WorkingSet64);

    /// <summary>Completes when it is ready. Neither this nor the stop has a time limit: they are measured.</summary>
    public Task StartAsync(CancellationToken cancellation)
    {
        string[] settings =
        [
            $"listeners=PLAINTEXT://{Endpoint}",
            $"log.dirs={logDirectory}",
            // The members of groups send no heartbeats, which would be work that depends on the time.
            "group.consumer.session.timeout.ms=3600000",
            "group.consumer.max.session.timeout.ms=3600000",
            .. moreSettings,
        ];
        _process = BrokerProcess.Start(program, Endpoint.ToString(), settings, _outputFile);
        return _process.WaitUntilReadyAsync(Timeout.InfiniteTimeSpan, cancellation);
    }

    public async Task StopAsync(CancellationToken cancellation)
    {
        await _process!.StopAsync(Timeout.InfiniteTimeSpan).WaitAsync(cancellation);
        await KillAsync();
    }

    /// <summary>Ends the process, if it still runs.</summary>
    public async Task KillAsync()
    {
        await using var ended = _process;
        _process = null;
    }

    /// <summary>Ends the process, and prints the errors that the brokers have logged.</summary>
    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        var lines = File.ReadLines(_outputFile);
        foreach (var line in lines.Where(line => line.Contains(" ERROR ", StringComparison.Ordinal)))
        {
            await Console.Error.WriteLineAsync(line);
        }

        File.Delete(_outputFile);
    }

    private T Read<T>(Func<Process, T> figure)
        where T : struct
    {
        if (_process is null)
        {
            return default;
        }

        _process.ThrowIfEnded();
        using var running = Process.GetProcessById(_process.Pid);
        return figure(running);
    }
}
