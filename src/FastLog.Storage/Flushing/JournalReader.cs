namespace FastLog.Storage;

/// <summary>
/// Finds every sound entry of a journal's newest generation, also behind damage. <see cref="JournalSurvey"/> decides
/// which of them count.
/// </summary>
internal sealed class JournalReader(IFile file)
{
    // Holds several of the largest entries.
    private const int WindowBytes = 1024 * 1024;

    private readonly SalvagedFile _salvaged = new(file, file.Length);
    private readonly Dictionary<string, string> _names = [];
    private byte[] _window = [];
    private long _windowStart;
    private int _windowLength;

    public long Length { get; } = file.Length;

    /// <summary>The newest generation. Fields that damage has hidden are 0.</summary>
    public JournalHeader Header { get; private set; }

    /// <summary>Whether the header has its copy, which proves that the generation has a first entry.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>The entries that have a sequence, in the order of the file.</summary>
    public List<FoundEntry> Entries { get; } = [];

    public List<JournalReceipt> Receipts { get; } = [];

    /// <summary>The lines of all receipts, by sequence.</summary>
    public Dictionary<long, ReceiptLine> Lines { get; } = [];

    /// <summary>The positions of the blocks that the device cannot read.</summary>
    public SortedSet<long> UnreadableBlocks => _salvaged.UnreadableBlocks;

    /// <summary>Whether there are entries of another generation.</summary>
    public bool HasOtherEntries { get; private set; }

    /// <summary>Whether the entries fill exactly one half, as those of a sound kept journal do.</summary>
    public bool IsFull => Entries.Count > 0 && Entries.Sum(entry => entry.End - entry.Start) == Header.HalfBytes;

    public List<JournalHeader> ReadHeaders()
    {
        Span<byte> block = stackalloc byte[JournalHeader.BlockBytes];
        Fill(0, block);
        return JournalHeader.ReadAll(block);
    }

    /// <summary>Reads the whole file.</summary>
    public JournalReader Scan()
    {
        _window = new byte[Math.Min(Length, WindowBytes)];
        FindGeneration();
        var secondHalf = JournalHeader.BlockBytes + (long)Header.HalfBytes;
        Scan(JournalHeader.ReceiptPosition, JournalHeader.BlockBytes);
        Scan(JournalHeader.BlockBytes, secondHalf);
        Scan(secondHalf, Length);
        return this;
    }

    /// <summary>Reads an entry again and checks it again, because a bad disk may give other bytes now.</summary>
    public ReadOnlySpan<byte> Read(FoundEntry found, out ReadOnlySpan<byte> data)
    {
        _windowLength = 0;
        var bytes = found.Corrected
            ?? _window.AsSpan(0, file.Read(found.Start, _window.AsSpan(0, (int)(found.End - found.Start))));
        return JournalEntry.TryRead(bytes, out var head, out _, out data, out _) && head == found.Head
            ? bytes
            : throw new DiskException("pread", file.Path, DiskException.InputOutputError);
    }

    /// <summary>Whether an unreadable block may hide an entry that starts at a position.</summary>
    public bool MayHideEntryAt(long position)
    {
        var reach = WindowAt(position) is [0, ..] ? 0 : JournalEntry.SizeBytesMax;
        return UnreadableBlocks.Any(block => block > position - IFile.BlockBytes && block <= position + reach);
    }

    public bool HasMagicAt(long position) => WindowAt(position).StartsWith(JournalEntry.MagicBytes);

    /// <summary>Whether an entry was written whole between two positions that held zeros before.</summary>
    public bool HasWholeWriteAt(long position, long zerosEnd)
    {
        var bytes = WindowAt(position);
        return JournalEntry.ClaimedSizeOf(bytes) is > 0 and var sizeInBytes
            && position + sizeInBytes <= zerosEnd
            && !TornWrite.Explains(bytes[..sizeInBytes], position);
    }

    // No record can lie at the start of the first half, so the entry there stands in for a damaged header.
    private void FindGeneration()
    {
        var headers = ReadHeaders();
        (Header, HasBegun) = (headers.FirstOrDefault(), headers is [var one, var other] && one == other);
        if (JournalEntry.TryRead(WindowAt(JournalHeader.BlockBytes), out var first, out _, out _, out _)
            && first.Generation > Header.Generation)
        {
            Header = Header with { Generation = first.Generation };
        }
    }

    private void Scan(long position, long end)
    {
        // Records may be full of the magic, so a flipped bit is looked for only where an entry is expected.
        for (var isExpected = true; position < Math.Min(end, Length);)
        {
            var bytes = WindowAt(position);
            isExpected = TryAdd(bytes, position, null, out var sizeInBytes)
                || (isExpected
                    && JournalEntry.Correct(bytes) is { } corrected
                    && TryAdd(corrected, position, corrected, out sizeInBytes));
            position += isExpected ? sizeInBytes + CountZeros(position + sizeInBytes) : DistanceToMagic(bytes);
        }
    }

    // Zeros fill the block of a trailer, and a round that was in flight with it begins behind them.
    private int CountZeros(long position)
    {
        var rest = WindowAt(position);
        var count = (int)(-position & (IFile.BlockBytes - 1));
        return count <= rest.Length && !rest[..count].ContainsAnyExcept((byte)0) ? count : 0;
    }

    private static int DistanceToMagic(ReadOnlySpan<byte> bytes) =>
        bytes[1..].IndexOf(JournalEntry.MagicBytes) is >= 0 and var index
            ? index + 1
            : Math.Max(1, bytes.Length - JournalEntry.MagicBytes.Length);

    private bool TryAdd(ReadOnlySpan<byte> bytes, long position, byte[]? corrected, out int sizeInBytes)
    {
        if (!JournalEntry.TryRead(bytes, out var head, out var name, out var data, out sizeInBytes))
        {
            return false;
        }

        if (head.Generation != Header.Generation)
        {
            HasOtherEntries = true;
            return true;
        }

        if (corrected is null && JournalReceipt.Read(head, data, Lines) is { } receipt)
        {
            Receipts.Add(receipt);
        }

        if (head.Sequence > 0)
        {
            _names.TryAdd(name, name);
            Entries.Add(new FoundEntry(head, _names[name], data, position, sizeInBytes) { Corrected = corrected });
        }

        return true;
    }

    // Enough for the largest entry, or all up to the end of the file.
    private ReadOnlySpan<byte> WindowAt(long position)
    {
        position = Math.Min(position, Length);
        var end = Math.Min(position + JournalEntry.SizeBytesMax, Length);
        if (position < _windowStart || end > _windowStart + _windowLength)
        {
            _windowStart = position - (position % IFile.BlockBytes);
            _windowLength = (int)Math.Min(_window.Length, Length - _windowStart);
            Fill(_windowStart, _window.AsSpan(0, _windowLength));
        }

        return _window.AsSpan((int)(position - _windowStart).._windowLength);
    }

    private void Fill(long position, Span<byte> blocks) => blocks[_salvaged.Read(position, blocks)..].Clear();
}
