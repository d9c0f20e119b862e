using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Threading.Tasks.Sources;
using FastLog.Platform;

namespace FastLog.Network.Transport;

/// <summary>
/// A socket that a <see cref="SocketWatcher"/> waits for. It remembers that a short receive has emptied it, so the
/// next receive waits without a system call. Its <see cref="Socket.Blocking"/> must be off.
/// </summary>
internal sealed class WatchedSocket : SocketCalls
{
    private readonly Lock _lock = new();
    private readonly SocketWatcher _watcher;
    private readonly Direction _receiving;
    private readonly Direction _sending;
    private long _number;
    private volatile bool _isEnded;

    // The end of the stream may lie behind the bytes of a short receive, and no further change tells of it.
    private volatile bool _hasPeerEnded;

    public WatchedSocket(Socket socket, SocketWatcher watcher)
        : base(socket) =>
        (_watcher, _receiving, _sending) = (watcher, new(this, isReceiving: true), new(this, isReceiving: false));

    private enum State
    {
        /// <summary>The next call may find something.</summary>
        Ready,

        /// <summary>No change has come since the last call began.</summary>
        Drained,

        /// <summary>The same, and a call waits for one.</summary>
        Waiting,
    }

    public override ValueTask<int> ReceiveAsync(Memory<byte> block, CancellationToken cancellationToken) =>
        _receiving.CallAsync(block, cancellationToken);

    public override int Receive(Span<byte> block, out SocketError error) => _receiving.Call(block, out error);

    public override ValueTask<int> SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
        _sending.CallAsync(MemoryMarshal.AsMemory(bytes), cancellationToken);

    /// <summary>For the watcher's thread, which goes on with whoever has waited.</summary>
    public void OnChange(bool isReadable, bool isWritable, bool hasEnded)
    {
        _hasPeerEnded |= hasEnded;
        if ((isReadable || hasEnded) && _receiving.TakeWaiter())
        {
            _receiving.Execute();
        }

        if ((isWritable || hasEnded) && _sending.TakeWaiter())
        {
            _sending.Execute();
        }
    }

    // If the runtime waited for this, it would watch the socket for good, and wake a second thread for each message.
    internal override async ValueTask ConnectAsync(IPEndPoint peer, CancellationToken cancellationToken)
    {
        Socket.Blocking = false;
        try
        {
            Socket.Connect(peer);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            _sending.NoteDrained();
            await _sending.CallAsync(Memory<byte>.Empty, cancellationToken).ConfigureAwait(false);
            if (Socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error) is int error and not 0)
            {
                throw new SocketException(error);
            }

            // The runtime learns of the connection only now, and of a reset that has come since.
            if (!Socket.Connected)
            {
                throw new SocketException((int)SocketError.ConnectionReset);
            }
        }

