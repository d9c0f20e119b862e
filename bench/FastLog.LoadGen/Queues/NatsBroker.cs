using FastLog.Load.Loads;
using FastLog.Load.Queues;
using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;

namespace FastLog.LoadGen.Queues;

/// <summary>A JetStream stream in files, with one durable pull consumer. A batch counts when the acknowledgement of its
/// last record is answered.</summary>
internal sealed class NatsBroker(LoadTarget target, QueueSettings settings) : IQueueBroker
{
    private const int UnconfirmedMax = 1_000;

    private static readonly TimeSpan AnswerTimeMax = TimeSpan.FromSeconds(60);

    // A name of its own, because it is deleted afterwards; a short one, because it is stored with every record.
    private readonly string _name = Guid.NewGuid().ToString("N")[..12];
    private readonly List<NatsJSContext> _connections = [];
    private readonly List<INatsJSConsumer> _workers = [];
    private INatsJSStream? _stream;

    // A worker that is alone may acknowledge all records before one by that one.
    private bool IsCumulative => settings.WorkersCount == 1;

    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        var options = new NatsOpts
        {
            Url = target.BootstrapServers,
            ConnectTimeout = AnswerTimeMax,
            CommandTimeout = AnswerTimeMax,
            RequestTimeout = AnswerTimeMax,
            RequestReplyMode = NatsRequestReplyMode.Direct,
            SubPendingChannelFullMode = System.Threading.Channels.BoundedChannelFullMode.Wait,
        };
        var consumer = new ConsumerConfig("workers")
        {
            AckPolicy = IsCumulative ? ConsumerConfigAckPolicy.All : ConsumerConfigAckPolicy.Explicit,
            MaxAckPending = -1,
        };
        try
        {
            do
            {
                _connections.Add(new NatsJSContext(new NatsConnection(options)));
            }
            while (_connections.Count < settings.WorkersCount);

            _stream = await _connections[0].CreateStreamAsync(
                new StreamConfig(_name, [_name]) { Storage = StreamConfigStorage.File }, cancellationToken);
            foreach (var connection in _connections.Take(settings.WorkersCount))
            {
                _workers.Add(await connection.CreateOrUpdateConsumerAsync(_name, consumer, cancellationToken));
            }
        }
        catch (NatsException e)
        {
            throw new LoadFailedException($"NATS at {target.BootstrapServers}: {e.Message}", e);
        }
    }

    public async Task AddAsync(IReadOnlyList<byte[]> values, CancellationToken cancellationToken)
    {
        foreach (var chunk in values.Chunk(UnconfirmedMax))
        {
            await Task.WhenAll(chunk.Select(async value =>
                (await _connections[0].PublishAsync(_name, value, cancellationToken: cancellationToken))
                .EnsureSuccess()));
        }
    }

    public async Task WorkAsync(int worker, QueueTally tally)
    {
        var fetch = new NatsJSFetchOpts { MaxMsgs = settings.BatchRecordsMax };
        while (await _workers[worker].FetchNoWaitAsync<byte[]>(fetch).ToListAsync(tally.Ended) is [.., var last] batch)
        {
            batch.ForEach(message => tally.OnDelivered(message.Data));
            foreach (var message in batch.Take(IsCumulative ? 0 : batch.Count - 1))
            {
                await message.AckAsync();
            }

            await last.AckAsync(new AckOpts { DoubleAck = true });
            tally.OnAcknowledged(batch.Count);
            tally.Ended.ThrowIfCancellationRequested();
        }

        // The stream was filled before, so nothing more comes.
        await Task.Delay(Timeout.Infinite, tally.Ended);
    }

    public async ValueTask DisposeAsync()
    {
        if (_stream is not null && _connections[0].Connection.ConnectionState == NatsConnectionState.Open)
        {
            await _stream.DeleteAsync();
        }

        await Task.WhenAll(_connections.Select(context => context.Connection.DisposeAsync().AsTask()));
    }
}
