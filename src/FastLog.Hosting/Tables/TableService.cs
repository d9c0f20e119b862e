using System.Diagnostics.Metrics;
using FastLog.Client;
using FastLog.Configs;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Writing;
using FastLog.Schemas.Rest;
using Microsoft.Extensions.Logging;

namespace FastLog.Hosting.Tables;

/// <summary>The tables of one process, a broker or not: their catalog, and a running worker if it writes.</summary>
internal sealed class TableService : IAsyncDisposable
{
    public const string LoggerName = "fastlog.Tables";
    public const string ClientId = "fastlog-tables";

    private readonly TableLedger _ledger;
    private readonly Lake _lake;
    private readonly SchemaRegistryClient _registry;
    private readonly Meter _meter;
    private readonly TableWorker? _worker;
    private readonly Task _deletingKeys;
    private readonly CancellationTokenSource _stop = new();

    /// <param name="name">Distinguishes this writer from the others.</param>
    /// <param name="config">Has a catalog or a warehouse.</param>
    /// <param name="client">The way to the brokers, with the logger and the clock.</param>
    /// <param name="usualRegistry">Asked for unless <paramref name="config"/> names a registry.</param>
    /// <param name="deletesOldKeys">Whether to delete the <see cref="OldTokenKeys"/>. That alters a topic's config,
    /// for which a process apart needs no right.</param>
    /// <param name="metricsScope">The scope of the meters that this process exports.</param>
    /// <exception cref="ConfigException">The settings cannot be used.</exception>
    public TableService(
        string name,
        IcebergConfig config,
        ClientOptions client,
        Func<SchemaRegistryOptions> usualRegistry,
        bool deletesOldKeys,
        object? metricsScope)
    {
        _ledger = new TableLedger(client);
        _lake = Lake.Open(config, _ledger, client.TimeProvider);
        _registry = new SchemaRegistryClient(config.RegistryUrls.Count == 0
            ? usualRegistry()
            : new SchemaRegistryOptions { Urls = config.RegistryUrls, BasicUserInfo = config.RegistryUserInfo?.Value });
        _meter = new Meter(new MeterOptions("FastLog.Iceberg") { Scope = metricsScope });
        _deletingKeys = deletesOldKeys
            ? OldTokenKeys.KeepDeletingAsync(_ledger, client.TimeProvider, client.Logger, _stop.Token)
            : Task.CompletedTask;
        if (config.IsWriter)
        {
            client.Logger.LogInformation(
                "Writing Iceberg tables to {Place}", config.Catalog?.Url.OriginalString ?? config.WarehouseUrl);
            var limits = new WorkerLimits(config.Cpus, config.BufferBytes);
            _worker = new TableWorker(name, client, _ledger, _lake, _registry, limits, _meter);
            Writing = Task.Run(() => _worker.RunAsync(_stop.Token));
        }
    }

    /// <summary>FastLog's own catalog; null when the tables are in the user's.</summary>
    public OwnCatalog? Catalog => _lake.Own;

    /// <summary>The worker's run, which ends early only through a bug; null when this process does not write.</summary>
    public Task? Writing { get; }

    /// <inheritdoc cref="TableWorker.Problems"/>
    public IReadOnlyList<string> Problems => _worker?.Problems ?? [];

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await (Writing ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _deletingKeys.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _meter.Dispose();
        _registry.Dispose();
        _lake.Dispose();
        await _ledger.DisposeAsync();
        _stop.Dispose();
    }
}
