using System.Runtime.CompilerServices;
using FastLog.Network.Transport;
using FastLog.Records;

namespace FastLog.Network;

/// <summary>
/// What one connection sends: short pieces are gathered in a pooled block and leave in one send, long pieces leave from
/// where they lie, regions of files in the way of the transport (<see cref="TransportLayer.SendRegionAsync"/>).
/// </summary>
/// <remarks>
/// <para>Used by one sending loop at a time. The block is held only between the first piece and
/// <see cref="FlushAsync"/>.</para>
/// <para>Gathering copies, and is the cheaper way: most responses of a broker have less than 200 bytes, which are
/// copied faster than a vectored send takes an entry for them; the runtime's vectored send also allocates above eight
/// entries.</para>
/// </remarks>
public sealed class TransportSendBuffer
{
    /// <summary>Pieces from this size on are sent without a copy.</summary>
    public const int DirectBytesMin = 16 * 1024;

    /// <summary>So many bytes of files are sent in one turn on a thread that others wait for.</summary>
    private const int FairShareBytes = 2 * 1024 * 1024;

    /// <summary>A connection takes no more than this part of what is free in its <see cref="Share"/>, so that blocks
    /// shrink by degrees when many clients read slowly.</summary>
    private const int FreeShareDivisor = 16;

    private readonly TransportLayer _transport;
    private readonly BlockPool _pool;
    private DiskCall? _diskCall;
    private DiskCall.RegionCall? _read;
    private PooledBlock? _block;
    private int _blockBytes;
    private int _takenBytes;
    private int _filled;
    private long _bytesSent;
    private long _turnStartBytes;

    internal TransportSendBuffer(TransportLayer transport, BlockPool pool)
    {
        _transport = transport;
        _pool = pool;
    }

    /// <summary>All bytes sent so far; may be read by any thread.</summary>
    public long BytesSent => Volatile.Read(ref _bytesSent);

    /// <summary>How many sends the gathered pieces took; for tests and figures.</summary>
    public long Sends { get; private set; }

    /// <summary>Awaited after a long turn: the loop may be on a thread that watches many sockets.</summary>
    internal FairnessYield Yield { get; } = new();

    /// <summary>What its large blocks count against; null for nothing.</summary>
    internal BufferShare? Share { get; init; }

    /// <summary>How much is gathered for one send, until <see cref="Release"/>.</summary>
    private int BlockBytes => _blockBytes > 0 ? _blockBytes : _blockBytes = ChooseBlockBytes();

    /// <summary>The free rest of the gathering block, not empty after <see cref="FlushAsync"/>.</summary>
    public Memory<byte> Space => (_block ??= _pool.RentBlock(BlockBytes)).Memory[_filled..];

    /// <summary>The gathered bytes that were not sent yet.</summary>
    public ReadOnlyMemory<byte> Gathered => _block is null ? default : _block.Memory[.._filled];

