using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using FastLog.Protocol;

namespace FastLog.Server.Tests.Advice;

/// <summary>Stands before a listener on the loopback address, and holds chosen requests back.</summary>
internal sealed class Relay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly int _targetPort;
    private volatile Func<ApiKey, string, bool>? _isHeld;

    public Relay(int targetPort)
    {
        _targetPort = targetPort;
        _listener.Start();
        _ = Task.Run(AcceptAsync);
    }

    public string Address => $"{_listener.LocalEndpoint}";

    /// <summary>The requests that it has passed on.</summary>
    public ConcurrentQueue<(ApiKey Api, string ClientId)> Passed { get; } = [];

    /// <summary>The size of those requests, by client id.</summary>
    public ConcurrentDictionary<string, long> PassedBytes { get; } = [];

    /// <summary>To pass for an old broker: its APIs with their highest versions. Other requests end a connection.
    /// </summary>
    public IReadOnlyDictionary<ApiKey, short>? Versions { get; set; }

    /// <summary>Chooses requests by their API and client id.</summary>
    public void Hold(Func<ApiKey, string, bool> isHeld) => _isHeld = isHeld;

    /// <summary>Passes on all requests from now on.</summary>
    public void Release() => _released.TrySetResult();

    public void Dispose()
    {
        Release();
        _listener.Dispose();
    }

    // This loop and those of the connections end with the exception of a closed socket.
    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ServeAsync(await _listener.AcceptTcpClientAsync());
        }
    }

    private async Task ServeAsync(TcpClient accepted)
    {
        using var client = accepted;
        using var server = new TcpClient { NoDelay = true };
        client.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, _targetPort);
        var (front, back) = (client.GetStream(), server.GetStream());
        await Task.WhenAny(PassRequestsAsync(front, back), back.CopyToAsync(front));
    }

    // In version 0: the error, a count of 32 bits, and for each API its key and its range.
    private byte[] VersionsAnswer(byte[] correlationId, bool isRefused)
    {
        int[] words = isRefused
            ? [(int)ErrorCode.UnsupportedVersion, 0, 0]
            : [0, 0, Versions!.Count, .. Versions.SelectMany(api => new[] { (int)api.Key, 0, api.Value })];
        return [0, 0, .. Bytes(4 + (2 * words.Length)), .. correlationId, .. words.SelectMany(Bytes)];

        static byte[] Bytes(int word) => [(byte)(word >> 8), (byte)word];
    }

    private async Task PassRequestsAsync(Stream from, Stream to)
    {
        var size = new byte[sizeof(int)];
        while (true)
        {
            await from.ReadExactlyAsync(size);
            var request = new byte[BinaryPrimitives.ReadInt32BigEndian(size)];
            await from.ReadExactlyAsync(request);
            var api = (ApiKey)BinaryPrimitives.ReadInt16BigEndian(request);
            var idLength = Math.Max(0, (int)BinaryPrimitives.ReadInt16BigEndian(request.AsSpan(8)));
            var clientId = Encoding.UTF8.GetString(request, 10, idLength);
            if (_isHeld?.Invoke(api, clientId) == true)
            {
                await _released.Task;
            }

            var version = BinaryPrimitives.ReadInt16BigEndian(request.AsSpan(2));
            if (Versions is not null && api == ApiKey.ApiVersions)
            {
                await from.WriteAsync(VersionsAnswer(request[4..8], isRefused: version > 0));
                continue;
            }

            Assert.False(version > Versions?[api]);
            PassedBytes.AddOrUpdate(clientId, request.Length, (_, sum) => sum + request.Length);
            await to.WriteAsync((byte[])[.. size, .. request]);
            Passed.Enqueue((api, clientId));
        }
    }
}
