using System.Net;
using FastLog.Configs;
using FastLog.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Broker.Tests.Harness;

/// <summary>A whole broker in this process, on a port of the system's choice and an empty directory.</summary>
internal sealed class TestBroker : IAsyncDisposable
{
    private readonly ScratchDirectory _scratch;
    private readonly IFileSystem _files;
    private readonly TimeProvider _time;

    private TestBroker(BrokerServer server, ScratchDirectory scratch, IFileSystem files, TimeProvider time)
    {
        _files = files;
        _time = time;
        Server = server;
        _scratch = scratch;
    }

    public BrokerServer Server { get; private set; }

    public IPEndPoint EndPoint => Server.EndPoints[0].EndPoint;

    /// <summary>The data directory; log.dirs of a test may lie below it.</summary>
    public string DirectoryPath => _scratch.Path;

    public static Task<TestBroker> StartAsync(params string[] overrides) =>
        StartAsync(new PosixFileSystem(), _ => overrides);

    /// <summary>Starts a broker on any disk, with properties that may name its directory.</summary>
    public static async Task<TestBroker> StartAsync(
        IFileSystem files, Func<string, string[]> overrides, TimeProvider? time = null)
    {
        time ??= TimeProvider.System;
        var scratch = new ScratchDirectory(isInMemory: true);
        var server = await StartServerAsync(scratch.Path, files, time, overrides(scratch.Path));
        return new TestBroker(server, scratch, files, time);
    }

    /// <summary>A client of this broker.</summary>
    public TestClient Connect() => new(EndPoint);

    /// <summary>Stops the broker cleanly and starts another one on the same directory.</summary>
    public async Task RestartAsync(params string[] overrides)
    {
        await Server.DisposeAsync();
        Server = await StartServerAsync(_scratch.Path, _files, _time, overrides);
    }

    public async ValueTask DisposeAsync()
    {
        await Server.DisposeAsync();
        _scratch.Dispose();
    }

    private static async Task<BrokerServer> StartServerAsync(
        string directory, IFileSystem files, TimeProvider time, string[] overrides)
    {
        var properties = ServerProperties.Empty.With(
            ["listeners=PLAINTEXT://127.0.0.1:0", $"log.dirs={directory}", .. overrides]);
        var (config, _) = BrokerConfig.Parse(properties, "localhost");
        return await BrokerServer.StartAsync(config, files, NullLoggerFactory.Instance, time, CancellationToken.None);
    }
}
