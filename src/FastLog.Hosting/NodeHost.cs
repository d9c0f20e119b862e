using System.Net;
using FastLog.Broker;
using FastLog.Cluster.Capacity;
using FastLog.Configs;
using FastLog.Hosting.Balancing;
using FastLog.Hosting.Capacity;
using FastLog.Hosting.Mirrors;
using FastLog.Hosting.Tables;
using FastLog.Platform.Kernel;
using Microsoft.Extensions.Logging;

namespace FastLog.Hosting;

/// <summary>
/// A running node with its HTTP endpoint. It leaves signals, the standard streams and the exit code to its program, so
/// one process can hold many.
/// </summary>
public sealed class NodeHost : IAsyncDisposable
{
    /// <summary>The logger of the node as a whole: its start, its stop and its HTTP endpoint.</summary>
    public const string LoggerName = "fastlog.Server";

    private readonly BackgroundConsole _console;
    private readonly BackgroundRegistry _registry;
    private readonly BackgroundProxy _proxy;
    private readonly BackgroundBalancing _balancing;
    private readonly BackgroundMirrors _mirrors;
    private readonly BackgroundTables _tables;
    private Task? _stopped;

    private NodeHost(
        BrokerConfig config,
        BrokerServer server,
        BackgroundConsole console,
        BackgroundRegistry registry,
        BackgroundProxy proxy,
        BackgroundTables tables,
        NodeHostOptions options)
    {
        Config = config;
        Server = server;
        _console = console;
        _registry = registry;
        _proxy = proxy;
        _tables = tables;
        _balancing = new BackgroundBalancing(server.Node, options.Loggers, options.Time);
        _mirrors = new BackgroundMirrors(server, options.Loggers, options.Time);
    }

    /// <summary>The configuration that the node started with.</summary>
    public BrokerConfig Config { get; }

    /// <summary>The node itself, for its metadata and metrics. The host stops it.</summary>
    public BrokerServer Server { get; }

    /// <summary>The id of the node's cluster.</summary>
    public string ClusterId => Server.Image.ClusterId;

    /// <inheritdoc cref="BrokerServer.EndPoints"/>
    public IReadOnlyList<(string Name, IPEndPoint EndPoint)> EndPoints => Server.EndPoints;

    /// <summary>The address that the first listener is bound to, for a client on this machine.</summary>
    public string BootstrapServers => EndPoints[0].EndPoint.ToString();

    /// <summary>Where HTTP is served. A request that comes before the endpoint has started waits for it.</summary>
    public IReadOnlyList<IPEndPoint> HttpEndPoints => _console.EndPoints;

    /// <summary>Where a client on this machine finds the schema registry; null when it is off.</summary>
    public Uri? SchemaRegistryUrl => _registry.Url;

    /// <summary>Where the REST proxy listens; empty when it is off.</summary>
    public IReadOnlyList<IPEndPoint> RestProxyEndPoints => _proxy.EndPoints;

    /// <summary>Completes with the reason when the node cannot go on, as when its last disk has failed.</summary>
    public Task<string> Failed => Server.Failed;

    /// <summary>Loggers that write lines as Kafka does, from INFO on. Operators can change their levels.</summary>
    public static ILoggerFactory CreateLoggers(TextWriter output) =>
        new StandardErrorLoggers(LogLevel.Information, output);

    /// <summary>The same, but each line is a JSON object while <paramref name="isJson"/> says so.</summary>
    public static ILoggerFactory CreateLoggers(TextWriter output, Func<bool> isJson) =>
        new StandardErrorLoggers(LogLevel.Information, output) { IsJson = isJson };

    /// <summary>Starts a node on a free port of 127.0.0.1, without HTTP, unless the properties say otherwise.</summary>
    /// <param name="logDirectory">Where its data lies.</param>
    /// <param name="properties">Lines of <c>server.properties</c>, as <c>key=value</c>.</param>
    /// <param name="options">Its log, clock and disk.</param>
    /// <param name="cancellationToken">Gives up waiting for the controllers.</param>
    public static Task<NodeHost> StartAsync(
        string logDirectory,
        IEnumerable<string> properties,
        NodeHostOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        var all = ServerProperties.Empty.With(
            ["listeners=PLAINTEXT://127.0.0.1:0", "http.listeners=", $"log.dirs={logDirectory}", .. properties]);
        return StartAsync(BrokerConfig.Parse(all, "localhost").Config, options, cancellationToken);
    }

    /// <summary>Starts a node; when this returns it serves clients. For port 0 the system chooses a free one.</summary>
    /// <param name="config">Its configuration.</param>
    /// <param name="options">Its log, clock and disk.</param>
    /// <param name="cancellationToken">Gives up waiting for the controllers.</param>
    /// <exception cref="ConfigException">The configuration cannot be used.</exception>
    /// <exception cref="IOException">A log directory or an address cannot be taken.</exception>
    public static async Task<NodeHost> StartAsync(
        BrokerConfig config, NodeHostOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new NodeHostOptions();
        var log = options.Loggers.CreateLogger(LoggerName);
        await new ListenerHosts(log, options.Time).WaitAsync(config, cancellationToken).ConfigureAwait(false);
        var console = BackgroundConsole.Bind(config, log);
        var registry = new BackgroundRegistry(config, options);
        var proxy = new BackgroundProxy(config, options);
        BrokerServer? server = null;
        try
        {
            registry.Bind();
            proxy.Bind();
            var heapBytes = options.HeapBytes ?? GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
            server = await BrokerServer
                .StartAsync(config, options.Files, options.Loggers, options.Time, heapBytes, cancellationToken)
                .ConfigureAwait(false);
            server.Capacity?.ReadHost = new LinuxHost(KernelFiles.Real).Knowing(NodeSample.PathsOf(server.Node)).Read;
            registry.Start(server, log);
            await proxy.StartAsync(server, registry, log).ConfigureAwait(false);
            var tables = new BackgroundTables(server, registry, options);
            console.Start(server, registry, tables, options);
            return new NodeHost(config, server, console, registry, proxy, tables, options);
        }
        catch
        {
            await proxy.DisposeAsync().ConfigureAwait(false);
            await console.DisposeAsync().ConfigureAwait(false);
            await registry.DisposeAsync().ConfigureAwait(false);
            if (server is not null)
            {
                await server.DisposeAsync().ConfigureAwait(false);
            }

            throw;
        }
    }

    /// <inheritdoc cref="BrokerServer.ReloadAsync"/>
    public Task<IReadOnlyList<ConfigChange>> ReloadAsync(BrokerConfig given) => Server.ReloadAsync(given);

    /// <summary>Closes the HTTP endpoint, then stops the node cleanly. A second call waits for the first.</summary>
    public ValueTask DisposeAsync() => new(_stopped ??= StopAsync());

    private async Task StopAsync()
    {
        await using (Server.ConfigureAwait(false))
        {
            await _proxy.DisposeAsync().ConfigureAwait(false);
            await _tables.DisposeAsync().ConfigureAwait(false);
            await _mirrors.DisposeAsync().ConfigureAwait(false);
            await _balancing.DisposeAsync().ConfigureAwait(false);
            await _console.DisposeAsync().ConfigureAwait(false);
            await _registry.DisposeAsync().ConfigureAwait(false);
        }
    }
}
