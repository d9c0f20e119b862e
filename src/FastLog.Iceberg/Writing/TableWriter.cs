using FastLog.Client;
using FastLog.Configs;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Status;
using FastLog.Iceberg.Upkeep;
using FastLog.Protocol;
using FastLog.Records;
using Microsoft.Extensions.Logging;

namespace FastLog.Iceberg.Writing;

/// <summary>A worker's part in one table, from its construction until it is disposed. No failure ends it.</summary>
internal sealed class TableWriter : IAsyncDisposable
{
    // The range that brokers allow by default. A member that is expelled by mistake loses nothing.
    private const int SessionTimeoutMsMin = 6_000, SessionTimeoutMsMax = 1_800_000;

    private readonly string _name;
    private readonly TableContext _context;
    private readonly ClientOptions _client;
    private readonly AdminClient _admin;
    private readonly PacedThreads _threads;
    private readonly TableUpkeep _mainUpkeep, _rejectedUpkeep;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;
    private int _sessionTimeoutMs = SessionTimeoutMsMin;
    private bool _hasReportedEarlyExpiry;

    // Kept until the table opens, so that a new table reports what retention deletes meanwhile as a gap.
    private TableProgress? _start;

    public TableWriter(string name, TableContext context, ClientOptions client, AdminClient admin, PacedThreads threads)
    {
        (_name, _context, _client, _admin, _threads) = (name, context, client, admin, threads);
        var lake = context.Lake;
        _mainUpkeep = new TableUpkeep(lake.Catalog, lake.Files, lake.SnapshotRetentionMs, context.Time);
        _rejectedUpkeep = new TableUpkeep(lake.Catalog, lake.Files, lake.SnapshotRetentionMs, context.Time);
        Condition = new WriterCondition(context, client.Logger);
        context.Metrics.Announce(Definition.Name);
        _running = threads.RunAsync(() => RunAsync(_stop.Token));
    }

    public TableDefinition Definition => _context.Definition;

    public WriterCondition Condition { get; }

    public WriterStatus Status => new(Definition.Name, _name)
    {
        UpdatedMs = _context.NowMs,
        IsStopped = _running.IsCompleted,
        Location = Condition.Location,
        Progress = Condition.Progress,
        Misfits = Condition.Misfits,
        Error = Condition.Error,
        Partitioning = Condition.Partitioning is { Grain: TimeGrain.Day or TimeGrain.Hour } spec ? spec.Grain : null,
        Warnings = [.. Condition.Warnings],
    };

    /// <summary>One step of upkeep, if this writer has the first partition. True if there is more to do.</summary>
    public async Task<bool> KeepUpAsync(CancellationToken cancellationToken)
    {
        try
        {
            var hasMore = false;
            var (lake, isFirst) = (_context.Lake, Condition.Partitions.Any(name => name.Partition == 0));

            // The upkeep of a REST catalog's tables is their owner's.
            if (isFirst && lake.Own is not null)
            {
                hasMore = await _mainUpkeep.RunAsync(Definition.Name, [], cancellationToken);
                if (await lake.Catalog.LoadAsync(Definition.Name, cancellationToken) is { } main)
                {
                    var pending = Outbox.Of(main)?.Files.Select(file => file.Path).ToList() ?? [];
                    hasMore |= await _rejectedUpkeep.RunAsync(Definition.RejectedName, pending, cancellationToken);
                }

                ReportEarlyExpiry();
            }

            Condition.Recover(WriterActivity.Upkeep);
            return hasMore;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            Condition.Fail(WriterActivity.Upkeep, e);
            return false;
        }
    }

    public async Task MeasureBacklogAsync(CancellationToken cancellationToken) =>
        Condition.Backlog = Condition.Progress is { } progress
            ? await Backlog.ReadAsync(
                _admin, progress, Condition.Partitions, Condition.Backlog, _context.NowMs, cancellationToken)
            : null;

