using System.Text;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Iceberg.State;

/// <summary>The ledger's log as a topic of any Kafka cluster.</summary>
/// <param name="admin">Reads the topic.</param>
/// <param name="options">The settings for writing; null to only read, and to leave the client to its owner.</param>
internal sealed class LedgerTopic(AdminClient admin, ClientOptions? options) : ILedgerLog
{
    /// <summary>Compaction leaves younger records alone, and they replace no older one yet.</summary>
    public const int CompactionLagMs = 10 * 60_000;

    public const int TombstoneRetentionMs = 60 * 60_000;

    private const string Name = TableLedger.Topic;
    private const string PolicyKey = "cleanup.policy";
    private const string Policy = "compact";
    private const int CompactionLagMsMax = 60 * 60_000;
    private const int ReplicasMax = 3;
    private const int CreationPauseMs = 100;
    private const int ReadBytesMax = 1 << 20;
    private const int UnpackedBytesMax = 64 << 20;

    private static readonly TopicAndPartition Partition = new(Name, 0);

    private static readonly Dictionary<string, string> Settings = new()
    {
        [PolicyKey] = Policy,
        ["min.compaction.lag.ms"] = $"{CompactionLagMs}",
        ["delete.retention.ms"] = $"{TombstoneRetentionMs}",
        ["unclean.leader.election.enable"] = "false",

        // Every command reads all of the topic, and the newest segment is never compacted.
        ["segment.ms"] = $"{CompactionLagMs}",
    };

    private readonly Lazy<Producer> _producer = new(() =>
        NewProducer(options ?? throw new InvalidOperationException("This ledger only reads.")));

    private volatile bool _isNew;

    public async Task CreateAsync(CancellationToken cancellation)
    {
        // Looking first spares the creators of later tables the right to create a topic.
        if (await FindEndAsync(cancellation).ConfigureAwait(false) is not null)
        {
            await CheckPolicyAsync(cancellation).ConfigureAwait(false);
            return;
        }

        try
        {
            var cluster = await admin.DescribeClusterAsync(cancellation).ConfigureAwait(false);
            var replicasCount = (short)Math.Min(ReplicasMax, cluster.Brokers.Count);
            var topic = new NewTopic(Name, PartitionsCount: 1, replicasCount) { Configs = Settings };
            await admin.CreateTopicAsync(topic, validateOnly: false, cancellation).ConfigureAwait(false);
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.TopicAlreadyExists)
        {
            // Another command was quicker.
        }

        _isNew = true;
    }

    public async Task<(Guid LogId, long Offset)?> FindEndAsync(CancellationToken cancellation)
    {
        try
        {
            var topic = await admin.DescribeTopicAsync(Name, cancellation).ConfigureAwait(false);
            return (topic.Id, await OffsetOfAsync(StartPosition.Latest, cancellation).ConfigureAwait(false));
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.UnknownTopicOrPartition)
        {
            return null;
        }
    }

    public async Task<(IReadOnlyList<LedgerRecord> Records, long NextOffset)> ReadAsync(
        long offset, CancellationToken cancellation)
    {
        if (offset == 0
            && await OffsetOfAsync(StartPosition.Earliest, cancellation).ConfigureAwait(false) is > 0 and var start)
        {
            return ([], start);
        }

        var batches = await admin.ReadBatchesAsync(Partition, offset, ReadBytesMax, cancellation).ConfigureAwait(false);
        var committed = batches.Where(batch => batch is { IsAborted: false, Header.IsControl: false });
        return ([.. committed.SelectMany(batch => RecordsOf(batch, offset))], batches[^1].Header.LastOffset + 1);
    }

