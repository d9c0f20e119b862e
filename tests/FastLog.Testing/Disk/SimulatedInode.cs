namespace FastLog.Testing.Disk;

/// <summary>
/// One file's bytes: as programs see them, as they were at the last sync, and what was done since. A crash keeps of the
/// latter what chance says, sector by sector, in no order.
/// </summary>
internal sealed class SimulatedInode
{
    private const int SectorBytes = 512;

    private readonly List<Change> _unsynced = [];

    // A file is zeros beyond these arrays. Every start makes files of megabytes that are hardly written.
    private byte[] _bytes = [];
    private byte[] _synced = [];
    private int _syncedLength;

    public int Length { get; private set; }

    /// <summary>What the file takes of the disk: its bytes, or what was reserved for it beyond them.</summary>
    public long UsedBytes => Math.Max(Length, ReservedBytes);

    /// <summary>Space reserved up to here.</summary>
    public long ReservedBytes { get; set; }

    /// <summary>A position that the device cannot read; -1 for none.</summary>
    public long UnreadablePosition { get; set; } = -1;

    public int FailedSyncsCount { get; private set; }

    public bool HasUnsyncedChanges => _unsynced.Count > 0;

    public int Read(long position, Span<byte> buffer)
    {
        var count = (int)Math.Clamp(Length - position, 0, buffer.Length);
        var held = Held(_bytes, position, position + count);
        held.CopyTo(buffer);
        buffer[held.Length..count].Clear();
        return count;
    }

    public void Write(long position, ReadOnlySpan<byte> bytes)
    {
        Apply(ref _bytes, position, bytes);
        Length = Math.Max(Length, (int)position + bytes.Length);
        _unsynced.Add(new Change(position, bytes.ToArray(), 0));
    }

    public void Truncate(long length)
    {
        Cut(_bytes, Length, (int)length);
        Length = (int)length;
        ReservedBytes = Math.Min(ReservedBytes, length);
        _unsynced.Add(new Change(0, null, length));
    }

    public void Sync()
    {
        foreach (var change in _unsynced)
        {
            if (change.Written is { } written)
            {
                // The file grows also by a write that failed.
                var lostBytes = change.HasFailed ? written.Length : 0;
                Apply(ref _synced, change.Position + lostBytes, written.AsSpan(lostBytes));
                _syncedLength = Math.Max(_syncedLength, (int)change.Position + written.Length);
            }
            else
            {
                Cut(_synced, _syncedLength, (int)change.Length);
                _syncedLength = (int)change.Length;
            }
        }

        _unsynced.Clear();
    }

    /// <summary>As in Linux, programs still see the bytes of a failed sync, and no later sync writes them.</summary>
    public void FailSync()
    {
        FailedSyncsCount++;
        for (var i = 0; i < _unsynced.Count; i++)
        {
            _unsynced[i] = _unsynced[i] with { HasFailed = true };
        }
    }

    /// <summary>Programs see the disk's bytes from now on, unless some are still to be written.</summary>
    public void Uncache(long position, long end)
    {
        if (!HasUnsyncedChanges && position < _syncedLength)
        {
            end = Math.Min(end, _syncedLength);
            Held(_bytes, position, end).Clear();
            Apply(ref _bytes, position, Held(_synced, position, end));
        }
    }

    /// <summary>What is on the disk after a power cut.</summary>
    /// <param name="random">Where chance comes from.</param>
    /// <param name="survival">The chance of each unsynced sector.</param>
    public void Crash(Random random, double survival)
    {
        foreach (var change in _unsynced)
        {
            if (change.Written is { } written)
            {
                SurviveInPart(change.Position, written, random, survival);
            }
            else if (random.NextDouble() < survival)
            {
                Cut(_synced, _syncedLength, (int)change.Length);
                _syncedLength = (int)change.Length;
            }
        }

        _unsynced.Clear();
        _bytes = Held(_synced, 0, _syncedLength).ToArray();
        Length = _syncedLength;
        ReservedBytes = 0;
    }

    /// <summary>Another file with the bytes that programs see here, or with those that are synced.</summary>
    public SimulatedInode Copy(bool isSyncedOnly)
    {
        var length = isSyncedOnly ? _syncedLength : Length;
        var bytes = Held(isSyncedOnly ? _synced : _bytes, 0, length).ToArray();
        return new SimulatedInode
        {
            _bytes = bytes,
            _synced = [.. bytes],
            _syncedLength = length,
            Length = length,
        };
    }

    public void FlipBit(int position, int bit)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(position, Length);
        Flip(ref _bytes, position, bit);
        if (position < _syncedLength)
        {
            Flip(ref _synced, position, bit);
        }
    }

    private void SurviveInPart(long position, byte[] written, Random random, double survival)
    {
        var from = 0;
        while (from < written.Length)
        {
            var toBoundary = SectorBytes - (int)((position + from) % SectorBytes);
            var count = Math.Min(toBoundary, written.Length - from);
            if (random.NextDouble() < survival)
            {
                Apply(ref _synced, position + from, written.AsSpan(from, count));
                _syncedLength = Math.Max(_syncedLength, (int)position + from + count);
            }

            from += count;
        }
    }

    private static void Apply(ref byte[] bytes, long position, ReadOnlySpan<byte> written)
    {
        var end = (int)position + written.Length;
        if (bytes.Length < end)
        {
            Array.Resize(ref bytes, Math.Max(end, bytes.Length * 2));
        }

        written.CopyTo(bytes.AsSpan((int)position));
    }

    private static void Cut(byte[] bytes, int length, int newLength) => Held(bytes, newLength, length).Clear();

    private static Span<byte> Held(byte[] bytes, long position, long end)
    {
        end = Math.Min(end, bytes.Length);
        return position < end ? bytes.AsSpan((int)position..(int)end) : [];
    }

    private static void Flip(ref byte[] bytes, int position, int bit)
    {
        Apply(ref bytes, position + 1, []);
        bytes[position] ^= (byte)(1 << bit);
    }

    private readonly record struct Change(long Position, byte[]? Written, long Length, bool HasFailed = false);
}
