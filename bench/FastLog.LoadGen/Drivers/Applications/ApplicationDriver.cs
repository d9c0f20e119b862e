using Confluent.Kafka;
using FastLog.Load.Consuming;
using FastLog.Load.Loads;
using FastLog.Load.Measuring;
using FastLog.Load.Results;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Drivers.Applications;

/// <summary>Runs one producer and one consumer of Confluent.Kafka in this process.</summary>
internal static class ApplicationDriver
{
    // Each run has new clients. They first run for a share of its time, so that connecting does not count.
    private const int LeadDivisor = 20;

    // The client itself would retry for five minutes.
    private static readonly TimeSpan OvertimeMax = TimeSpan.FromMinutes(2);

    public static async Task<Sample> RunAsync(LoadOrder order, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(order.Duration + (order.Duration / LeadDivisor) + OvertimeMax);
        var lastError = "the client reported no error";
        try
        {
            var topic = new LoadTarget
            {
                BootstrapServers = order.Target.Address,
                Security = order.Target.Security,
                Topic = order.Topic,
                PartitionsCount = order.Load.PartitionsCount,
            };

            // The nodes may not know a new topic yet, and that of a warm-up has the records of earlier rounds.
            await LoadTopic.EnsureAsync(topic, limit.Token);
            var ends = (await PartitionStarts.FindAsync(topic, atEnd: true, limit.Token))
                .Select(end => new TopicPartitionOffset(order.Topic, end.Partition.Partition, end.Offset));
            using var producer = new ApplicationProducer(order, OnError, limit.Token);
            await using var consumer = new ApplicationConsumer(order, ends, OnError);
            await MoveAsync(producer, consumer, order, LeadDivisor, limit.Token);
            var sample = await MoveAsync(producer, consumer, order, 1, limit.Token);
            await using var admin = order.Target.NewAdmin();
            sample.TopicFlushMessages = (await LoadTopic.ConfigsAsync(admin, order.Topic, limit.Token))
                .GetValueOrDefault(LoadTopic.FlushMessages);
            return sample;
        }
        catch (KafkaException e)
        {
            throw new BenchException($"Confluent.Kafka: {e.Message}", e);
        }
        catch (OperationCanceledException e) when (!cancellation.IsCancellationRequested)
        {
            throw new BenchException(
                $"not all records were stored and read {OvertimeMax.TotalSeconds} s after the run: {lastError}", e);
        }

        // That all brokers are down follows the errors that say why.
        void OnError(Error error) =>
            lastError = error.Code == ErrorCode.Local_AllBrokersDown ? lastError : error.Reason;
    }

    /// <summary>Sends a share of the order, and waits until every record is acknowledged and read.</summary>
    private static async Task<Sample> MoveAsync(
        ApplicationProducer producer, ApplicationConsumer consumer, LoadOrder order, int divisor, CancellationToken end)
    {
        var (load, measurement, startNs) = (order.Load, Measurement.Start(order.Target.Pids), MonotonicClock.NowNs);
        consumer.Read.BeginAnew();
        await producer.RunAsync(LoadQuota.Of(Math.Max(1, order.RecordsCount / divisor), order.Duration / divisor));
        var (watched, stored) = (measurement.Stop(), producer.Stored.Flow(startNs));
        await consumer.WaitForAsync(stored.RecordsCount, end);

        var readLatency = LatencySummary.Of(consumer.Read.Latency.Total());
        var bytes = stored.RecordsCount * load.RecordSizeBytes;
        var sample = Sample.Of(watched, stored.RecordsCount, bytes, stored.Seconds);
        return sample
            .With(LatencySummary.Of(producer.Stored.Latency.Total()))
            .With(TransactionsPerSecond, sample[RecordsPerSecond] / load.TransactionRecordsCount)
            .With(OfferedMegabytesPerSecond, load.Rate * load.RecordSizeBytes / 1e6)
            .With(ReadRecordsPerSecond, stored.RecordsCount / consumer.Read.Flow(startNs).Seconds)
            .With(ReadP50Ms, readLatency.P50Ms)
            .With(ReadP99Ms, readLatency.P99Ms);
    }
}
