using System.Diagnostics;
using System.Net.Sockets;
using FastLog.Client;
using FastLog.Load.Measuring;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Targets;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Experiments;

/// <summary>A broker's memory and start, and the most that our generator can show of any broker.</summary>
internal static class Baselines
{
    private static readonly TimeSpan ConnectPause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(60);

    public static Task MemoryAsync(Trial trial)
    {
        foreach (var broker in trial.Stage.Brokers.Where(broker => broker.Pids.Count > 0))
        {
            var bytes = broker.Pids.Sum(pid => new ProcessProbe(pid).Take().ResidentBytes);
            trial.Record(broker.Name, new() { [ResidentMegabytes] = bytes / 1e6 });
        }

        return Task.CompletedTask;
    }

    public static Task CeilingAsync(Trial trial)
    {
        const string Singly = " --linger-ms 0 --batch-records-max 1 --in-flight-max 64 --idempotent false";
        return trial.InTurnsAsync(
            [Of(Ceiling.BatchesName, 10_000_000, ""), Of("one record a request", 300_000, Singly)]);

        Case Of(string name, long fullCount, string options)
        {
            var count = trial.Plan.Extent.Scaled(fullCount);
            var line = $"ceiling --records {count} --warmup-records {count / 5} --json{options}";
            return new(name, async _ => Sample.Of(await OwnDriver.RunAsync(line.Split(' '), trial.Cancellation)));
        }
    }

    public static async Task StartsAsync(Trial trial)
    {
        // The first runs the client's code for the first time, so it counts for nothing.
        await StartAsync(trial);
        await trial.InTurnsAsync([new(Target.OwnName, _ => StartAsync(trial))], trial.Plan.Extent.StartsCount);
    }

    private static async Task<Sample> StartAsync(Trial trial)
    {
        await using var broker = new Stand(trial);
        var clock = Stopwatch.StartNew();
        var ready = broker.StartAsync();
        await ConnectAsync(broker.Endpoint, clock, trial.Cancellation);
        await ProduceOneAsync(broker.Addresses, "first", trial.Cancellation);
        var seconds = clock.Elapsed.TotalSeconds;
        await ready;
        await broker.StopAsync();
        return new() { [StartSeconds] = seconds };
    }

    /// <summary>Creates a topic and waits for one record's acknowledgement.</summary>
    private static async Task ProduceOneAsync(string address, string topic, CancellationToken cancellationToken)
    {
        await using AdminClient admin = new(new ClientOptions { BootstrapServers = address, RetryBackoffMs = 1 });
        await admin.CreateTopicAsync(
            new NewTopic(topic, 1, 1) { Configs = new Dictionary<string, string> { ["flush.messages"] = "1" } },
            cancellationToken: cancellationToken);
        await using Producer producer =
            new(new ProducerOptions { BootstrapServers = address, LingerMs = 0, RetryBackoffMs = 1 });
        await producer.ProduceAsync(topic, new ProducerRecord { Value = new byte[100] }, cancellationToken);
    }

    private static async Task ConnectAsync(BrokerEndpoint broker, Stopwatch clock, CancellationToken cancellationToken)
    {
        while (true)
        {
            using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                await socket.ConnectAsync(broker.Host, broker.Port, cancellationToken);
                return;
            }
            catch (SocketException) when (clock.Elapsed < TimeMax)
            {
                await Task.Delay(ConnectPause, cancellationToken);
            }
            catch (SocketException e)
            {
                throw new BenchException($"the broker did not listen within {TimeMax.TotalSeconds} s", e);
            }
        }
    }
}
