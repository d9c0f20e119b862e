using System.Diagnostics;
using FastLog.Client;
using FastLog.Load.Measuring;
using FastLog.LoadGen.Running;

namespace FastLog.LoadGen.Drivers.Faults;

/// <summary>Writes a record to every partition of a topic again and again, by one producer with default settings,
/// whatever becomes of the cluster meanwhile.</summary>
internal sealed class SteadyWrites : IAsyncDisposable
{
    private const int WaitingMax = 1_000;

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(2);

    private readonly Lock _gate = new();
    private readonly string _topic;
    private readonly Producer _producer;
    private readonly CancellationTokenSource _stop = new();
    private readonly LatencyHistogram _latencyNs = new();
    private readonly Task[] _writing;
    private long _failedCount;

    private SteadyWrites(string addresses, string topic, int partitionsCount)
    {
        _topic = topic;
        _producer = new Producer(new ProducerOptions { BootstrapServers = addresses });
        _writing = [.. Enumerable.Range(0, partitionsCount).Select(partition => Task.Run(() => WriteAsync(partition)))];
    }

    /// <summary>Begins to write, and returns when every partition has acknowledged something.</summary>
    public static async Task<SteadyWrites> StartAsync(
        string addresses, string topic, int partitionsCount, CancellationToken cancellationToken)
    {
        SteadyWrites writes = new(addresses, topic, partitionsCount);
        try
        {
            var first = Enumerable.Range(0, partitionsCount).Select(writes.SendAsync);
            await Task.WhenAll(first).WaitAsync(cancellationToken);
            return writes;
        }
        catch
        {
            await writes.DisposeAsync();
            throw;
        }
    }

    /// <summary>How long a partition is without an acknowledged write: from a fault on, until the first one is
    /// acknowledged that was sent after it.</summary>
    /// <exception cref="KafkaException">The producer gave that one up.</exception>
    public async Task<TimeSpan> TimeOutageAsync(int partition, Action fault, CancellationToken cancellationToken)
    {
        var begunAt = Stopwatch.GetTimestamp();
        fault();
        await SendAsync(partition).WaitAsync(cancellationToken);
        return Stopwatch.GetElapsedTime(begunAt);
    }

    /// <summary>Sends nothing more, and waits until all that was sent is acknowledged or given up.</summary>
    /// <returns>How long the acknowledged ones took, in nanoseconds, and how many were given up.</returns>
    public async Task<(LatencyHistogram AcknowledgedNs, long FailedCount)> StopAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_writing);
        return (_latencyNs, _failedCount);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _producer.AbortAsync();
        await Task.WhenAll(_writing);
        _stop.Dispose();
    }

    private async Task WriteAsync(int partition)
    {
        Queue<Task> waiting = [];
        using PeriodicTimer pace = new(Pace);
        while (!_stop.IsCancellationRequested)
        {
            waiting.Enqueue(TrySendAsync(partition));
            if (waiting.Count == WaitingMax)
            {
                await waiting.Dequeue();
            }

            await pace.WaitForNextTickAsync();
        }

        await Task.WhenAll(waiting);
    }

    private async Task TrySendAsync(int partition)
    {
        var sentAt = Stopwatch.GetTimestamp();
        try
        {
            await SendAsync(partition);
            lock (_gate)
            {
                _latencyNs.Record((long)Stopwatch.GetElapsedTime(sentAt).TotalNanoseconds);
            }
        }
        catch (Exception e) when (e is KafkaException or ObjectDisposedException)
        {
            Interlocked.Increment(ref _failedCount);
        }
    }

    private Task SendAsync(int partition) =>
        _producer.ProduceAsync(_topic, new ProducerRecord { Partition = partition, Value = new byte[100] });
}
