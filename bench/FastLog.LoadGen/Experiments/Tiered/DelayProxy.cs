using System.Net;
using System.Net.Sockets;

namespace FastLog.LoadGen.Experiments.Tiered;

/// <summary>Makes a server on loopback seem far away, and counts the HTTP requests to it.</summary>
internal sealed class DelayProxy : IDisposable
{
    private const int BufferBytes = 512 * 1024;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private long _requestsCount;

    public DelayProxy(int serverPort)
    {
        _listener.Start();
        _ = AcceptAsync(serverPort);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>How long each request is held back.</summary>
    public int DelayMs { get; set; }

    /// <summary>False for a protocol with several requests under way: all bytes to the server are delayed.</summary>
    public bool IsHttp { get; init; } = true;

    public long RequestsCount => Interlocked.Read(ref _requestsCount);

    public void Dispose() => _listener.Dispose();

    // A client sends its next request only when it has the answer, so a request begins where a read does.
    private static bool BeginsRequest(ReadOnlySpan<byte> bytes) => bytes.StartsWith("GET /"u8)
        || bytes.StartsWith("PUT /"u8) || bytes.StartsWith("POST /"u8) || bytes.StartsWith("DELETE /"u8);

    private async Task AcceptAsync(int serverPort)
    {
        while (true)
        {
            _ = ServeAsync(await _listener.AcceptTcpClientAsync(), serverPort);
        }
    }

    private async Task ServeAsync(TcpClient client, int serverPort)
    {
        using (client)
        {
            client.NoDelay = true;
            using var server = new TcpClient { NoDelay = true };
            await server.ConnectAsync(IPAddress.Loopback, serverPort);
            await Task.WhenAny(
                ForwardAsync(client.GetStream(), server.GetStream()),
                server.GetStream().CopyToAsync(client.GetStream(), BufferBytes));
        }
    }

    private async Task ForwardAsync(NetworkStream client, NetworkStream server)
    {
        var buffer = new byte[BufferBytes];
        var sent = Task.CompletedTask;
        while (await client.ReadAsync(buffer) is > 0 and var count)
        {
            if (!IsHttp)
            {
                sent = SendAfterAsync(Task.WhenAll(sent, Task.Delay(DelayMs)), buffer[..count]);
                continue;
            }

            if (BeginsRequest(buffer.AsSpan(0, count)))
            {
                Interlocked.Increment(ref _requestsCount);
                await Task.Delay(DelayMs);
            }

            await server.WriteAsync(buffer.AsMemory(0, count));
        }

        async Task SendAfterAsync(Task due, byte[] bytes)
        {
            await due;
            await server.WriteAsync(bytes);
        }
    }
}
