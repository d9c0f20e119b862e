using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using FastLog.Client;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Upkeep;
using FastLog.Schemas.Rest;
using Microsoft.Extensions.Logging;

namespace FastLog.Iceberg.Writing;

/// <summary>
/// Writes all tables of the ledger in one process, together with any other workers. Its <paramref name="name"/> must
/// differ from theirs, and should be the same after a restart. It disposes nothing that it is given.
/// </summary>
public sealed class TableWorker(
    string name,
    ClientOptions client,
    TableLedger ledger,
    Lake lake,
    SchemaRegistryClient? registry,
    WorkerLimits limits,
    Meter meter)
{
    private const long StatusKeptMs = 3_600_000;

    private static readonly TimeSpan LedgerInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BacklogInterval = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LastStatusTimeMax = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, TableWriter> _writers = new();
    private readonly ConcurrentDictionary<string, string> _failures = new();
    private readonly WorkerMemory _memory = new(limits.MemoryBytes);
    private volatile LedgerState _state = LedgerState.Empty;

    /// <summary>What is wrong, as sentences for a node's health.</summary>
    public IReadOnlyList<string> Problems =>
    [
        .. _failures.Values.Order(StringComparer.Ordinal),
        .. Conditions().SelectMany(writer => writer.Problems.Select(problem => $"table {writer.Table}: {problem}")),
    ];

    public TimeSpan UpkeepInterval { get; init; } = TimeSpan.FromMinutes(1);

    private TimeProvider Time => client.TimeProvider;

    /// <summary>Logs and retries every failure, and returns when it is stopped.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        var metrics = new TableMetrics(meter, Conditions);
        using var threads = new PacedThreads(limits.Cores, Time, stopping);
        await using var admin = new AdminClient(client);
        await Task.WhenAll(
            RepeatAsync($"use {TableLedger.Topic}", LedgerInterval, () => FollowLedgerAsync(Start, stopping), stopping),
            RepeatAsync("measure their lag", BacklogInterval, () => MeasureBacklogsAsync(stopping), stopping),
            RepeatAsync("delete dropped tables", LedgerInterval, () => DeleteDroppedAsync(stopping), stopping),
            RepeatAsync("run upkeep", UpkeepInterval, () => threads.RunAsync(() => KeepUpAsync(stopping)), stopping));

        var stopped = await StopAsync(_ => true);
        using var limit = new CancellationTokenSource(LastStatusTimeMax, Time);
        await Task.WhenAll(stopped.Select(writer => ledger.PutAsync(writer.Status, limit.Token)))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        TableWriter Start(TableDefinition table)
        {
            var context = new TableContext(table, lake, registry, _memory, metrics, Time);
            return new TableWriter(name, context, client, admin, threads);
        }
    }

    private static bool IsNews(WriterStatus status, WriterStatus? stored) =>
        stored is null || stored.IsStopped || stored.Error != status.Error
        || stored.Progress?.CommittedMs != status.Progress?.CommittedMs
        || !stored.Warnings.SequenceEqual(status.Warnings)
        || Math.Abs(status.UpdatedMs - stored.UpdatedMs) >= WriterStatus.HeartbeatMs;

    private IEnumerable<WriterCondition> Conditions() =>
        _writers.Values.Select(writer => writer.Condition).OrderBy(writer => writer.Table, StringComparer.Ordinal);

    private async Task RepeatAsync(string purpose, TimeSpan interval, Func<Task> step, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                await step();
                _failures.TryRemove(purpose, out _);
            }
            catch (Exception e)
            {
                var problem = $"the writers of tables cannot {purpose}: {e.Message}";
                if (!stopping.IsCancellationRequested && _failures.GetValueOrDefault(purpose) != problem)
                {
                    _failures[purpose] = problem;
                    client.Logger.LogWarning(e is KafkaException ? null : e, "{Problem}", problem);
                }
            }

            await Task.Delay(interval, Time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task FollowLedgerAsync(Func<TableDefinition, TableWriter> start, CancellationToken stopping)
    {
        var state = _state = await ledger.ReadAsync(stopping);
        var wanted = state.Definitions.Values.Where(table => !table.IsPaused).ToHashSet();
        var stopped = await StopAsync(table => !wanted.Contains(table));
        _memory.DivideAmong(wanted.Count);
        foreach (var table in wanted.Where(table => !_writers.ContainsKey(table.Name)))
        {
            _writers[table.Name] = start(table);
        }

        foreach (var status in stopped.Select(writer => writer.Status))
        {
            await (state.Definitions.ContainsKey(status.Table)
                ? PublishAsync(status, state, stopping)
                : ledger.DeleteStatusAsync(status.Table, name, stopping));
        }

        await Task.WhenAll(_writers.Values.Select(writer => PublishAsync(writer.Status, state, stopping)));
    }

    private async Task PublishAsync(WriterStatus status, LedgerState state, CancellationToken stopping)
    {
        var statuses = state.StatusesOf(status.Table);
        var stored = statuses.FirstOrDefault(other => other.WriterId == name);
        var isOpen = status.Progress is not null;
        if (!isOpen)
        {
            // Lag and retention matter most when a table cannot be opened.
            status = status with { Progress = stored?.Progress, Location = stored?.Location };
            status = status with { Misfits = stored?.Misfits };
        }

        if (status.IsStopped || IsNews(status, stored))
        {
            await ledger.PutAsync(status, stopping);
        }

        foreach (var gone in statuses.Where(
            other => isOpen && other.WriterId != name && status.UpdatedMs - other.UpdatedMs > StatusKeptMs))
        {
            await ledger.DeleteStatusAsync(gone.Table, gone.WriterId, stopping);
        }
    }

    private async Task<List<TableWriter>> StopAsync(Func<TableDefinition, bool> isOver)
    {
        var stopped = _writers.Values.Where(writer => isOver(writer.Definition)).ToList();
        stopped.ForEach(writer => _writers.TryRemove(writer.Definition.Name, out _));
        await Task.WhenAll(stopped.Select(writer => writer.DisposeAsync().AsTask()));
        return stopped;
    }

    private Task DeleteDroppedAsync(CancellationToken stopping) => lake.Own is { } catalog
        ? new DroppedTables(ledger, catalog, lake.Files, Time).DeleteAsync(_state, stopping)
        : Task.CompletedTask;

    private Task MeasureBacklogsAsync(CancellationToken stopping) =>
        Task.WhenAll(_writers.Values.Select(writer => writer.MeasureBacklogAsync(stopping)));

    /// <summary>One table at a time, since a merge needs memory.</summary>
    private async Task KeepUpAsync(CancellationToken stopping)
    {
        for (var hasMore = true; hasMore;)
        {
            hasMore = false;
            foreach (var writer in _writers.Values)
            {
                stopping.ThrowIfCancellationRequested();
                hasMore |= await writer.KeepUpAsync(stopping);
            }
        }
    }
}