    public async Task AppendAsync(LedgerRecord record, CancellationToken cancellation)
    {
        var producer = _producer.Value;
        var sent = new ProducerRecord { Partition = 0, Key = Encoding.UTF8.GetBytes(record.Key), Value = record.Value };
        for (var waitedMs = 0; ; waitedMs += CreationPauseMs)
        {
            try
            {
                await producer.ProduceAsync(Name, sent, cancellation).ConfigureAwait(false);
                return;
            }
            catch (KafkaException e) when (
                _isNew && e.ErrorCode == ErrorCode.UnknownTopicOrPartition && waitedMs < producer.Options.MaxBlockMs)
            {
                // Brokers learn of a topic a moment after its creator.
                var pause = TimeSpan.FromMilliseconds(CreationPauseMs);
                await Task.Delay(pause, producer.Options.TimeProvider, cancellation).ConfigureAwait(false);
            }
        }
    }

    public async Task SetCompactionDeadlineAsync(CancellationToken cancellation)
    {
        const string LagKey = "max.compaction.lag.ms";
        try
        {
            ConfigChange[] changes = [new(LagKey, ConfigChangeKind.Set, $"{CompactionLagMsMax}")];
            await admin.IncrementalAlterConfigsAsync(ConfigResourceType.Topic, Name, changes, false, cancellation)
                .ConfigureAwait(false);
        }
        catch (KafkaException e)
        {
            throw new KafkaException(e.ErrorCode, $"setting {LagKey} on {Name} failed: {e.Message}", e);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_producer.IsValueCreated)
        {
            // Nobody waits for what is still unsent, and a flush could delay a node's stop.
            await _producer.Value.AbortAsync().ConfigureAwait(false);
        }

        if (options is not null)
        {
            await admin.DisposeAsync().ConfigureAwait(false);
        }
    }

    private static Producer NewProducer(ClientOptions client) => new(new ProducerOptions
    {
        BootstrapServers = client.BootstrapServers,
        ClientId = client.ClientId,
        Security = client.Security,
        Logger = client.Logger,
        TimeProvider = client.TimeProvider,
        ConnectTimeoutMs = client.ConnectTimeoutMs,
        RequestTimeoutMs = client.RequestTimeoutMs,
        DeliveryTimeoutMs = client.ApiTimeoutMs,
        MaxBlockMs = client.ApiTimeoutMs,
        AllowAutoCreateTopics = false,
        LingerMs = 0,
    });

    // A damaged batch is not skipped, since it may hold the pointer that won.
    private static List<LedgerRecord> RecordsOf(StoredBatch stored, long firstOffset)
    {
        try
        {
            var batch = new RecordBatchView(stored.Bytes.Span);
            if (!batch.IsCrcValid)
            {
                throw Damaged(null);
            }

            using var scratch = new PooledBufferWriter();
            List<LedgerRecord> records = [];
            foreach (var record in batch.Records(scratch, UnpackedBytesMax))
            {
                if (record.Offset >= firstOffset)
                {
                    var value = record.ValueIsNull ? null : record.Value.ToArray();
                    records.Add(new LedgerRecord(Encoding.UTF8.GetString(record.Key), value));
                }
            }

            return records;
        }
        catch (RecordFormatException e)
        {
            throw Damaged(e);
        }

        KafkaException Damaged(Exception? cause) =>
            new(ErrorCode.CorruptMessage, $"topic {Name} is damaged at offset {stored.Header.BaseOffset}", cause);
    }

    private async Task<long> OffsetOfAsync(StartPosition position, CancellationToken cancellation)
    {
        var found = await admin.ListOffsetsAsync([new(Partition, position)], IsolationLevel.ReadCommitted, cancellation)
            .ConfigureAwait(false);
        return found[Partition].Offset;
    }

    // A client that merely asks for the topic can make a broker create it with the defaults.
    private async Task CheckPolicyAsync(CancellationToken cancellation)
    {
        try
        {
            var configs =
                await admin.DescribeConfigsAsync(ConfigResourceType.Topic, Name, cancellation).ConfigureAwait(false);
            if (configs.Any(config => config is { Name: PolicyKey, Value: not Policy }))
            {
                var wanted = string.Join(", ", Settings.Select(pair => $"{pair.Key}={pair.Value}"));
                throw new KafkaException(
                    ErrorCode.InvalidConfig, $"retention would delete the records of topic {Name} (set {wanted})");
            }
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.TopicAuthorizationFailed)
        {
            // The check is not worth an ACL of its own.
        }
    }
}