    /// <summary>Says that the first bytes of <see cref="Space"/> were filled.</summary>
    public void Advance(int bytes)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(bytes, Space.Length);
        _filled += bytes;
    }

    /// <summary>Sends what was gathered.</summary>
    public ValueTask FlushAsync()
    {
        if (_filled == 0)
        {
            return default;
        }

        var bytes = _filled;
        _filled = 0;
        return SendAsync(_block!.Memory[..bytes]);
    }

    /// <summary>Sends bytes at once; whatever was gathered must have been flushed before.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask SendAsync(ReadOnlyMemory<byte> bytes)
    {
        Invariant.Check(_filled == 0, "bytes would overtake gathered ones");
        while (!bytes.IsEmpty)
        {
            var part = _transport.Encrypts ? bytes[..Math.Min(bytes.Length, BlockBytes)] : bytes;
            var sent = await _transport.SendAsync(part).ConfigureAwait(false);
            CountSent(sent);
            bytes = bytes[sent..];
        }
    }

    /// <summary>Reads a region of a file into the gathering block, and sends that whenever it is full. A short region
    /// leaves together with the bytes before and after it, in one send.</summary>
    /// <exception cref="EndOfStreamException">The file is shorter than the region.</exception>
    public ValueTask GatherAsync(FileRegion region)
    {
        ArgumentNullException.ThrowIfNull(region);
        return GatherAsync(region, region.Offset, region.SizeInBytes);
    }

    /// <summary>Counts bytes that the transport sent by itself, past this buffer.</summary>
    public void CountSent(long bytes)
    {
        Sends++;
        Volatile.Write(ref _bytesSent, _bytesSent + bytes);
    }

    /// <summary>What to throw when a file ends inside of a region.</summary>
    internal static EndOfStreamException FileTooShort(long offset, int missingBytes) =>
        new($"cannot send the last {missingBytes} bytes of the fetched records: the file ends at {offset}");

    /// <summary>Whether the loop should <see cref="Yield"/> before it sends so many more bytes.</summary>
    internal bool ExceedsTurn(int bytes) => _bytesSent - _turnStartBytes + bytes > FairShareBytes;

    /// <summary>Has a thread of the region's disk make a call. The loop begins a new turn there.</summary>
    internal ValueTask<int> OnDiskAsync(DiskCall.RegionCall call, FileRegion region, long offset, int bytesMax)
    {
        _turnStartBytes = _bytesSent;
        return (_diskCall ??= new()).RunAsync(call, region, offset, bytesMax);
    }

    /// <summary>Forgets gathered bytes that were sent by other means than <see cref="FlushAsync"/>.</summary>
    internal void DropGathered() => _filled = 0;

    /// <summary>Gathers a part of a region.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    internal async ValueTask GatherAsync(FileRegion region, long offset, int left)
    {
        while (left > 0)
        {
            if (Space.IsEmpty)
            {
                await FlushAsync().ConfigureAwait(false);
            }

            var read = region.ReadFromMemory(offset, SpaceFor(left));
            if (read == 0)
            {
                read = await OnDiskAsync(_read ??= Read, region, offset, left).ConfigureAwait(false);
            }
            else if (ExceedsTurn(left))
            {
                await Yield;
            }

            Advance(read);
            offset += read;
            left -= read;
        }
    }

    /// <summary>Adds a sealed frame; sends when the block is full or a part is long.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    internal async ValueTask AppendAsync(FrameOutput frame)
    {
        for (var i = 0; i < frame.PartsCount; i++)
        {
            var part = frame.PartAt(i);
            var bytes = part.Region?.Memory ?? part.Bytes;
            if (part.Region is { Memory.IsEmpty: true } region)
            {
                await _transport.SendRegionAsync(this, region).ConfigureAwait(false);
            }
            else if (bytes.Length >= Math.Min(DirectBytesMin, BlockBytes))
            {
                await FlushAsync().ConfigureAwait(false);
                if (part.Region is not null && ExceedsTurn(bytes.Length))
                {
                    await Yield;
                }

                await SendAsync(bytes).ConfigureAwait(false);
            }
            else
            {
                if (bytes.Length > Space.Length)
                {
                    await FlushAsync().ConfigureAwait(false);
                }

                bytes.Span.CopyTo(Space.Span);
                Advance(bytes.Length);
            }
        }
    }

    /// <summary>Gives the block back; what was gathered and not sent is lost.</summary>
    internal void Release()
    {
        _block?.Dispose();
        _block = null;
        if (_takenBytes > 0)
        {
            Share!.Return(_takenBytes);
        }

        (_blockBytes, _takenBytes, _filled) = (0, 0, 0);
        _turnStartBytes = _bytesSent;
    }

    private int ChooseBlockBytes()
    {
        if (Share is null)
        {
            return BlockPool.MediumBytes;
        }

        for (var bytes = BlockPool.LargeBytes; bytes > BlockPool.SmallBytes; bytes /= 4)
        {
            // The encrypted copy is a little longer than the block, so its pooled array is twice as long.
            var heldBytes = _transport.Encrypts ? 3 * bytes : bytes;
            if (heldBytes <= Share.FreeBytes / FreeShareDivisor && Share.TryTake(heldBytes))
            {
                _takenBytes = heldBytes;
                return bytes;
            }
        }

        return BlockPool.SmallBytes;
    }

    private int Read(FileRegion region, long offset, int bytesMax) =>
        region.Read(offset, SpaceFor(bytesMax)) is > 0 and var read ? read : throw FileTooShort(offset, bytesMax);

    private Span<byte> SpaceFor(int bytesMax) => Space.Span[..Math.Min(bytesMax, Space.Length)];
}
