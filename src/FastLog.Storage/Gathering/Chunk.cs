using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace FastLog.Storage.Gathering;

/// <summary>
/// A piece of the <see cref="TailCache"/>. While it is lent, it stands for a piece of a file. The kernel may take the
/// pages of a sealed chunk of the <see cref="LookbackRing"/>, which turns them into zeros.
/// </summary>
public sealed class Chunk : ReadOnlySequenceSegment<byte>
{
    // Pages are this large, or a multiple.
    private const int PageBytes = 4096;

    // A bit for each page that had more than zeros when the chunk was sealed. Only these can be lost.
    private volatile byte _filledPages;

    public Chunk(int number, Memory<byte> bytes) => (Number, Memory) = (number, bytes);

    public int Number { get; }

    public Memory<byte> Bytes => MemoryMarshal.AsMemory(Memory);

    public Chunk? Following => (Chunk?)Next;

    public bool IsOfLookback { get; init; }

    public bool HasNotedPages => _filledPages != 0;

    // The following two belong to the ring.
    public ChunkState State { get; set; }

    public CachedTail? Owner { get; set; }

    public void PlaceAt(long position, Chunk? before)
    {
        (RunningIndex, Next, _filledPages) = (position, null, 0);
        before?.Next = this;
    }

    /// <summary>Notes what <see cref="HasLost"/> needs. To be called before the chunk is sealed.</summary>
    public void NotePages()
    {
        var filledPages = 0;
        for (var page = 0; page < TailCache.ChunkBytes / PageBytes; page++)
        {
            filledPages |= IsFilled(page) ? 1 << page : 0;
        }

        _filledPages = (byte)filledPages;
    }

    /// <summary>
    /// Whether the kernel has taken a page in this range, which counts from the chunk's start and may exceed it. A
    /// page that is gone stays gone. So if none is lost after a copy, the copy is right.
    /// </summary>
    public bool HasLost(long start, long end)
    {
        var filledPages = _filledPages;
        var lastPage = (int)((Math.Min(end, TailCache.ChunkBytes) - 1) / PageBytes);
        for (var page = (int)(Math.Max(start, 0) / PageBytes); page <= lastPage; page++)
        {
            if ((filledPages & (1 << page)) != 0 && !IsFilled(page))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Writes to each of its pages without changing it, so that the kernel provides and keeps it.</summary>
    public void TakeOfferBack()
    {
        for (var at = 0; at < TailCache.ChunkBytes; at += PageBytes)
        {
            Interlocked.Add(ref Unsafe.As<byte, int>(ref Bytes.Span[at]), 0);
        }
    }

    /// <summary>Its bytes are about to change, so zeros mean nothing any more.</summary>
    public void ForgetPages() => _filledPages = 0;

    private bool IsFilled(int page) => Memory.Span.Slice(page * PageBytes, PageBytes).ContainsAnyExcept((byte)0);
}
