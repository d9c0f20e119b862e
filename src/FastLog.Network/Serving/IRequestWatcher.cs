using System.Buffers;

namespace FastLog.Network;

/// <summary>Hears how long the requests of a listener took, and of the clients that never got as far as a request.
/// It is called on the threads that serve sockets, and must not block.</summary>
public interface IRequestWatcher
{
    /// <summary>A request is over: its answer was sent, or its client has left. Called for every request.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="response">Valid only until the call returns.</param>
    void OnFinished(Connection connection, PendingResponse response);

    /// <summary>The connection is closed because a request is larger than the listener takes.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="head">What has arrived of the request, without its size field.</param>
    /// <param name="reason">The sizes and the limit, in words.</param>
    void OnTooLarge(Connection connection, in ReadOnlySequence<byte> head, string reason);

    /// <summary>The connection is closed because its TLS handshake has failed.</summary>
    void OnHandshakeFailed(Connection connection);
}
