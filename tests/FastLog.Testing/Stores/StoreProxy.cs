using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace FastLog.Testing.Stores;

/// <summary>Stands in front of an S3 server on loopback and lets requests fail. A connection carries one.</summary>
public sealed class StoreProxy : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly int _serverPort;
    private readonly Task _accepting;

    public StoreProxy(int serverPort)
    {
        _serverPort = serverPort;
        _listener.Start();
        Port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        _accepting = Task.Run(AcceptAsync);
    }

    public int Port { get; }

    /// <summary>Decides by a request's first line, such as <c>PUT /bucket/name?query HTTP/1.1</c>.</summary>
    public Func<string, StoreFault> Fault { get; set; } = _ => StoreFault.None;

    /// <summary>How long each request is held back.</summary>
    public TimeSpan Delay { get; set; }

    /// <summary>The first lines of all requests so far.</summary>
    public ConcurrentQueue<string> Requests { get; } = [];

    /// <summary>Throttles every second request with the same method and path, starting with the first.</summary>
    public void ThrottleEverySecond()
    {
        ConcurrentDictionary<string, int> counts = [];
        Fault = line => counts.AddOrUpdate(line.Split('?')[0], 1, (_, count) => count + 1) % 2 == 1
            ? StoreFault.SlowDown
            : StoreFault.None;
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting;
        _listener.Dispose();
    }

    private static async Task<List<string>> ReadHeadAsync(Stream stream, CancellationToken cancellation)
    {
        var (head, one) = ("", new byte[1]);
        while (!head.EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            await stream.ReadExactlyAsync(one, cancellation);
            head += (char)one[0];
        }

        return [.. head.Split("\r\n", StringSplitOptions.RemoveEmptyEntries)];
    }

    private static bool Is(string line, string header) =>
        line.StartsWith(header + ':', StringComparison.OrdinalIgnoreCase);

    private static byte[] Message(IEnumerable<string> head, string body = "") =>
        Encoding.UTF8.GetBytes($"{string.Join("\r\n", head)}\r\nConnection: close\r\n\r\n{body}");

    private async Task AcceptAsync()
    {
        List<Task> serving = [];
        try
        {
            while (true)
            {
                serving.Add(ServeAsync(await _listener.AcceptSocketAsync(_stopping.Token)));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(serving);
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        using (socket)
        {
            try
            {
                await ServeAsync(new NetworkStream(socket), _stopping.Token);
            }
            catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
            {
                // One side has gone, and the other sees its connection close.
            }
        }
    }

    private async Task ServeAsync(NetworkStream client, CancellationToken cancellation)
    {
        var head = await ReadHeadAsync(client, cancellation);
        var fault = Fault(head[0]);
        Requests.Enqueue(head[0]);
        await Task.Delay(Delay, cancellation);
        if (fault == StoreFault.Hang)
        {
            while (Fault(head[0]) == StoreFault.Hang)
            {
                await Task.Delay(20, cancellation);
            }
        }
        else if (fault is StoreFault.Answer(var status, var body) answer)
        {
            await client.WriteAsync(
                Message([$"HTTP/1.1 {status} Fault", $"Content-Length: {body.Length}", .. answer.Headers], body),
                cancellation);

            // Closing with bytes unread would reset the connection, and the answer could be lost.
            await client.CopyToAsync(Stream.Null, cancellation);
        }
        else
        {
            head.RemoveAll(line => fault == StoreFault.IgnoreRange && Is(line, "Range"));
            await ForwardAsync(client, head, fault == StoreFault.CutBody, cancellation);
        }
    }

    private async Task ForwardAsync(NetworkStream client, List<string> head, bool cuts, CancellationToken cancellation)
    {
        using var connection = new TcpClient();
        await connection.ConnectAsync(IPAddress.Loopback, _serverPort, cancellation);
        var server = connection.GetStream();
        await server.WriteAsync(Message(head), cancellation);
        var answering = cuts ? CutAsync() : server.CopyToAsync(client, cancellation);
        var sending = client.CopyToAsync(server, cancellation);
        await await Task.WhenAny(sending, answering);

        // Closing during a read would reset the connection too.
        client.Socket.Shutdown(SocketShutdown.Send);
        await sending;

        async Task CutAsync()
        {
            var answer = new MemoryStream();
            await server.CopyToAsync(answer, cancellation);
            var bytes = answer.ToArray();
            var bodyStart = bytes.AsSpan().IndexOf("\r\n\r\n"u8) + 4;
            await client.WriteAsync(bytes.AsMemory(0, (bodyStart + bytes.Length) / 2), cancellation);
        }
    }
}
