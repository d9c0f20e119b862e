using System.Collections.Concurrent;

namespace FastLog.Storage;

/// <summary>
/// The pages of index files that searches have read, for all logs of a directory. Each page has one slot that it may
/// take, and takes it from whatever page was there. So the memory is bounded, nothing needs to be evicted, and no
/// reader waits for another. A slot takes memory when it is used, first that of deleted files.
/// </summary>
/// <param name="sizeBytesMax">The most bytes to hold; there is always room for one page.</param>
public sealed class IndexCache(long sizeBytesMax)
{
    // Holds whole entries of both indexes, which have 8 and 12 bytes.
    private const int PageBytes = 4080;

    private readonly Lazy<Slot?[]> _slots = new(() => new Slot?[Math.Max(1, sizeBytesMax / PageBytes)]);
    private readonly ConcurrentStack<byte[]> _freePages = [];
    private long _lastKey;
    private long _sizeInBytes;

    /// <summary>The memory that pages have taken so far.</summary>
    public long SizeInBytes => Volatile.Read(ref _sizeInBytes);

    /// <summary>A key for a file that only grows. After a truncation the file takes a new one.</summary>
    public long NewKey() => Interlocked.Increment(ref _lastKey);

    /// <summary>Reads one entry, from the file only if its page is not here.</summary>
    /// <param name="file">The index file.</param>
    /// <param name="key">From <see cref="NewKey"/>.</param>
    /// <param name="storedBytes">How much of the file holds entries; what lies behind may still change.</param>
    /// <param name="position">Where the entry starts.</param>
    /// <param name="entry">Takes the entry, and has its size.</param>
    /// <exception cref="DiskException">The file cannot be read, or ends before the entry.</exception>
    public void Read(IReadableFile file, long key, long storedBytes, long position, Span<byte> entry)
    {
        var (page, at) = Math.DivRem(position, PageBytes);
        var slot = LazyInitializer.EnsureInitialized(ref SlotOf(key, page), static () => new Slot());
        // Whoever has the slot may be waiting for the disk.
        if (!slot.Lock.TryEnter())
        {
            ReadAtLeast(file, position, entry, entry.Length);
            return;
        }

        try
        {
            if (slot.Page != (key, page) || slot.SizeInBytes < at + entry.Length)
            {
                slot.Bytes ??= TakePage();
                var bytes = slot.Bytes.AsSpan(0, (int)Math.Min(PageBytes, storedBytes - (page * PageBytes)));
                (slot.Page, slot.SizeInBytes) = ((key, page), 0);
                slot.SizeInBytes = ReadAtLeast(file, page * PageBytes, bytes, at + entry.Length);
            }

            slot.Bytes.AsSpan((int)at, entry.Length).CopyTo(entry);
        }
        finally
        {
            slot.Lock.Exit();
        }
    }

    /// <summary>Frees the pages of a key that nobody reads again, so that retention does not fill the cache.</summary>
    public void Forget(long key, long storedBytes)
    {
        for (var page = 0L; page * PageBytes < storedBytes && _slots.IsValueCreated; page++)
        {
            if (Volatile.Read(ref SlotOf(key, page)) is not { } slot || !slot.Lock.TryEnter())
            {
                continue;
            }

            try
            {
                if (slot.Page == (key, page) && slot.Bytes is { } bytes)
                {
                    (slot.Bytes, slot.SizeInBytes) = (null, 0);
                    _freePages.Push(bytes);
                }
            }
            finally
            {
                slot.Lock.Exit();
            }
        }
    }

    private static int ReadAtLeast(IReadableFile file, long position, Span<byte> bytes, long sizeBytesMin) =>
        file.Read(position, bytes) is var read && read >= sizeBytesMin
            ? read
            : throw new DiskException("pread", file.Path, DiskException.InputOutputError);

    private byte[] TakePage()
    {
        if (_freePages.TryPop(out var free))
        {
            return free;
        }

        Interlocked.Add(ref _sizeInBytes, PageBytes);
        return new byte[PageBytes];
    }

    // The pages of one file lie side by side, so they do not push each other out.
    private ref Slot? SlotOf(long key, long page)
    {
        var slots = _slots.Value;
        var first = (ulong)key * 0x9E3779B97F4A7C15 >> 32;
        return ref slots[(first + (ulong)page) % (ulong)slots.Length];
    }

    private sealed class Slot
    {
        public Lock Lock { get; } = new();

        public byte[]? Bytes { get; set; }

        public (long Key, long Number) Page { get; set; }

        public int SizeInBytes { get; set; }
    }
}
