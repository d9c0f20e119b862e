using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using FastLog.Broker;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Embedded;

/// <summary>One node of an <see cref="EmbeddedBroker"/>. It keeps its address and its data while it is down.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose wait handle is not used holds nothing.")]
public sealed class EmbeddedNode
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly BrokerConfig _config;
    private readonly ReservedPorts _ports;
    private readonly IFileSystem _files;
    private readonly ILoggerFactory _loggers;
    private readonly CancellationToken _ended;
    private readonly Func<BrokerServer, ILoggerFactory, Task<IAsyncDisposable>>? _startRegistryAsync;
    private volatile BrokerServer? _server;
    private IAsyncDisposable? _registry;

    internal EmbeddedNode(
        BrokerConfig config,
        ReservedPorts ports,
        IFileSystem files,
        EmbeddedBrokerOptions options,
        CancellationToken ended)
    {
        _config = config;
        _ports = ports;
        _files = files;
        _loggers = options.Loggers;
        _startRegistryAsync = options.StartRegistryAsync;
        _ended = ended;
    }

    /// <summary>Its <c>node.id</c>, from 1 on.</summary>
    public int Id => _config.NodeId;

    /// <summary>Where clients connect to it, as <c>127.0.0.1:port</c>.</summary>
    public string Address => $"127.0.0.1:{_ports[0]}";

    /// <summary>Whether it has started, and was not stopped or killed since.</summary>
    public bool IsRunning => _server is not null;

    /// <summary>The metadata as it knows them; null while it is down.</summary>
    internal MetadataImage? Image => _server?.Image;

    /// <summary>Starts it unless it runs; when this returns it serves clients. That takes a majority of the nodes: if
    /// too many are down, start them at the same time.</summary>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="IOException">Its port is in use, or no majority was found in a minute.</exception>
    /// <exception cref="ObjectDisposedException">The broker is disposed.</exception>
    public Task StartAsync(CancellationToken cancellationToken = default) => InTurnAsync(
        async () =>
        {
            ObjectDisposedException.ThrowIf(_ended.IsCancellationRequested, typeof(EmbeddedBroker));
            using var giveUp = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _ended);
            _server ??= await BrokerServer
                .StartAsync(_config, _files, _loggers, TimeProvider.System, heapBytes: null, giveUp.Token)
                .ConfigureAwait(false);
            _server.Node.MirrorRefusal =
                "An embedded broker can only be the source of a mirror, not its destination. "
                + "Run 'fastlog server' for the destination.";
            if (_startRegistryAsync is not null)
            {
                _registry ??= await _startRegistryAsync(_server, _loggers).ConfigureAwait(false);
            }
        },
        cancellationToken);

    /// <summary>Stops it as SIGTERM would: it hands its partitions over, and answers the requests that it has taken.
    /// </summary>
    public Task StopAsync() => EndAsync(server => server.DisposeAsync().AsTask());

    /// <summary>Ends it as SIGKILL would: its connections close without an answer, the others must find out by
    /// themselves, and its next start is one after a crash.</summary>
    public Task KillAsync() => EndAsync(async server =>
    {
        await server.AbortAsync().ConfigureAwait(false);
        _files.DeleteFile(Path.Combine(_config.LogDirs[0], LogDirectory.CleanShutdownFileName));
    });

    /// <inheritdoc/>
    public override string ToString() => $"node {Id} on {Address}";

    private Task EndAsync(Func<BrokerServer, Task> endAsync) => InTurnAsync(
        async () =>
        {
            if (Interlocked.Exchange(ref _registry, null) is { } registry)
            {
                await registry.DisposeAsync().ConfigureAwait(false);
            }

            if (Interlocked.Exchange(ref _server, null) is { } server)
            {
                await endAsync(server).ConfigureAwait(false);
            }
        },
        CancellationToken.None);

    private async Task InTurnAsync(Func<Task> changeAsync, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            // A node's threads and loops must inherit neither a test framework's scheduler nor a language's numbers.
            CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
            await Task.Run(changeAsync, CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            if (!_ended.IsCancellationRequested)
            {
                _ports.Renew();
            }

            _turn.Release();
        }
    }
}