        Socket.Blocking = true;
    }

    internal override void End()
    {
        lock (_lock)
        {
            if (!_isEnded && _number != 0)
            {
                _watcher.Forget(Socket.SafeHandle, _number);
            }

            _isEnded = true;
        }

        _receiving.Interrupt();
        _sending.Interrupt();
    }

    // Only at the first wait, so a socket that is dropped before that leaves nothing behind.
    private void EnsureWatched()
    {
        if (Volatile.Read(ref _number) != 0)
        {
            return;
        }

        lock (_lock)
        {
            if (_number == 0 && !_isEnded)
            {
                _number = _watcher.Watch(Socket.SafeHandle, this);
            }
        }
    }

    /// <summary>The receives or the sends, and the one among them that waits.</summary>
    private sealed class Direction(WatchedSocket owner, bool isReceiving) : IValueTaskSource<int>, IThreadPoolWorkItem
    {
        private ManualResetValueTaskSourceCore<int> _result;
        private CancellationTokenRegistration _cancelling;
        private CancellationToken _cancellation;
        private Memory<byte> _bytes;
        // Watching reports what is there already, so a silent client is never asked, and gets no buffer.
        private volatile State _state = isReceiving ? State.Drained : State.Ready;

        /// <summary>Calls the socket as soon as it is ready. With no bytes it only waits for that.</summary>
        public ValueTask<int> CallAsync(Memory<byte> bytes, CancellationToken cancellation)
        {
            // Callers expect a cancellation where they await, as the runtime's sockets give it.
            if (cancellation.IsCancellationRequested)
            {
                return ValueTask.FromCanceled<int>(cancellation);
            }

            if (TryCall(bytes.Span, out var count))
            {
                return new(count);
            }

            owner.EnsureWatched();
            _result.Reset();
            (_bytes, _cancellation) = (bytes, cancellation);
            _cancelling = cancellation.UnsafeRegister(static waiting => ((Direction)waiting!).Interrupt(), this);
            var result = new ValueTask<int>(this, _result.Version);
            if (!TryWait())
            {
                Execute();
            }

            return result;
        }

        public int Call(Span<byte> bytes, out SocketError error)
        {
            // Before the call, so that a change during the call is not lost.
            NoteDrained();
            var count = isReceiving
                ? owner.Socket.Receive(bytes, SocketFlags.None, out error)
                : owner.Socket.Send(bytes, SocketFlags.None, out error);
            var isShortReceive = isReceiving && count > 0 && count < bytes.Length && !owner._hasPeerEnded;
            if (error != SocketError.WouldBlock && !isShortReceive)
            {
                Interlocked.Exchange(ref _state, State.Ready);
            }

            return count;
        }

        public void NoteDrained() => Interlocked.Exchange(ref _state, State.Drained);

        /// <summary>Something has changed. True if a call has waited, with which the caller must go on.</summary>
        public bool TakeWaiter() => Interlocked.Exchange(ref _state, State.Ready) == State.Waiting;

        /// <summary>Has a waiting call look at its cancellation and its socket's end. The caller may hold locks.
        /// </summary>
        public void Interrupt()
        {
            if (TakeWaiter())
            {
                NodeEnvironment.Current.Queue(this);
            }
        }

        /// <summary>Goes on with the call that has waited.</summary>
        [SuppressMessage("Design", "CA1031", Justification = "Whatever it is belongs to whoever awaits the call.")]
        public void Execute()
        {
            int count;
            try
            {
                while (true)
                {
                    _cancellation.ThrowIfCancellationRequested();
                    if (TryCall(_bytes.Span, out count))
                    {
                        break;
                    }

                    if (TryWait())
                    {
                        return;
                    }
                }
            }
            catch (Exception failure)
            {
                EndWait();
                _result.SetException(failure);
                return;
            }

            EndWait();
            _result.SetResult(count);
        }

        public int GetResult(short token) => _result.GetResult(token);

        public ValueTaskSourceStatus GetStatus(short token) => _result.GetStatus(token);

        public void OnCompleted(
            Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
            _result.OnCompleted(continuation, state, token, flags);

        // An interruption sets its reason and then the state. A call may have overwritten that state, so the reasons
        // are looked at once more before the wait.
        private bool TryWait() =>
            !_cancellation.IsCancellationRequested && !owner._isEnded
            && Interlocked.CompareExchange(ref _state, State.Waiting, State.Drained) == State.Drained;

        private bool TryCall(Span<byte> bytes, out int count)
        {
            var error = owner._isEnded ? SocketError.OperationAborted
                : _state == State.Drained ? SocketError.WouldBlock
                : SocketError.Success;
            count = error == SocketError.Success && !bytes.IsEmpty ? Call(bytes, out error) : 0;
            return error is SocketError.Success or SocketError.WouldBlock
                ? error == SocketError.Success
                : throw new SocketException((int)error);
        }

        private void EndWait()
        {
            // It waits for an interruption that is under way, which must not reach the next call.
            _cancelling.Dispose();
            (_bytes, _cancellation, _cancelling) = (default, default, default);
        }
    }
}
