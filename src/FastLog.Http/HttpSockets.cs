using System.Net;
using System.Net.Sockets;
using FastLog.Configs;
using FastLog.Network;

namespace FastLog.Http;

/// <summary>
/// The listening sockets of an HTTP endpoint. Bound before anything else of a server starts, so that an address in use
/// is known at once; who connects before the endpoint serves waits in the backlog.
/// </summary>
/// <param name="listening">Sockets that listen already, each on its own address; they are this object's now.</param>
public sealed class HttpSockets(IEnumerable<Socket> listening) : IDisposable
{
    private const int Backlog = 512;

    private readonly Dictionary<IPEndPoint, Socket> _sockets =
        listening.ToDictionary(socket => (IPEndPoint)socket.LocalEndPoint!);

    private readonly HashSet<EndPoint> _encrypted = [];

    /// <summary>The addresses that are listened on.</summary>
    public IReadOnlyCollection<IPEndPoint> EndPoints => _sockets.Keys;

    /// <summary>Takes all addresses or none.</summary>
    /// <exception cref="IOException">One cannot be bound.</exception>
    public static HttpSockets Listen(IEnumerable<HttpEndPoint> endPoints)
    {
        var bound = new HttpSockets([]);
        foreach (var endPoint in endPoints)
        {
            try
            {
                foreach (var socket in BoundSockets.Listen(endPoint.Host, endPoint.Port, Backlog))
                {
                    bound._sockets.Add((IPEndPoint)socket.LocalEndPoint!, socket);
                    if (endPoint.UsesTls)
                    {
                        bound._encrypted.Add(socket.LocalEndPoint!);
                    }
                }
            }
            catch (SocketException failure)
            {
                bound.Dispose();
                throw new IOException($"cannot listen on {endPoint}: {failure.Message}", failure);
            }
        }

        return bound;
    }

    /// <summary>The same for the addresses of a key, which the message names; null if there are none.</summary>
    /// <exception cref="IOException">One cannot be bound.</exception>
    public static HttpSockets? ListenIfAny(string key, IReadOnlyList<HttpEndPoint> endPoints)
    {
        try
        {
            return endPoints.Count > 0 ? Listen(endPoints) : null;
        }
        catch (IOException failure)
        {
            throw new IOException($"{key}: {failure.Message}", failure);
        }
    }

    /// <summary>How the URL of one of the addresses begins: http or https.</summary>
    public string SchemeOf(IPEndPoint endPoint) => UsesTls(endPoint) ? "https" : "http";

    /// <summary>Whether one of the addresses speaks TLS.</summary>
    public bool UsesTls(IPEndPoint endPoint) => _encrypted.Contains(endPoint);

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var socket in _sockets.Values)
        {
            socket.Dispose();
        }
    }

    /// <summary>The socket that is bound to the address.</summary>
    internal Socket Find(EndPoint endPoint) => _sockets[(IPEndPoint)endPoint];
}
