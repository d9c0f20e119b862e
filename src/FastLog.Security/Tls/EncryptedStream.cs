using System.Buffers;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using FastLog.Network.Transport;

namespace FastLog.Security.Tls;

/// <summary>
/// The encrypted bytes of a socket. TLS reads and writes records of 16 KiB; this stream moves many of them with one
/// system call. It holds a buffer only while there are bytes in it, so an idle connection has none.
/// </summary>
/// <remarks>The handshake is not buffered, and whoever waits for its bytes goes on in the thread pool: a signature
/// takes long, and on the thread that watches sockets all of them would wait for it.</remarks>
internal sealed class EncryptedStream : NetworkStream
{
    // The type of the first TLS record, whichever side sends it.
    private const byte HandshakeRecord = 22;

    private const int ReadAheadBytes = 128 * 1024;
    private const int RecordBytes = 16 * 1024;

    private static int _readAheadsCount;

    // The receiving task writes too, when the peer renegotiates.
    private readonly Lock _writing = new();
    private readonly SemaphoreSlim _sending = new(1);
    private readonly SocketCalls _calls;
    private ArraySegment<byte> _unsent;
    private ArraySegment<byte> _unread;
    private int _isReadAheadCounted;
    private bool _expectsMore;
    private bool _hasReceived;
    private volatile bool _isDisposed;

    public EncryptedStream(Socket socket, SocketCalls calls)
        : base(socket, ownsSocket: false) => (_calls, socket.Blocking) = (calls, false);

    /// <summary>Whether what it sent first begins no handshake.</summary>
    public bool IsPlaintext { get; private set; }

    /// <summary>Whether the handshake has ended well. From then on only a flush sends what is written.</summary>
    public bool IsEstablished { get; set; }

    /// <summary>About how much is written before the next flush, so that the buffer need not grow.</summary>
    public int ExpectedBytes { get; set; }

    /// <inheritdoc/>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        !IsEstablished ? ReadInPoolAsync(buffer, cancellationToken)
        : _unread.Count > 0 ? new(TakeUnread(buffer.Span))
        : ReadAheadAsync(buffer, cancellationToken);

    /// <inheritdoc/>
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (!IsEstablished)
        {
            return SendAllAsync(buffer, cancellationToken);
        }

        lock (_writing)
        {
            var (array, count) = (_unsent.Array, _unsent.Count + buffer.Length);
            if (array is null || array.Length < count)
            {
                array = ArrayPool<byte>.Shared.Rent(Math.Max(count, ExpectedBytes));
                _unsent.AsSpan().CopyTo(array);
                Return(_unsent);
            }

            buffer.Span.CopyTo(array.AsSpan(_unsent.Count));
            _unsent = new(array, 0, count);
        }

        return default;
    }

    /// <inheritdoc/>
    public override Task FlushAsync(CancellationToken cancellationToken) => SendWrittenAsync().AsTask();

    /// <summary>A flush that allocates nothing.</summary>
    public ValueTask SendWrittenAsync()
    {
        // Sends take their turns in the order in which they begin.
        lock (_writing)
        {
            var written = _unsent;
            _unsent = default;
            return written.Array is null ? default : SendAsync(written);
        }
    }

    /// <summary>The connection has closed, so what it has read ahead is the collector's.</summary>
    protected override void Dispose(bool disposing)
    {
        _isDisposed = true;
        EndReadAhead();
        base.Dispose(disposing);
    }

    private static IOException Broke(SocketException cause) => new("the connection broke", cause);

    private static void Return(ArraySegment<byte> bytes)
    {
        if (bytes.Array is { } array)
        {
            ArrayPool<byte>.Shared.Return(array);
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask SendAsync(ArraySegment<byte> bytes)
    {
        await SendAllAsync(bytes, default).ConfigureAwait(false);
        Return(bytes);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask SendAllAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        await _sending.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            while (!bytes.IsEmpty)
            {
                bytes = bytes[await _calls.SendAsync(bytes, cancellationToken).ConfigureAwait(false)..];
            }
        }
        catch (SocketException e)
        {
            throw Broke(e);
        }
        finally
        {
            _sending.Release();
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> ReadAheadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        try
        {
            while (!_expectsMore || !TryReceive())
            {
                // A read of nothing waits for bytes without a buffer.
                _ = await _calls.ReceiveAsync(Memory<byte>.Empty, cancellationToken).ConfigureAwait(false);
                _expectsMore = true;
            }
        }
        catch (SocketException e)
        {
            throw Broke(e);
        }

        return TakeUnread(buffer.Span);
    }

    /// <summary>False if neither bytes nor the end of the stream have arrived.</summary>
    private bool TryReceive()
    {
        var readsAhead = Volatile.Read(ref _readAheadsCount) < TlsReadAhead.BytesMax / ReadAheadBytes;
        var array = ArrayPool<byte>.Shared.Rent(readsAhead ? ReadAheadBytes : RecordBytes);
        var received = _calls.Receive(array, out var error);
        _expectsMore = received == array.Length;
        if (error == SocketError.Success)
        {
            _unread = new(array, 0, received);
            if (readsAhead)
            {
                BeginReadAhead();
            }

            return true;
        }

        Return(array);
        return error == SocketError.WouldBlock ? false : throw new SocketException((int)error);
    }

    private int TakeUnread(Span<byte> buffer)
    {
        var count = Math.Min(buffer.Length, _unread.Count);
        _unread.AsSpan(0, count).CopyTo(buffer);
        _unread = _unread[count..];
        if (_unread.Count == 0)
        {
            Return(_unread);
            _unread = default;
            EndReadAhead();
        }

        return count;
    }

    private void BeginReadAhead()
    {
        Interlocked.Increment(ref _readAheadsCount);
        Interlocked.Exchange(ref _isReadAheadCounted, 1);

        // Another thread may have disposed the stream meanwhile.
        if (_isDisposed)
        {
            EndReadAhead();
        }
    }

    private void EndReadAhead()
    {
        if (Interlocked.Exchange(ref _isReadAheadCounted, 0) == 1)
        {
            Interlocked.Decrement(ref _readAheadsCount);
        }
    }

    private async ValueTask<int> ReadInPoolAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        int read;
        try
        {
            read = await _calls.ReceiveAsync(buffer, cancellationToken).ConfigureAwait(false);
        }
        catch (SocketException e)
        {
            throw Broke(e);
        }

        if (read > 0 && !_hasReceived)
        {
            _hasReceived = true;
            IsPlaintext = buffer.Span[0] != HandshakeRecord;
        }

        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        return read;
    }
}
