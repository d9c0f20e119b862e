using Confluent.Kafka;
using FastLog.Interop.Chaos;

namespace FastLog.Interop.Failover;

/// <summary>Writes to every partition with librdkafka, which is told nothing but where the brokers are.</summary>
internal sealed class LibrdkafkaWriter : IWriter
{
    private const string Name = "plain-librdkafka";

    private static readonly byte[] Padding = new byte[Stand.KeyBytes];

    private readonly History _history;
    private readonly Flow _flow;
    private readonly TextWriter _log;
    private readonly IProducer<byte[], string> _producer;
    private readonly PeriodicTimer _pace = new(Stand.WritePace);
    private readonly Task _writing;

    /// <summary>Begins to write. The log tells whom it asked for metadata, which explains a long stall.</summary>
    public LibrdkafkaWriter(History history, Flow flow, string servers, string logPath)
    {
        _history = history;
        _flow = flow;
        _log = TextWriter.Synchronized(File.CreateText(logPath));
        var config = new ProducerConfig { BootstrapServers = servers, Debug = "broker,metadata" };
        _producer = new ProducerBuilder<byte[], string>(config)
            .SetLogHandler((_, line) => _log.WriteLine($"{DateTime.UtcNow:HH:mm:ss.fff} {line.Message}"))
            .Build();
        _writing = Task.Run(WriteAsync);
    }

    /// <inheritdoc/>
    public async Task StopAsync()
    {
        _pace.Dispose();
        await _writing;
        await Task.Run(() => _producer.Flush(TimeSpan.FromSeconds(10)));
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _pace.Dispose();
        await _writing;
        _producer.Dispose();
        await _log.DisposeAsync();
    }

    private async Task WriteAsync()
    {
        for (var number = 0; await _pace.WaitForNextTickAsync(); number++)
        {
            for (var partition = 0; partition < Stand.Partitions; partition++)
            {
                Send(partition, $"{Name}:{number}");
            }
        }
    }

    private void Send(int partition, string value)
    {
        var sentAt = _flow.Now;
        _history.Add(new HistoryEvent(HistoryKind.Sent, Name, partition, Value: value));
        var message = new Message<byte[], string> { Key = Padding, Value = value };
        _producer.Produce(new TopicPartition(Stand.Topic, partition), message, report =>
        {
            if (report.Error.IsError)
            {
                _history.GiveUp(Name, partition, value, report.Error.Reason);
                return;
            }

            _history.Add(new HistoryEvent(HistoryKind.Acknowledged, Name, partition, report.Offset.Value, value));
            _flow.OnAcknowledged(partition, sentAt);
        });
    }
}
