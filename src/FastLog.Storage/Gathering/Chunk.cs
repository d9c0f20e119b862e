using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace FastLog.Storage.Gathering;

/// <summary>
/// A piece of the <see cref="TailCache"/>. While it is lent, it stands for a piece of a file. The kernel may take the
/// memory of a sealed chunk of the <see cref="LookbackRing"/>, which turns it into zeros, one block at a time.
/// </summary>
public sealed class Chunk : ReadOnlySequenceSegment<byte>
{
    // The kernel's pages are this large, or a multiple.
    private const int BlockBytes = IFile.BlockBytes;

    // A bit for each block that had more than zeros when the chunk was sealed. Only these can be lost.
    private volatile byte _filledBlocks;

    public Chunk(Memory<byte> bytes) => Memory = bytes;

    public Memory<byte> Bytes => MemoryMarshal.AsMemory(Memory);

    public Chunk? Following => (Chunk?)Next;

    public bool HasNotedBlocks => _filledBlocks != 0;

    /// <summary>Its place in the heap's part of the cache.</summary>
    public int Number { get; init; }

    // The following two change under the cache's lock.
    public ChunkState State { get; set; }

    public CachedTail? Owner { get; set; }

    /// <summary>Null for a chunk in the heap.</summary>
    internal RingPage? Page { get; init; }

    public void PlaceAt(long position, Chunk? before)
    {
        (RunningIndex, Next, _filledBlocks) = (position, null, 0);
        before?.Next = this;
    }

    /// <summary>Notes what <see cref="HasLost"/> needs before the chunk is sealed. The heap loses nothing.</summary>
    public void NoteBlocks()
    {
        var filledBlocks = 0;
        for (var block = 0; block < TailCache.ChunkBytes / BlockBytes && Page is not null; block++)
        {
            filledBlocks |= IsFilled(block) ? 1 << block : 0;
        }

        _filledBlocks = (byte)filledBlocks;
    }

    /// <summary>
    /// Whether the kernel has taken a block in this range, which counts from the chunk's start and may exceed it. A
    /// block that is gone stays gone. So if none is lost after a copy, the copy is right.
    /// </summary>
    public bool HasLost(long start, long end)
    {
        var filledBlocks = _filledBlocks;
        var lastBlock = (int)((Math.Min(end, TailCache.ChunkBytes) - 1) / BlockBytes);
        for (var block = (int)(Math.Max(start, 0) / BlockBytes); block <= lastBlock; block++)
        {
            if ((filledBlocks & (1 << block)) != 0 && !IsFilled(block))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Writes to each block without changing it, so that the kernel provides and keeps it.</summary>
    public void TakeOfferBack()
    {
        for (var at = 0; at < TailCache.ChunkBytes; at += BlockBytes)
        {
            Interlocked.Add(ref Unsafe.As<byte, int>(ref Bytes.Span[at]), 0);
        }
    }

    /// <summary>Its bytes are about to change, so zeros mean nothing any more.</summary>
    public void ForgetBlocks() => _filledBlocks = 0;

    private bool IsFilled(int block) => Memory.Span.Slice(block * BlockBytes, BlockBytes).ContainsAnyExcept((byte)0);
}
