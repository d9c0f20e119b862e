using FastLog.Broker.Requests;
using FastLog.Network;

namespace FastLog.Broker.Tests.Harness;

/// <summary>A listener with some handlers and no node behind it.</summary>
internal sealed class HandlerHost : IAsyncDisposable
{
    private readonly BlockPool _blocks = new();
    private readonly SocketListener _listener;

    public HandlerHost(params RequestHandler[] handlers)
    {
        _listener = new SocketListener(new NetworkOptions(), new RequestDispatcher(handlers), _blocks);
        _listener.Start("PLAINTEXT", "127.0.0.1", 0);
    }

    public TestClient Connect() => new(_listener.LocalEndPoint);

    public async ValueTask DisposeAsync()
    {
        await _listener.DisposeAsync();
        _blocks.Dispose();
    }
}
