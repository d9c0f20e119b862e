using FastLog.Client;
using FastLog.Configs;
using FastLog.Http;
using FastLog.Schemas.Rest;
using FastLog.WebConsole.Http;
using Microsoft.Extensions.Logging;

namespace FastLog.Hosting.Tables;

/// <summary>Writes tables in a process apart from the brokers, which may be any Kafka's.</summary>
public static class TableProcess
{
    /// <summary>Runs until it is stopped. With <c>http.listeners</c>, it serves its metrics and the catalog.</summary>
    /// <exception cref="ConfigException">The properties cannot be used.</exception>
    /// <exception cref="IOException">An address cannot be bound.</exception>
    public static async Task RunAsync(
        ServerProperties properties,
        ClientOptions client,
        SchemaRegistryOptions registry,
        ILoggerFactory loggers,
        CancellationToken stop)
    {
        var log = loggers.CreateLogger(TableService.LoggerName);
        var config = Read(properties, log);
        var scope = new object();
        using var sockets = HttpSockets.Listen(config.AreHttpListenersGiven ? config.HttpListeners : []);

        // The file may be shared with brokers, which leave the writing to this process.
        await using var service = new TableService(
            $"{config.MachineHostName}-{Environment.ProcessId}",
            config.Iceberg with { IsWriter = true },
            client with { ClientId = TableService.ClientId, Logger = log },
            () => registry,
            deletesOldKeys: false,
            scope);
        var catalog = new CatalogEndpoint(config, broker: null, () => Task.FromResult(service.Catalog), log);
        await using var http = sockets.EndPoints.Count > 0
            ? await HttpConsole.StartAsync(sockets, scope, log, catalog.ServeAsync)
            : null;
        foreach (var endPoint in sockets.EndPoints)
        {
            log.LogInformation("Metrics on http://{EndPoint}/metrics", endPoint);
            if (service.Catalog is not null)
            {
                log.LogInformation("Iceberg catalog on http://{EndPoint}/iceberg", endPoint);
            }
        }

        try
        {
            await service.Writing!.WaitAsync(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            log.LogInformation("Stopping");
        }
    }

    private static BrokerConfig Read(ServerProperties properties, ILogger log)
    {
        var (config, warnings) = BrokerConfig.Parse(properties, Environment.MachineName);
        foreach (var warning in warnings)
        {
            log.LogWarning("{Warning}", warning);
        }

        if (config.Iceberg is { Catalog: null, WarehouseUrl: null })
        {
            throw new ConfigException(
                $"the tables have no place (expected {IcebergConfig.WarehouseKey} or {RestCatalogConfig.UrlKey})");
        }

        var expectsProtection = config.IdentifiesClients || config.Authorization.IsEnabled
            || config.HttpListeners.Any(one => one.UsesTls);
        return expectsProtection && config is { AreHttpListenersGiven: true, HttpListeners.Count: > 0 }
            ? throw new ConfigException(
                "http.listeners: only a broker serves HTTP with TLS, logins or ACLs (expected an empty value, or a "
                + "file without those settings)")
            : config;
    }
}
