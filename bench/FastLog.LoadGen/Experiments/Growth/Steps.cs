using System.Collections.Concurrent;
using System.Diagnostics;
using FastLog.Client;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.Network;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Experiments.Growth;

/// <summary>One dimension at one size: a broker of its own in an empty folder, and the costs of the steps.</summary>
internal sealed class Steps : IAsyncDisposable
{
    private const int AtOnceMax = 64;

    // What is slow is to show as a figure, not as a failure.
    private static readonly ClientOptions Patient = new() { RequestTimeoutMs = 600_000, ConnectTimeoutMs = 600_000 };

    private readonly BlockPool _pool = new();
    private readonly ConcurrentQueue<BrokerConnection> _connections = new();
    private readonly Commentary _progress;
    private readonly MeasuredBroker _broker;
    private readonly CancellationToken _cancellation;
    private Bystander? _bystander;

    public Steps(Trial trial, string[] settings)
    {
        LogDirectory = Directory.CreateDirectory(trial.Stage.Bench.Folders[0].Below("growth")).FullName;
        _broker = new MeasuredBroker(trial.Plan.Server, LogDirectory, settings);
        (_progress, _cancellation) = (trial.Progress, trial.Cancellation);
    }

    public string LogDirectory { get; }

    /// <summary>A connection to the broker that runs now.</summary>
    public Caller Caller { get; private set; } = null!;

    /// <summary>What each took, its longest pause, and the memory after it. A stop or a start has no pause.</summary>
    public List<(string Step, Sample Cost)> Costs { get; } = [];

    /// <summary>Works on several at a time.</summary>
    public static Task SideBySideAsync(int count, Func<int, Task> work) => Parallel.ForAsync(
        0, count, new ParallelOptions { MaxDegreeOfParallelism = AtOnceMax }, async (index, _) => await work(index));

    public async Task MeasureAsync(string step, Func<Task> work)
    {
        var (cpuSeconds, bystander) = (_broker.CpuSeconds, _bystander);
        var clock = Stopwatch.StartNew();
        var working = Task.Run(async () =>
        {
            await work();
            clock.Stop();
        });
        var pause = bystander is null ? (TimeSpan?)null : await bystander.WatchAsync(working);
        await working;
        Costs.Add((step, new()
        {
            [Seconds] = clock.Elapsed.TotalSeconds,
            [Dimension.LongestPauseMs] = pause?.TotalMilliseconds,
            [Dimension.CpuSeconds] = _broker.CpuSeconds - cpuSeconds,
            [ResidentMegabytes] = _broker.ResidentBytes / 1e6,
        }));
        _progress.Say($"{step}: {clock.Elapsed.TotalSeconds:F2} s");
    }

    /// <summary>Measures so many pieces of work, one after the other.</summary>
    public Task MeasureAsync(string step, int count, Func<int, Task> work) => MeasureAsync(step, async () =>
    {
        for (var index = 0; index < count; index++)
        {
            await work(index);
        }
    });

    /// <summary>Measures a stop, a start, and a start after SIGKILL.</summary>
    /// <param name="check">Ends each start, by finding what was there before.</param>
    public async Task MeasureRestartsAsync(Func<Task> check)
    {
        await DismissBystanderAsync();
        await MeasureAsync("stop", StopAsync);
        await MeasureAsync("start", StartAndCheckAsync);
        await DismissBystanderAsync();
        await _broker.KillAsync();
        await MeasureAsync("start after kill", StartAndCheckAsync);

        async Task StartAndCheckAsync()
        {
            await StartAsync();
            await check();
        }
    }

    public async Task StartAsync()
    {
        await _broker.StartAsync(_cancellation);
        Caller = await ConnectAsync();
        _bystander = new Bystander(await OpenAsync(), _cancellation);
        // The first request of a kind waits for the compiler.
        await _bystander.AskAsync();
    }

    public async Task StopAsync()
    {
        await DismissBystanderAsync();
        await _broker.StopAsync(_cancellation);
    }

    public async Task<Caller> ConnectAsync()
    {
        var connection = await OpenAsync();
        _connections.Enqueue(connection);
        return new Caller(connection, _cancellation);
    }

    public async Task DisconnectAllAsync()
    {
        while (_connections.TryDequeue(out var connection))
        {
            await connection.DisposeAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _broker.DisposeAsync();
        await DisconnectAllAsync();
        await DismissBystanderAsync();
        _pool.Dispose();
        Directory.Delete(LogDirectory, recursive: true);
    }

    private async Task<BrokerConnection> OpenAsync() =>
        await BrokerConnection.OpenAsync(_broker.Endpoint, Patient, _pool, continuesOnReadLoop: false, _cancellation);

    private async Task DismissBystanderAsync()
    {
        await using var dismissed = _bystander;
        _bystander = null;
    }
}
