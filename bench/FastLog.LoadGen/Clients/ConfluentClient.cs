using Confluent.Kafka;

namespace FastLog.LoadGen.Clients;

/// <summary>Confluent.Kafka, with the same settings, and without the work that it can be told to leave out.</summary>
internal sealed class ConfluentClient : MeasuredClient, IDeserializer<int>
{
    private readonly IProducer<byte[], byte[]> _byteProducer;
    private readonly IProducer<string, string> _textProducer;
    private readonly IConsumer<Ignore, int> _bytes;
    private readonly IConsumer<string, string> _texts;
    private int _storedCount;

    public ConfluentClient(string servers)
    {
        var producing = new ProducerConfig
        {
            BootstrapServers = servers,
            Acks = Acks.All,
            EnableIdempotence = true,
            LingerMs = LingerMs,
            BatchSize = BatchBytes,
            Partitioner = Partitioner.Murmur2Random,
            DeliveryReportFields = "none",
        };
        var consuming = new ConsumerConfig
        {
            BootstrapServers = servers,
            GroupId = "clients",
            EnableAutoCommit = false,
            EnableAutoOffsetStore = false,
            CheckCrcs = true,
            IsolationLevel = IsolationLevel.ReadUncommitted,
            FetchQueueBackoffMs = 10,
            ConsumeResultFields = "none",
        };
        _byteProducer = new ProducerBuilder<byte[], byte[]>(producing).Build();
        _textProducer = new DependentProducerBuilder<string, string>(_byteProducer.Handle).Build();
        _bytes = new ConsumerBuilder<Ignore, int>(consuming).SetValueDeserializer(this).Build();
        _texts = new ConsumerBuilder<string, string>(consuming).Build();
    }

    /// <summary>Sees the value without copying it.</summary>
    public int Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context) => data.Length;

    public override ValueTask DisposeAsync()
    {
        Array.ForEach<IDisposable>([_textProducer, _byteProducer, _bytes, _texts], client => client.Dispose());
        return base.DisposeAsync();
    }

    protected override Task ProduceBytesAsync(string topic)
    {
        var message = new Message<byte[], byte[]> { Value = ValueBytes };
        Action<DeliveryReport<byte[], byte[]>> count =
            report => Interlocked.Add(ref _storedCount, report.Error.IsError ? 0 : 1);
        _storedCount = 0;
        for (var sent = 1; sent <= RecordsCount; sent++)
        {
            message.Key = KeyBytes[sent % Keys.Length];
            _byteProducer.Produce(topic, message, count);
            if (sent % WindowRecords == 0)
            {
                _byteProducer.Flush();
            }
        }

        Require(Volatile.Read(ref _storedCount) == RecordsCount, "not all records were stored");
        return Task.CompletedTask;
    }

    protected override async Task ProduceTextAsync(string topic)
    {
        var window = new Task[WindowRecords];
        for (var sent = 1; sent <= RecordsCount; sent++)
        {
            window[sent % WindowRecords] =
                _textProducer.ProduceAsync(topic, new() { Key = Keys[sent % Keys.Length], Value = Value });
            if (sent % WindowRecords == 0)
            {
                await Task.WhenAll(window);
            }
        }
    }

    protected override Task ConsumeBytesAsync() => ConsumeAsync(_bytes, length => length);

    protected override Task ConsumeTextAsync() => ConsumeAsync(_texts, text => text.Length);

    private Task ConsumeAsync<TKey, TValue>(IConsumer<TKey, TValue> consumer, Func<TValue, int> lengthOf)
    {
        consumer.Assign(Enumerable.Range(0, PartitionsCount).Select(at => new TopicPartitionOffset(ReadTopic, at, 0)));
        for (var left = (long)RecordsCount * ValueBytes.Length; left > 0;)
        {
            left -= lengthOf(consumer.Consume().Message.Value);
        }

        consumer.Unassign();
        return Task.CompletedTask;
    }
}