    /// <summary>Commits what is buffered, if that takes only seconds.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private void ReportEarlyExpiry()
    {
        if (!_hasReportedEarlyExpiry && _mainUpkeep.HasExpiredEarly)
        {
            _hasReportedEarlyExpiry = true;
            _client.Logger.LogWarning(
                "table {Table}: snapshots expire sooner than {Key} says, because they would take more than {Size} MB. "
                + "A longer commit interval makes fewer.",
                Definition.Name,
                IcebergConfig.SnapshotRetentionKey,
                UpkeepRules.HistoryBytesMax / 1_000_000);
        }
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            try
            {
                await OpenAndWriteAsync(stopping);
            }
            catch (KafkaException e) when (
                e.ErrorCode == ErrorCode.InvalidSessionTimeout && _sessionTimeoutMs < SessionTimeoutMsMax)
            {
                // The answer does not name the brokers' minimum, and reading their configs would need another right.
                _sessionTimeoutMs = Math.Min(2 * _sessionTimeoutMs, SessionTimeoutMsMax);
            }
            catch (Exception e) when (!stopping.IsCancellationRequested)
            {
                _sessionTimeoutMs = SessionTimeoutMsMin;
                await Condition.BackOffAsync(e, stopping);
            }
        }
    }

    private async Task OpenAndWriteAsync(CancellationToken stopping)
    {
        var cluster = await _admin.DescribeClusterAsync(stopping);
        var topic = await _admin.DescribeTopicAsync(Definition.Topic, stopping);
        var source = new TableProgress(cluster.ClusterId ?? "", topic.Name, UuidText.Format(topic.Id))
        {
            Offsets = await LogStartsAsync(topic, stopping),
            FormerTopicIds = [.. topic.FormerIds.Select(UuidText.Format)],
            OriginIds = topic.OriginId == Guid.Empty ? [] : [UuidText.Format(topic.OriginId)],
        };
        _start = _start is { } earlier && earlier.TopicId == source.TopicId ? earlier : source;
        var tables = await TablePair.OpenAsync(_context, _start, stopping);
        _start = null;
        Condition.See(tables);
        _client.Logger.LogInformation(
            "table {Table}: writing topic {Topic} to {Location}", Definition.Name, topic.Name, tables.Main.Location);

        var appender = new TableAppender(_context, tables);
        await using var consumer = new Consumer(OptionsFor(topic, cluster.Brokers.Count));
        await new TopicFeed(_context, appender, consumer, _admin, Condition, _threads, stopping).RunAsync();
    }

    /// <summary>A partition without a leader starts at 0, which at worst reports a gap too many.</summary>
    private async Task<long[]> LogStartsAsync(TopicMetadata topic, CancellationToken cancellationToken)
    {
        var names = topic.Partitions.Select(partition => new TopicAndPartition(topic.Name, partition.Index)).ToList();
        var starts = await _admin.ListAvailableOffsetsAsync(
            [.. names.Select(name => KeyValuePair.Create(name, StartPosition.Earliest))],
            cancellationToken: cancellationToken);
        return [.. names.Select(name => starts.Found.GetValueOrDefault(name).Offset)];
    }

    private ConsumerOptions OptionsFor(TopicMetadata topic, int brokersCount) => new()
    {
        BootstrapServers = _client.BootstrapServers,
        ClientId = _client.ClientId,
        RequestTimeoutMs = _client.RequestTimeoutMs,
        ApiTimeoutMs = _client.ApiTimeoutMs,
        Security = _client.Security,
        Logger = _client.Logger,
        TimeProvider = _client.TimeProvider,
        GroupId = Definition.GroupId,
        // A static member gets its partitions back at once after a restart. That is right only for the same topic.
        GroupInstanceId = $"{_name}-{UuidText.Format(topic.Id)}-{topic.Partitions.Count}",
        AssignmentStrategies = [AssignmentStrategy.CooperativeSticky],
        SessionTimeoutMs = _sessionTimeoutMs,
        HeartbeatIntervalMs = 1_000,
        CloseTimeoutMs = 2_000,
        MetadataAgeMsMax = Math.Min(15_000, _client.MetadataAgeMsMax),
        EnableAutoCommit = false,
        InitialPosition = StartPosition.Earliest,
        IsolationLevel = IsolationLevel.ReadCommitted,
        OffsetReset = OffsetReset.None,
        // A table needs no record within a millisecond, and fewer, larger fetches cost the broker less.
        FetchMinBytes = _context.Memory.FetchBytes(brokersCount) / 8,
        FetchMaxWaitMs = Math.Min(500, Definition.CommitIntervalMs / 2),
        FetchMaxBytes = _context.Memory.FetchBytes(brokersCount),
    };
}
