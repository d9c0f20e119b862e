using System.Net;
using FastLog.Hosting;
using FastLog.Storage;

namespace FastLog.Broker.Tests.Harness;

/// <summary>A whole broker in this process, on a port of the system's choice and an empty directory.</summary>
internal sealed class TestBroker : IAsyncDisposable
{
    private readonly ScratchDirectory _scratch;
    private readonly NodeHostOptions _options;
    private NodeHost _host;

    private TestBroker(NodeHost host, ScratchDirectory scratch, NodeHostOptions options)
    {
        _host = host;
        _scratch = scratch;
        _options = options;
    }

    public BrokerServer Server => _host.Server;

    public IPEndPoint EndPoint => Server.EndPoints[0].EndPoint;

    /// <summary>The data directory; log.dirs of a test may lie below it.</summary>
    public string DirectoryPath => _scratch.Path;

    public static Task<TestBroker> StartAsync(params string[] overrides) =>
        StartAsync(new PosixFileSystem(), _ => overrides);

    /// <summary>Starts a broker on any disk, with properties that may name its directory.</summary>
    public static async Task<TestBroker> StartAsync(
        IFileSystem files,
        Func<string, string[]> overrides,
        TimeProvider? time = null,
        long? heapBytes = null,
        RecordingLogger? log = null)
    {
        var options = new NodeHostOptions { Files = files, Time = time ?? TimeProvider.System, HeapBytes = heapBytes };
        options = log is null ? options : options with { Loggers = log };
        var scratch = new ScratchDirectory(isInMemory: true);
        var host = await NodeHost.StartAsync(
            scratch.Path, [ScratchDirectory.SmallJournal, .. overrides(scratch.Path)], options);
        return new TestBroker(host, scratch, options);
    }

    /// <summary>A client of this broker.</summary>
    public TestClient Connect() => new(EndPoint);

    /// <summary>Stops the broker cleanly and starts another one on the same directory.</summary>
    public async Task RestartAsync(params string[] overrides)
    {
        await _host.DisposeAsync();
        _host = await NodeHost.StartAsync(_scratch.Path, [ScratchDirectory.SmallJournal, .. overrides], _options);
    }

    public async ValueTask DisposeAsync()
    {
        await _host.DisposeAsync();
        _scratch.Dispose();
    }
}
