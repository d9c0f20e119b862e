using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// The .txnindex file of one segment: the aborted transactions whose markers lie in it. The file is made with the first
/// entry and opened at first use. An entry that a full disk has no room for waits in memory: to read_committed consumers
/// a missing one shows what was aborted. Safe for one writer and many readers; they hold the segment's file.
/// </summary>
public sealed class TransactionIndex(SegmentFile owner, SegmentStore store) : IDisposable
{
    private const int EntriesPerRead = 120;

    private readonly Lock _lock = new();

    // Held during a sync, which keeps the file open. Only the holder of _lock enters it.
    private readonly Lock _syncing = new();
    private readonly List<AbortedTransactionEntry> _waiting = [];
    private IFile? _file;
    private int _stored;
    private bool _isLookedUp;
    private volatile bool _isDirty;
    private volatile bool _isKnownEmpty;
    private long _checksum;

    private string Path => owner.PathOf(SegmentNames.TransactionIndex);

    /// <summary>Of all entries, 0 for none. That of a file from an earlier run is known after <see cref="IsSound"/>.</summary>
    public long Checksum => Volatile.Read(ref _checksum);

    public int Count
    {
        get
        {
            lock (_lock)
                return CountStored() + _waiting.Count;
        }
    }

    /// <summary>Adds the transaction whose ABORT marker was just appended.</summary>
    public void Append(in AbortedTransactionEntry entry)
    {
        lock (_lock)
        {
            Add(entry);
            TryStore();
        }
    }

    /// <summary>Keeps others out of the index until the scope ends, so that <see cref="Add"/> need not wait.</summary>
    public Lock.Scope Hold() => _lock.EnterScope();

    /// <summary>Like <see cref="Append"/>, but the entry stays in memory. The caller holds the index.</summary>
    public void Add(in AbortedTransactionEntry entry)
    {
        Invariant.Check(_lock.IsHeldByCurrentThread, "an abort is added by the holder of its index");
        _isKnownEmpty = false;
        _waiting.Add(entry);
        _checksum += ChecksumOf(entry);
    }

    /// <summary>Hands waiting entries to the file, unless the disk is full or the file is refused.</summary>
    public void TryStore()
    {
        try
        {
            Store();
        }
        catch (DiskException failure) when (failure.IsOutOfSpace || failure.IsRefused)
        {
            // Tried again with the next entry, and before the segment is sealed or closed.
        }
    }

    /// <summary>Adds the transactions that reach into a range of offsets.</summary>
    /// <returns>True when no later segment can hold another one.</returns>
    public bool Collect(long fromOffset, long upperBoundOffset, List<AbortedTransactionEntry> found)
    {
        if (_isKnownEmpty)
            return false;
        if (!_lock.TryEnter())
        {
            store.BeforeLock();
            _lock.Enter();
        }
        try
        {
            int count = CountStored();
            _isKnownEmpty = count + _waiting.Count == 0;
            Span<byte> bytes = stackalloc byte[EntriesPerRead * AbortedTransactionEntry.SizeBytes];
            for (int i = FirstEndingAtOrBeyond(fromOffset, count); i < count;)
            {
                int batch = Math.Min(EntriesPerRead, count - i);
                Span<byte> read = bytes[..(batch * AbortedTransactionEntry.SizeBytes)];
                ReadExactly(i, read);
                for (; !read.IsEmpty; read = read[AbortedTransactionEntry.SizeBytes..], i++)
                {
                    if (AddIfWithin(Parse(read), fromOffset, upperBoundOffset, found))
                        return true;
                }
            }
            foreach (AbortedTransactionEntry entry in _waiting)
            {
                if (AddIfWithin(entry, fromOffset, upperBoundOffset, found))
                    return true;
            }
            return false;
        }
        finally
        {
            _lock.Exit();
        }
    }

    /// <summary>Drops the entries whose markers lie at or beyond an offset.</summary>
    public void TruncateTo(long offset)
    {
        lock (_lock)
        {
            int count = CountStored();
            int kept = FirstEndingAtOrBeyond(offset, count);
            Span<byte> bytes = stackalloc byte[AbortedTransactionEntry.SizeBytes];
            for (int i = kept; i < count; i++)
            {
                ReadExactly(i, bytes);
                _checksum -= ChecksumOf(Parse(bytes));
            }
            for (; _waiting is [.., var last] && last.LastOffset >= offset; _waiting.RemoveAt(_waiting.Count - 1))
                _checksum -= ChecksumOf(last);
            if (kept < count)
                KeepStored(kept);
        }
    }

