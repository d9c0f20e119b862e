namespace FastLog.Testing.Disk;

/// <summary>
/// One file's bytes: as programs see them, as they were at the last sync, and what was done since. A crash keeps of the
/// latter what chance says, sector by sector, in no order.
/// </summary>
internal sealed class SimulatedInode
{
    private const int SectorBytes = 512;

    private readonly List<Change> _unsynced = [];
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

    public bool HasUnsyncedChanges => _unsynced.Count > 0;

    public int Read(long position, Span<byte> buffer)
    {
        var count = (int)Math.Clamp(Length - position, 0, buffer.Length);
        _bytes.AsSpan((int)Math.Min(position, Length), count).CopyTo(buffer);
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
        Resize(ref _bytes, Length, (int)length);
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
                Resize(ref _synced, _syncedLength, (int)change.Length);
                _syncedLength = (int)change.Length;
            }
        }

        _unsynced.Clear();
    }

    /// <summary>As in Linux, programs still see the bytes of a failed sync, and no later sync writes them.</summary>
    public void FailSync()
    {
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
            _synced.AsSpan((int)position..(int)Math.Min(end, _syncedLength)).CopyTo(_bytes.AsSpan((int)position));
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
                Resize(ref _synced, _syncedLength, (int)change.Length);
                _syncedLength = (int)change.Length;
            }
        }

        _unsynced.Clear();
        _bytes = _synced.AsSpan(0, _syncedLength).ToArray();
        Length = _syncedLength;
        ReservedBytes = 0;
    }

    /// <summary>Another file with the bytes that programs see here, or with those that are synced.</summary>
    public SimulatedInode Copy(bool isSyncedOnly)
    {
        var bytes = isSyncedOnly ? _synced[.._syncedLength] : _bytes[..Length];
        return new SimulatedInode
        {
            _bytes = bytes,
            _synced = [.. bytes],
            _syncedLength = bytes.Length,
            Length = bytes.Length,
        };
    }

    public void FlipBit(int position, int bit)
    {
        _bytes[position] ^= (byte)(1 << bit);
        if (position < _syncedLength)
        {
            _synced[position] ^= (byte)(1 << bit);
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

    private static void Resize(ref byte[] bytes, int length, int newLength)
    {
        if (newLength < length)
        {
            bytes.AsSpan(newLength, length - newLength).Clear();
        }
        else if (bytes.Length < newLength)
        {
            Array.Resize(ref bytes, newLength);
        }
    }

    private readonly record struct Change(long Position, byte[]? Written, long Length, bool HasFailed = false);
}
