using Confluent.Kafka;
using FastLog.Load.Loads;
using FastLog.Load.Measuring;

namespace FastLog.LoadGen.Drivers.Applications;

/// <summary>Reads what an <see cref="ApplicationProducer"/> sends. It commits its offsets, but takes all partitions
/// without joining a group, for which Kafka would wait three seconds in every round of a warm-up.</summary>
internal sealed class ApplicationConsumer : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly CancellationTokenSource _closing = new();
    private readonly IConsumer<long, byte[]> _consumer;
    private readonly Task _reading;
    private long _countedFromNs = long.MaxValue;

    public ApplicationConsumer(LoadOrder order, Action<Error> onError)
    {
        _consumer = new ConsumerBuilder<long, byte[]>(ApplicationSettings.OfConsumer(order))
            .SetErrorHandler((_, error) => onError(error))
            .SetLogHandler((_, _) => { })
            .Build();
        _consumer.Assign(
            Enumerable.Range(0, order.Load.PartitionsCount).Select(at => new TopicPartition(order.Topic, at)));
        _reading = Task.Factory.StartNew(
            () => ReadUntilClosed(onError), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    public MeasuredFlow Read { get; } = new(clientsCount: 1);

    /// <summary>Counts only records that are sent from now on. A warm-up's topic has older ones too.</summary>
    public void BeginAnew()
    {
        Volatile.Write(ref _countedFromNs, MonotonicClock.NowNs);
        Read.BeginAnew();
    }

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
                if (_consumer.Consume(Pause) is { } record
                    && BitConverter.ToInt64(record.Message.Value) is var sinceNs
                    && sinceNs >= Volatile.Read(ref _countedFromNs))
                {
                    Read.OnAnswered(sinceNs);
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
