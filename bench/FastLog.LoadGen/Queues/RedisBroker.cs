using FastLog.Load.Loads;
using FastLog.Load.Queues;
using StackExchange.Redis;

namespace FastLog.LoadGen.Queues;

/// <summary>A Redis stream with a consumer group. A worker sends XACK and the next XREADGROUP together, as a share
/// consumer does with one request. A record counts when XACK is answered.</summary>
internal sealed class RedisBroker(LoadTarget target, QueueSettings settings) : IQueueBroker
{
    private const string Group = "workers";
    private const int TimeoutMs = 60_000;

    // A name of its own, because it is deleted afterwards.
    private readonly RedisKey _stream = $"{target.Topic}-{Guid.NewGuid():N}";
    private readonly List<ConnectionMultiplexer> _connections = [];

    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        var options = new ConfigurationOptions
        {
            EndPoints = { target.BootstrapServers },
            AllowAdmin = true,
            AsyncTimeout = TimeoutMs,
        };
        try
        {
            while (_connections.Count < settings.WorkersCount)
            {
                _connections.Add(await ConnectionMultiplexer.ConnectAsync(options));
            }

            var config = (await _connections[0].GetServers()[0].ConfigGetAsync("append*")).ToDictionary();
            if (config.GetValueOrDefault("appendonly") != "yes" || config.GetValueOrDefault("appendfsync") != "always")
            {
                throw new LoadFailedException(
                    "Redis answers before it has synced: start it with --appendonly yes --appendfsync always");
            }

            await _connections[0].GetDatabase().StreamCreateConsumerGroupAsync(_stream, Group);
        }
        catch (RedisException e)
        {
            throw new LoadFailedException($"Redis at {target.BootstrapServers}: {e.Message}", e);
        }
    }

    public Task AddAsync(IReadOnlyList<byte[]> values, CancellationToken cancellationToken)
    {
        var batch = _connections[0].GetDatabase().CreateBatch();
        var added = Task.WhenAll(values.Select(value => batch.StreamAddAsync(_stream, "v", value)));
        batch.Execute();
        return added.WaitAsync(cancellationToken);
    }

    public async Task WorkAsync(int worker, QueueTally tally)
    {
        var database = _connections[worker].GetDatabase();
        RedisValue[] handled = [];
        do
        {
            var batch = database.CreateBatch();
            var acknowledged =
                handled.Length > 0 ? batch.StreamAcknowledgeAsync(_stream, Group, handled) : Task.FromResult(0L);
            var read = batch.StreamReadGroupAsync(
                _stream, Group, worker, StreamPosition.NewMessages, settings.BatchRecordsMax);
            batch.Execute();
            var entries = await read;
            tally.OnAcknowledged((int)await acknowledged);
            foreach (var entry in entries)
            {
                tally.OnDelivered(((ReadOnlyMemory<byte>)entry.Values[0].Value).Span);
            }

            handled = Array.ConvertAll(entries, entry => entry.Id);
        }
        while (handled.Length > 0 && !tally.Ended.IsCancellationRequested);

        // The stream was filled before, so nothing more comes.
        await Task.Delay(Timeout.Infinite, tally.Ended);
    }

    public async ValueTask DisposeAsync()
    {
        if (_connections is [{ IsConnected: true } first, ..])
        {
            await first.GetDatabase().KeyDeleteAsync(_stream);
        }

        await Task.WhenAll(_connections.Select(connection => connection.DisposeAsync().AsTask()));
    }
}
