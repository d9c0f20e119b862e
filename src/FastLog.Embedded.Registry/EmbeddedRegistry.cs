using FastLog.Broker;
using FastLog.Http;
using FastLog.Registry;
using Microsoft.Extensions.Logging;

namespace FastLog.Embedded.Registry;

/// <summary>Gives an <see cref="EmbeddedBroker"/> a schema registry.</summary>
public static class EmbeddedRegistry
{
    /// <summary>Has every node serve the registry, at <see cref="EmbeddedBroker.SchemaRegistryUrl"/>, and validate the
    /// records of topics that ask for it.</summary>
    /// <returns>The same options.</returns>
    public static EmbeddedBrokerOptions WithSchemaRegistry(this EmbeddedBrokerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.StartRegistryAsync = StartAsync;
        return options;
    }

    private static async Task<IAsyncDisposable> StartAsync(BrokerServer server, ILoggerFactory loggers)
    {
        var sockets = HttpSockets.Listen(server.Node.Config.SchemaRegistryListeners);
        var registry = new SchemaRegistry(server, loggers, TimeProvider.System, follows: true);
        server.Registry!.FindValidator = () => registry.Validator;
        await registry.ServeAsync(sockets).ConfigureAwait(false);
        return new Running(registry, sockets);
    }

    private sealed class Running(SchemaRegistry registry, HttpSockets sockets) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await registry.DisposeAsync().ConfigureAwait(false);
            sockets.Dispose();
        }
    }
}
