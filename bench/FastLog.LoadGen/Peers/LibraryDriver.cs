using FastLog.Load.Loads;
using FastLog.Load.Measuring;
using FastLog.Load.Queues;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Queues;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using NATS.Client.Core;
using RabbitMQ.Client.Exceptions;

namespace FastLog.LoadGen.Peers;

/// <summary>Loads a server through its maker's client library, from this process.</summary>
internal static class LibraryDriver
{
    // These protocols have no batches; many messages on their way at once come nearest.
    private const int UnconfirmedMax = 1_000;

    public static async Task<Sample> RunAsync(LoadOrder order, CancellationToken cancellationToken)
    {
        var load = order.Load;
        var isRead = load.Type == LoadType.Consume;
        var settings = new QueueSettings(isRead ? 1 : 0, ForeignLoad.FetchedRecords, load.RecordSizeBytes);
        var target = new LoadTarget
        {
            BootstrapServers = order.Target.Address,
            Topic = order.Topic,
            BrokerPids = order.Target.Pids,
        };
        try
        {
            await using var broker = PeerQueues.Of(order.Target.Name, target, settings);
            var extent = new LoadExtent { RecordsCount = order.RecordsCount };
            var measured = isRead
                ? (await new QueueLoad(target, broker, settings, extent).RunAsync(cancellationToken)).Measured
                : await PublishAsync(broker, order, cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
            return Sample.Of(measured, order.RecordsCount, order.RecordsCount * load.RecordSizeBytes);
        }
        catch (Exception e) when (e is LoadFailedException or NatsException or RabbitMQClientException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new BenchException($"{order.Target.Name}: {e.Message}", e);
        }
    }

    private static async Task<Measured> PublishAsync(
        IQueueBroker broker, LoadOrder order, CancellationToken cancellationToken)
    {
        var load = order.Load;
        byte[][] record = [new byte[load.RecordSizeBytes]];
        Random.Shared.NextBytes(record[0]);
        await broker.OpenAsync(cancellationToken);
        var window = new ParallelOptions
        {
            MaxDegreeOfParallelism = load.IsRecordPerRequest ? load.InFlightMax : UnconfirmedMax,
            CancellationToken = cancellationToken,
        };
        var measurement = Measurement.Start(order.Target.Pids);
        await Parallel.ForAsync(0, order.RecordsCount, window, (_, token) => new(broker.AddAsync(record, token)));
        return measurement.Stop();
    }
}