    /// <summary>Drops everything, to be filled again.</summary>
    public void Reset()
    {
        lock (_lock)
        {
            _waiting.Clear();
            _checksum = 0;
            DropFile();
        }
    }

    /// <summary>Has exactly these entries from now on, durably. Readers see the old ones or the new ones.</summary>
    public void Replace(List<AbortedTransactionEntry> entries)
    {
        lock (_lock)
        {
            if (entries.Aggregate(0L, (sum, entry) => unchecked(sum + ChecksumOf(entry))) != _checksum)
            {
                // The file stays, since a segment that is being swapped in needs one.
                _waiting.Clear();
                if (LookUp())
                {
                    _file.Truncate(0);
                }

                (_stored, _checksum, _isDirty) = (0, 0, true);
                entries.ForEach(entry => Append(entry));
                Flush();
            }
        }
    }

    /// <summary>The same for the entries from an offset on.</summary>
    public void ReplaceFrom(long offset, List<AbortedTransactionEntry> entries)
    {
        lock (_lock)
        {
            TruncateTo(offset);
            entries.FindAll(entry => entry.LastOffset >= offset).ForEach(entry => Add(entry));
            Flush();
        }
    }

    /// <summary>Makes the file, empty, although there is no entry.</summary>
    public void MakeFile()
    {
        lock (_lock)
        {
            DropFile();
            _file = store.OpenFile(Path, isIndex: true);
            owner.NoteOpened();
        }
    }

    /// <summary>Whether all entries are ones that a broker wrote for a segment of these offsets.</summary>
    public bool IsSound(long baseOffset, long limit)
    {
        lock (_lock)
        {
            (var count, _checksum) = SumSound(baseOffset, limit);
            return _file is null || _file.Length == (long)count * AbortedTransactionEntry.SizeBytes;
        }
    }

    /// <summary>
    /// For a start: keeps only the entries below an offset, if they have this checksum. A crash may have left anything
    /// after them.
    /// </summary>
    public bool TryKeepBelow(long baseOffset, long offset, long checksum)
    {
        lock (_lock)
        {
            var (count, found) = SumSound(baseOffset, offset);
            if (found != checksum)
            {
                return false;
            }

            _checksum = checksum;
            if (_file is not null)
            {
                KeepStored(count);
            }

            return true;
        }
    }

    /// <summary>Hands waiting entries to the file.</summary>
    /// <exception cref="DiskException">Also when the disk is full; the entries wait on.</exception>
    public void Store()
    {
        lock (_lock)
            StoreWaiting();
    }

    /// <summary>Makes all entries survive a crash. Abort markers and readers do not wait for the sync.</summary>
    public void Flush()
    {
        IFile file;
        lock (_lock)
        {
            // Taken out of the log meanwhile: nobody looks for it any more.
            if (owner.IsRetired)
                return;
            StoreWaiting();
            WaitForSync();
            if (!_isDirty || !LookUp())
                return;
            (file, _isDirty) = (_file, false);
            _syncing.Enter();
        }

        try
        {
            file.FlushData();
        }
        catch
        {
            _isDirty = true;
            throw;
        }
        finally
        {
            _syncing.Exit();
        }
    }

