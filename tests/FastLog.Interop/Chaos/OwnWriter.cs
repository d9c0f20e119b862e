using System.Diagnostics;
using System.Text;
using FastLog.Client;

namespace FastLog.Interop.Chaos;

/// <summary>
/// Writes to every partition with one idempotent producer of our client with default settings: five records in flight
/// in each, most of them small, some of several blocks of the disk.
/// </summary>
internal sealed class OwnWriter : IWriter
{
    /// <summary>What it is called in a history.</summary>
    public const string Name = "own";

    private const int InFlightMax = 5;
    private const int LargeEvery = 97;

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(2);

    private readonly History _history;
    private readonly string _name;
    private readonly string _topic;
    private readonly int _partitions;
    private readonly TimeSpan _period;
    private readonly Producer _producer;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task[] _writing;
    private volatile Outage? _outage;

    /// <summary>Begins to write, so many times slower than usual. With acks=1 it is not idempotent.</summary>
    public OwnWriter(History history, string servers, string topic, int partitions, int slowdown, Acks acks = Acks.All)
    {
        _name = acks == Acks.All ? Name : $"plain-{Name}";
        _history = history;
        _topic = topic;
        _partitions = partitions;
        _period = Pace * slowdown;
        _producer = new Producer(new ProducerOptions { BootstrapServers = servers, Acks = acks });
        _writing = [.. Enumerable.Range(0, partitions).Select(partition => Task.Run(() => WriteAsync(partition)))];
    }

    /// <summary>Begins to measure how long writes go without an acknowledgement; to be called right before a
    /// fault.</summary>
    /// <param name="partitions">The partitions that count; all when none is named.</param>
    public Outage BeginOutage(params int[] partitions) =>
        _outage = new Outage(partitions.Length > 0 ? partitions : Enumerable.Range(0, _partitions));

    /// <inheritdoc/>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_writing);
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
        // The first record finds the topic; those behind it might overtake it meanwhile.
        await SendAsync(partition, 0);
        var inFlight = new Queue<Task>();
        using var pace = new PeriodicTimer(_period);
        for (var number = 1; !_stop.IsCancellationRequested; number++)
        {
            inFlight.Enqueue(SendAsync(partition, number));
            if (inFlight.Count == InFlightMax)
            {
                await inFlight.Dequeue();
            }

            await pace.WaitForNextTickAsync();
        }

        await Task.WhenAll(inFlight);
    }

    private async Task SendAsync(int partition, int number)
    {
        var value = $"{_name}:{number}";
        var sentAt = Stopwatch.GetTimestamp();
        _history.Add(new HistoryEvent(HistoryKind.Sent, _name, partition, Value: value));
        try
        {
            var stored = await _producer.ProduceAsync(_topic, new ProducerRecord
            {
                Partition = partition,
                Key = new byte[number % LargeEvery == 0 ? 2_000 + number % 13 * 3_000 : 50],
                Value = Encoding.UTF8.GetBytes(value),
            });
            _history.Add(new HistoryEvent(HistoryKind.Acknowledged, _name, partition, stored.Offset, value));
            _outage?.OnAcknowledged(partition, sentAt);
        }
        catch (Exception e) when (e is KafkaException or ObjectDisposedException)
        {
            _history.GiveUp(_name, partition, value, e.Message);
        }
    }
}
