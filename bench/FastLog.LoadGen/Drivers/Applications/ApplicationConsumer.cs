using Confluent.Kafka;
using FastLog.Load.Loads;

namespace FastLog.LoadGen.Drivers.Applications;

/// <summary>Reads what an <see cref="ApplicationProducer"/> sends. It commits its offsets, but neither joins
/// its group nor asks it where to begin: Kafka would wait three seconds in every round of a warm-up for the one, and
/// librdkafka gives the other up while a new cluster has no coordinator.</summary>
internal sealed class ApplicationConsumer : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly CancellationTokenSource _closing = new();
    private readonly IConsumer<long, byte[]> _consumer;
    private readonly Task _reading;

    public ApplicationConsumer(LoadOrder order, IEnumerable<TopicPartitionOffset> starts, Action<Error> onError)
    {
        _consumer = new ConsumerBuilder<long, byte[]>(ApplicationSettings.OfConsumer(order))
            .SetErrorHandler((_, error) => onError(error))
            .SetLogHandler((_, _) => { })
            .Build();
        _consumer.Assign(starts);
        _reading = Task.Factory.StartNew(
            () => ReadUntilClosed(onError), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    public MeasuredFlow Read { get; } = new(clientsCount: 1);

    /// <exception cref="KafkaException">The consumer has failed for good.</exception>
    public async Task WaitForAsync(long recordsCount, CancellationToken cancellation)
    {
        while (Read.RecordsCount < recordsCount)
        {
            await await Task.WhenAny(_reading, Task.Delay(Pause, cancellation));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _consumer.Dispose();
        _closing.Dispose();
    }

    private void ReadUntilClosed(Action<Error> onError)
    {
        while (!_closing.IsCancellationRequested)
        {
            try
            {
                if (_consumer.Consume(Pause) is { } record)
                {
                    Read.OnAnswered(BitConverter.ToInt64(record.Message.Value));
                }
            }
            catch (ConsumeException e) when (!e.Error.IsFatal)
            {
                // A node may not know a new topic yet, and the client asks again by itself.
                onError(e.Error);
            }
        }

        _consumer.Close();
    }
}
