using System.Threading.Channels;
using FastLog.Client;
using FastLog.Load.Loads;
using FastLog.Load.Queues;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;
using RabbitMQ.Client.Exceptions;

namespace FastLog.LoadGen.Queues;

/// <summary>A durable queue of RabbitMQ with persistent messages, used as its default user. The prefetch count is the
/// batch size. AMQP does not answer an acknowledgement, so a record counts as soon as that is sent.</summary>
internal sealed class RabbitMqBroker(LoadTarget target, QueueSettings settings, string queueType) : IQueueBroker
{
    private const int UnconfirmedMax = 1_000;

    // A name of its own, because it is deleted afterwards.
    private readonly string _queue = $"{target.Topic}-{Guid.NewGuid():N}";
    private readonly List<IConnection> _connections = [];
    private readonly List<IChannel> _workers = [];
    private IChannel? _publisher;

    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        var endpoint = BrokerEndpoint.ParseList(target.BootstrapServers)[0];
        var factory = new ConnectionFactory { HostName = endpoint.Host, Port = endpoint.Port };
        var prefetchCount = ushort.CreateSaturating(settings.BatchRecordsMax);
        try
        {
            // The publisher needs a connection even where nobody works.
            while (_workers.Count < Math.Max(1, settings.WorkersCount))
            {
                _connections.Add(await factory.CreateConnectionAsync(cancellationToken));
                _workers.Add(await _connections[^1].CreateChannelAsync(null, cancellationToken));
                await _workers[^1].BasicQosAsync(0, prefetchCount, global: false, cancellationToken);
            }

            _publisher = await _connections[0].CreateChannelAsync(
                new(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true),
                cancellationToken);
            await _publisher.QueueDeclareAsync(
                _queue, durable: true, exclusive: false, autoDelete: false,
                new Dictionary<string, object?> { ["x-queue-type"] = queueType }, cancellationToken: cancellationToken);
        }
        catch (Exception e) when (e is BrokerUnreachableException or OperationInterruptedException)
        {
            throw new LoadFailedException($"RabbitMQ at {endpoint}: {e.GetBaseException().Message}", e);
        }
    }

    public async Task AddAsync(IReadOnlyList<byte[]> values, CancellationToken cancellationToken)
    {
        foreach (var chunk in values.Chunk(UnconfirmedMax))
        {
            await Task.WhenAll(chunk.Select(value => _publisher!.BasicPublishAsync(
                "", _queue, mandatory: false, new BasicProperties { Persistent = true }, value, cancellationToken)
                .AsTask()));
        }
    }

    public async Task WorkAsync(int worker, QueueTally tally)
    {
        var channel = _workers[worker];
        var delivered = Channel.CreateBounded<(ulong Tag, byte[] Value)>(settings.BatchRecordsMax);
        var consumer = new AsyncEventingBasicConsumer(channel);
        consumer.ReceivedAsync += (_, message) =>
            delivered.Writer.WriteAsync((message.DeliveryTag, message.Body.ToArray())).AsTask();
        var consumerTag = await channel.BasicConsumeAsync(_queue, autoAck: false, consumer);
        try
        {
            while (await delivered.Reader.WaitToReadAsync(tally.Ended))
            {
                var (count, lastTag) = (0, 0UL);
                while (delivered.Reader.TryRead(out var message))
                {
                    tally.OnDelivered(message.Value);
                    (count, lastTag) = (count + 1, message.Tag);
                }

                await channel.BasicAckAsync(lastTag, multiple: true);
                tally.OnAcknowledged(count);
            }
        }
        finally
        {
            await channel.BasicCancelAsync(consumerTag);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_publisher is { IsOpen: true })
        {
            await _publisher.QueueDeleteAsync(_queue);
        }

        await Task.WhenAll(_connections.Select(connection => connection.DisposeAsync().AsTask()));
    }
}