    /// <summary>Closes the file; the next use opens it again.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            CloseFile();
            _isLookedUp &= _stored == 0;
        }
    }

    // A sum, so that a cut can take entries out of it. Odd factors let no single bit go unnoticed.
    private static long ChecksumOf(in AbortedTransactionEntry entry) => unchecked(
        (entry.ProducerId * 0x5851_F42D_4C95_7F2D)
        + (entry.FirstOffset * 0x2545_F491_4F6C_DD1D)
        + (entry.LastOffset * 0x27BB_2EE6_87B0_B0FD)
        + (entry.LastStableOffset * 0x369D_EA0F_31A5_3F85)
        + 1);

    private static bool AddIfWithin(
        in AbortedTransactionEntry entry, long fromOffset, long upperBoundOffset, List<AbortedTransactionEntry> found)
    {
        if (entry.LastOffset >= fromOffset && entry.FirstOffset < upperBoundOffset)
            found.Add(entry);
        return entry.LastStableOffset >= upperBoundOffset;
    }

    private AbortedTransactionEntry Parse(ReadOnlySpan<byte> bytes) =>
        AbortedTransactionEntry.TryRead(bytes, out AbortedTransactionEntry entry)
            ? entry
            : throw new DiskException("pread", Path, DiskException.InputOutputError);

    private int FirstEndingAtOrBeyond(long offset, int count)
    {
        Span<byte> bytes = stackalloc byte[AbortedTransactionEntry.SizeBytes];
        int low = 0;
        int high = count;
        while (low < high)
        {
            int middle = low + (high - low) / 2;
            ReadExactly(middle, bytes);
            if (Parse(bytes).LastOffset < offset)
                low = middle + 1;
            else
                high = middle;
        }
        return low;
    }

    private void ReadExactly(int index, Span<byte> bytes)
    {
        if (_file!.Read((long)index * AbortedTransactionEntry.SizeBytes, bytes) < bytes.Length)
            throw new DiskException("pread", Path, DiskException.InputOutputError);
    }

    /// <summary>Looks for the file once; most segments have none.</summary>
    [MemberNotNullWhen(true, nameof(_file))]
    private bool LookUp()
    {
        if (_isLookedUp)
            return _file is not null;
        store.BeforeLock();
        lock (owner.OpenLock)
        {
            // Once the log let go of the segment the name may be another's.
            if (owner.IsRetired)
                throw new DiskException("open", Path, DiskException.NoSuchFile);
            if (_file is null && store.Files.FileExists(Path))
                _file = store.OpenFile(Path, isIndex: true);
        }
        _stored = _file is null ? 0 : (int)(_file.Length / AbortedTransactionEntry.SizeBytes);
        _isLookedUp = true;
        if (_file is not null)
            owner.NoteOpened();
        return _file is not null;
    }

    // The first entries, as far as a broker can have written them for a segment of these offsets.
    private (int Count, long Checksum) SumSound(long baseOffset, long limit)
    {
        var (count, checksum, before) = (0, 0L, baseOffset - 1);
        Span<byte> bytes = stackalloc byte[EntriesPerRead * AbortedTransactionEntry.SizeBytes];
        for (var stored = CountStored(); count < stored;)
        {
            var read = bytes[..(Math.Min(EntriesPerRead, stored - count) * AbortedTransactionEntry.SizeBytes)];
            ReadExactly(count, read);
            for (; !read.IsEmpty; read = read[AbortedTransactionEntry.SizeBytes..], count++)
            {
                if (!AbortedTransactionEntry.TryRead(read, out var entry)
                    || entry.LastOffset <= before
                    || entry.LastOffset >= limit)
                {
                    return (count, checksum);
                }

                (before, checksum) = (entry.LastOffset, unchecked(checksum + ChecksumOf(entry)));
            }
        }

        return (count, checksum);
    }

    private void KeepStored(int count)
    {
        if (count == 0)
        {
            DropFile();
            return;
        }

        _file!.Truncate((long)count * AbortedTransactionEntry.SizeBytes);
        (_stored, _isDirty) = (count, true);
    }

    private void WaitForSync()
    {
        _syncing.Enter();
        _syncing.Exit();
    }

    private void CloseFile()
    {
        WaitForSync();
        _file?.Dispose();
        _file = null;
    }

    private void DropFile()
    {
        CloseFile();

        // If the file cannot be deleted, its entries must be found again, and not pass for none.
        _isLookedUp = false;
        store.Files.DeleteFile(Path);
        _stored = 0;
        _isLookedUp = true;
        _isDirty = false;
    }

    private int CountStored() => LookUp() ? _stored : 0;

    private void StoreWaiting()
    {
        if (_waiting.Count == 0)
            return;
        if (!LookUp())
        {
            _file = store.OpenFile(Path, isIndex: true);
            owner.NoteOpened();
        }
        byte[] bytes = new byte[_waiting.Count * AbortedTransactionEntry.SizeBytes];
        Span<byte> rest = bytes;
        foreach (ref readonly AbortedTransactionEntry entry in CollectionsMarshal.AsSpan(_waiting))
        {
            entry.WriteTo(rest);
            rest = rest[AbortedTransactionEntry.SizeBytes..];
        }
        // Written over from the last whole entry on, so that a write that was cut short leaves no trace.
        _file.Write((long)_stored * AbortedTransactionEntry.SizeBytes, bytes);
        _stored += _waiting.Count;
        _waiting.Clear();
        _isDirty = true;
    }
}
