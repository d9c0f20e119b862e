using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Threading.Tasks.Sources;
using FastLog.Network.Transport;
using FastLog.Records;

namespace FastLog.Network;

/// <summary>
/// A <see cref="PipeReader"/> that lets a transport receive straight into pooled blocks.
/// </summary>
/// <remarks>
/// <para>There is no second task and no hop between threads: the reading task itself waits for the transport.</para>
/// <para>Memory follows what arrived, never what a size field says. Between frames a connection holds a block of the
/// size of its last receive, a small one for a peer with small requests; a receive that filled its block asks for a
/// larger one, up to a medium one. Inside a frame the next block is as large as the rest of the frame, but no larger
/// than what is buffered already (or a medium block, whichever is more).</para>
/// <para>Chosen over the runtime's StreamPipeReader with blocks of 64 KiB from the same pool: receiving alone, CPU
/// seconds per GB over loopback in the same hour on two busy cores (two runs each): frames of 170 bytes 0.70-0.87
/// against 0.80-0.87, of 16 KB 0.30-0.40 against 0.44-0.45, of 1 MiB 0.26-0.34 against 0.60-0.68, where the latter
/// also wants one block for a whole frame before its bytes are there.</para>
/// <para>Used by one reading task; only <see cref="CancelPendingRead"/> may be called from elsewhere.</para>
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "A PipeReader ends with Complete, which disposes the source.")]
internal sealed partial class TransportPipeReader : PipeReader
{
    private readonly TransportLayer _transport;
    private readonly BlockPool _pool;
    private readonly SegmentStore _segments = new();
    private readonly Lock _cancelGate = new();
    private readonly Action _onReceived;
    private CancellationTokenSource _cancel = new();
    private ManualResetValueTaskSourceCore<ReadResult> _pending;
    private ConfiguredValueTaskAwaitable<int>.ConfiguredValueTaskAwaiter _receive;
    private int _minimumSize;
    private int _spaceBytes;
    private bool _wasCanceled;
    private BlockSegment? _first;
    private BlockSegment? _last;
    private int _firstStart;
    private int _lastEnd;
    private long _bufferedBytes;
    private long _bytesReceived;
    private bool _allExamined = true;
    private int _freshBlockBytes = BlockPool.SmallBytes;
    private bool _endOfStream;
    private bool _readerCompleted;

    /// <summary>Makes a reader; the transport stays the caller's.</summary>
    public TransportPipeReader(TransportLayer transport, BlockPool pool)
    {
        ArgumentNullException.ThrowIfNull(transport);
        ArgumentNullException.ThrowIfNull(pool);
        _transport = transport;
        _pool = pool;
        _onReceived = OnReceived;
    }

    /// <summary>All bytes received so far; may be read by any thread.</summary>
    public long BytesReceived => Volatile.Read(ref _bytesReceived);

    /// <summary>Called before each wait for the transport, with whether any bytes are buffered.</summary>
    internal Action<bool>? BeforeWait { get; set; }

    /// <summary>The largest block that receives more than a read asks for.</summary>
    internal int AheadBytesMax { get; set; } = BlockPool.MediumBytes;

    /// <summary>Whether all that was received is consumed.</summary>
    internal bool IsEmpty => _bufferedBytes == 0;

    /// <summary>Whether the last receive called for more than a small block.</summary>
    internal bool IsBusy => _freshBlockBytes > BlockPool.SmallBytes;

    /// <inheritdoc/>
    public override bool TryRead(out ReadResult result)
    {
        ObjectDisposedException.ThrowIf(_readerCompleted, this);
        var canceled = TakeCancel();
        result = Result(canceled);
        return canceled || _endOfStream || !_allExamined;
    }

    /// <inheritdoc/>
    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
        TryRead(out var result) ? new(result) : ReceiveAsync(1, cancellationToken);

    /// <inheritdoc/>
    protected override ValueTask<ReadResult> ReadAtLeastAsyncCore(int minimumSize, CancellationToken cancellationToken)
    {
        if (TryRead(out var result)
            && (result.IsCompleted || result.IsCanceled || result.Buffer.Length >= minimumSize))
        {
            return new(result);
        }

        return ReceiveAsync(minimumSize, cancellationToken);
    }

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        if (consumed.GetObject() is not BlockSegment upTo || _last is null)
        {
            _allExamined = _bufferedBytes == 0;
            return;
        }

        var end = _last.RunningIndex + _lastEnd;
        var consumedIndex = upTo.RunningIndex + consumed.GetInteger();
        _allExamined = examined.GetObject() is BlockSegment seen && seen.RunningIndex + examined.GetInteger() == end;
        _bufferedBytes = end - consumedIndex;
        Invariant.Check(_bufferedBytes >= 0, "more was consumed than was there");
        ReleaseBefore(upTo, consumed.GetInteger());
    }

    /// <inheritdoc/>
    public override void CancelPendingRead()
    {
        lock (_cancelGate)
        {
            if (!_readerCompleted)
            {
                _cancel.Cancel();
            }
        }
    }

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null)
    {
        lock (_cancelGate)
        {
            if (_readerCompleted)
            {
                return;
            }

            _readerCompleted = true;
            _cancel.Dispose();
        }

        while (_first is not null)
        {
            ReleaseFirst();
        }

        _bufferedBytes = 0;
    }

    private ReadResult Result(bool canceled)
    {
        var buffer = _bufferedBytes == 0
            ? ReadOnlySequence<byte>.Empty
            : new(_first!, _firstStart, _last!, _last!.Memory.Length);
        return new ReadResult(buffer, canceled, _endOfStream);
    }

    private bool TakeCancel()
    {
        if (!_cancel.IsCancellationRequested)
        {
            return false;
        }

        lock (_cancelGate)
        {
            _cancel.Dispose();
            _cancel = new CancellationTokenSource();
        }

        return true;
    }
}
