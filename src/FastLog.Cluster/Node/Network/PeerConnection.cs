using System.Net.Sockets;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Raft;
using FastLog.Security.Connecting;

namespace FastLog.Cluster.Node.Network;

/// <summary>The one connection to another node for one use: opened when it is asked for, and anew when it was
/// lost.</summary>
internal sealed class PeerConnection(NodeAddress endPoint, NodeConnectionOptions options, BlockPool pool)
    : IAsyncDisposable
{
    // A host that lives refuses at once; one that does not must not hold up who asks others then.
    private static readonly TimeSpan RefusalTimeMax = TimeSpan.FromMilliseconds(100);

    private readonly SemaphoreSlim _opening = new(1, 1);
    private NodeConnection? _connection;
    private bool _isDisposed;

    /// <summary>Sends a request in the highest version that both sides speak, and reads the answer while its bytes are
    /// there.</summary>
    /// <exception cref="IOException">There is no connection, it ended first, or the other side does not know the API; a
    /// <see cref="PeerGoneException"/> when there was a connection and nobody listens there any more: told by the
    /// request that was cut off already.</exception>
    public async Task<TResult> AskAsync<TResponse, TResult>(
        ApiKey api,
        Func<short, IRequest<TResponse>> write,
        Func<TResponse, TResult> read,
        CancellationToken cancellation)
        where TResponse : class, IResponse, new()
    {
        NodeConnection? connection = null;
        try
        {
            connection = await OpenAsync(cancellation).ConfigureAwait(false);
            return await connection
                .RequestAsync(write(connection.VersionOf(api)), read, cancellation)
                .ConfigureAwait(false);
        }
        catch (RequestFailedException) when (connection is { IsOpen: false })
        {
            // Whether the peer has ended is asked now, not by the next request, which may come much later.
            await TryOpenAnewAsync(cancellation).ConfigureAwait(false);
            throw;
        }
        catch (ProtocolException exception)
        {
            throw new IOException($"{endPoint} sent an unreadable response: {exception.Message}", exception);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _opening.WaitAsync().ConfigureAwait(false);
        _isDisposed = true;
        if (_connection is { } connection)
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }

        _opening.Release();
    }

    private async Task TryOpenAnewAsync(CancellationToken cancellation)
    {
        using var late = new CancellationTokenSource(RefusalTimeMax, options.TimeProvider);
        using var briefly = CancellationTokenSource.CreateLinkedTokenSource(cancellation, late.Token);
        try
        {
            await OpenAsync(briefly.Token).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is RequestFailedException or OperationCanceledException)
        {
            // It is away, for a reason that says nothing of its process.
        }
    }

    private async ValueTask<NodeConnection> OpenAsync(CancellationToken cancellation)
    {
        if (Volatile.Read(ref _connection) is { IsOpen: true } open)
        {
            return open;
        }

        await _opening.WaitAsync(cancellation).ConfigureAwait(false);
        try
        {
            if (_isDisposed)
            {
                throw new IOException("this node is shutting down");
            }

            var before = _connection;
            if (before is { IsOpen: true })
            {
                return before;
            }

            var opened = await OpenAnewAsync(wasConnected: before is not null, cancellation).ConfigureAwait(false);
            Volatile.Write(ref _connection, opened);
            if (before is not null)
            {
                await before.DisposeAsync().ConfigureAwait(false);
            }

            return opened;
        }
        finally
        {
            _opening.Release();
        }
    }

    private async Task<NodeConnection> OpenAnewAsync(bool wasConnected, CancellationToken cancellation)
    {
        try
        {
            return await NodeConnection.OpenAsync(endPoint, options, pool, cancellation).ConfigureAwait(false);
        }
        catch (RequestFailedException exception) when (wasConnected && IsRefused(exception))
        {
            // That there was a connection shows that the address leads to the peer, and not to a host without it.
            throw new PeerGoneException($"{endPoint} has ended", exception);
        }
    }

    private static bool IsRefused(Exception? exception) =>
        exception is SocketException { SocketErrorCode: SocketError.ConnectionRefused }
        || (exception is not null && IsRefused(exception.InnerException));
}
