using FastLog.Client;
using FastLog.Client.Serialization;
using FastLog.Protocol;

namespace FastLog.LoadGen.Clients;

/// <summary>FastLog.Client. Its defaults are acks=all, idempotence and checked CRCs.</summary>
internal sealed class OwnClient(string servers) : MeasuredClient, IDeliveryHandler
{
    private readonly Producer<string, string> _producer = new(
        new ProducerOptions { BootstrapServers = servers, LingerMs = LingerMs, BatchSizeBytes = BatchBytes },
        Serdes.Utf8,
        Serdes.Utf8);

    private readonly Consumer _bytes = new(OptionsFor(servers));

    private readonly Consumer<string, string> _texts = new(OptionsFor(servers), Serdes.Utf8, Serdes.Utf8);

    private int _storedCount;

    public void OnDelivered(in DeliveryReport report) =>
        Interlocked.Add(ref _storedCount, report.ErrorCode == ErrorCode.None ? report.RecordsCount : 0);

    public override async ValueTask DisposeAsync()
    {
        await _producer.DisposeAsync();
        await _bytes.DisposeAsync();
        await _texts.DisposeAsync();
        await base.DisposeAsync();
    }

    protected override async Task ProduceBytesAsync(string topic)
    {
        var writer = await _producer.Untyped.OpenTopicAsync(topic, this);
        _storedCount = 0;
        for (var sent = 1; sent <= RecordsCount; sent++)
        {
            writer.TryAppend(
                TopicProducer.AnyPartition, TopicProducer.Now, KeyBytes[sent % Keys.Length], false, ValueBytes, false);
            if (sent % WindowRecords == 0)
            {
                await _producer.FlushAsync();
            }
        }

        Require(_storedCount == RecordsCount, "not all records were stored");
    }

    protected override async Task ProduceTextAsync(string topic)
    {
        var window = new Task[WindowRecords];
        for (var sent = 1; sent <= RecordsCount; sent++)
        {
            window[sent % WindowRecords] = _producer.ProduceAsync(topic, Keys[sent % Keys.Length], Value);
            if (sent % WindowRecords == 0)
            {
                await Task.WhenAll(window);
            }
        }
    }

    protected override async Task ConsumeBytesAsync()
    {
        await _bytes.AssignTopicAsync(ReadTopic, StartPosition.AtOffset(0));
        for (var left = (long)RecordsCount * ValueBytes.Length; left > 0;)
        {
            using var fetched = await _bytes.ReadAsync();
            foreach (var record in fetched)
            {
                left -= record.Value.Length;
            }
        }

        Unassign(_bytes);
    }

    protected override async Task ConsumeTextAsync()
    {
        await _texts.Untyped.AssignTopicAsync(ReadTopic, StartPosition.AtOffset(0));
        for (var left = (long)RecordsCount * Value.Length; left > 0;)
        {
            left -= (await _texts.ConsumeAsync()).Value!.Length;
        }

        Unassign(_texts.Untyped);
    }

    // The same isolation as the client that it is compared with.
    private static ConsumerOptions OptionsFor(string servers) =>
        new() { BootstrapServers = servers, IsolationLevel = IsolationLevel.ReadUncommitted };

    private static void Unassign(Consumer consumer) => consumer.Assignment.ToList().ForEach(consumer.Unassign);
}
