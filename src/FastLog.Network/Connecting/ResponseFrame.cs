using System.Buffers;
using FastLog.Records;
using Microsoft.Extensions.ObjectPool;

namespace FastLog.Network;

/// <summary>
/// A response as it was received: without the size field, with its header. Owns a share of the blocks it lies in.
/// </summary>
/// <remarks>Pooled. Dispose it once, soon: even a short response keeps its whole block from being reused.</remarks>
public sealed class ResponseFrame : IDisposable
{
    private static readonly ObjectPool<ResponseFrame> Free = ObjectPools.Of(() => new ResponseFrame(), keptMax: 4096);

    private readonly SharedBlocks _blocks = new();
    private ReadOnlySequence<byte> _payload;
    private int _isRented;

    private ResponseFrame()
    {
    }

    /// <summary>The bytes; not valid after <see cref="Dispose"/>.</summary>
    public ReadOnlySequence<byte> Payload
    {
        get
        {
            ObjectDisposedException.ThrowIf(Volatile.Read(ref _isRented) == 0, this);
            return _payload;
        }
    }

    /// <summary>Gives the blocks up.</summary>
    public void Dispose()
    {
        Invariant.Check(Interlocked.Exchange(ref _isRented, 0) == 1, "a response frame was released twice");
        _payload = default;
        _blocks.Release();
        Free.Return(this);
    }

    /// <summary>A frame over the blocks of a reader, which may go on and release them.</summary>
    /// <param name="frame">A part of what <see cref="TransportPipeReader"/> returned.</param>
    internal static ResponseFrame Retain(in ReadOnlySequence<byte> frame)
    {
        ResponseFrame response = Free.Get();
        Invariant.Check(Interlocked.Exchange(ref response._isRented, 1) == 0, "a free response frame was in use");
        response._payload = response._blocks.Share(frame);
        return response;
    }
}
