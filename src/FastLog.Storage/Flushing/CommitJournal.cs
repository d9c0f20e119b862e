using System.Runtime.ExceptionServices;
using FastLog.Storage.Flushing;

namespace FastLog.Storage;

/// <summary>
/// A file that stands for many. A round of the flusher that has bytes of many logs to make durable, or little of one,
/// copies them here, one after the other, and syncs this file once; the logs' own files are synced later, and only then
/// is the place used again. After a crash <see cref="JournalReplay"/> puts the bytes where they belong before any log is opened.
/// <para>Two halves: while one is written, the logs of the other catch up. When both are in use the caller syncs file
/// by file. An entry is about the newest segment of its log only; older ones were synced before the next had a name.</para>
/// <para>A round syncs outside the lock, so the next one is copied and checksummed meanwhile. Writes wait for that
/// sync (<see cref="SyncedFile"/>): the disk sees one round after the other, and a crash tears only the last.</para>
/// <para>Lock order: a log's lock, then this one. A log that is cut asks for <see cref="Forget"/> under its own lock,
/// after it has counted the cut: an entry written before that is forgotten, and none is written after it.</para>
/// </summary>
internal sealed partial class CommitJournal(IFileSystem files, string directory, int halfBytes)
    : IScheduledJournal, IDisposable
{
    public const string FileName = JournalNames.File;

    private readonly Lock _lock = new();

    // Held during a sync, and taken only under the lock.
    private readonly Lock _syncing = new();
    private readonly List<LogCommits>[] _logs = [[], []];
    private readonly long[] _firstSequences = [0, 0];
    private readonly JournalLedger _ledger = new();
    private readonly JournalGuard _guard = new(files, directory);
    private IFile? _file;
    private JournalWriter? _writer;
    private ExceptionDispatchInfo? _syncFailure;
    private JournalHeader _header = new(0, halfBytes);
    private long _summarizedSequence;
    private long _freedSequence = -1;
    private int _half;
    private int _usedBytes;
    private int _otherBytes = 1;
    private bool _otherIsFree = true;
    private bool _isGuarded;
    private volatile bool _isSyncOwed;
    private bool _isSummaryDue;

    // A new generation must begin first: the sequences of a refused write would be missed like damaged entries.
    private bool _isInterrupted;

    /// <summary>The most bytes of records that the format allows an entry.</summary>
    public static int DataBytesMax => 128 * 1024;

    public int HalfBytes => halfBytes;

    public JournalPlace Place { get; } = new(files, directory);

    public string FilePath => Place.FilePath;

    public double FilledShare => (double)Volatile.Read(ref _usedBytes) / Volatile.Read(ref _otherBytes);

    /// <summary>Told when a half is full: its logs are to be synced, then <see cref="Free"/> is to be called with the number.</summary>
    public Action<long, LogCommits[]>? OnHalfFull { get; set; }

    /// <summary>Takes an existing file over; whatever is in it counts no more. Without one, the first use makes it.</summary>
    public void Open()
    {
        if (!files.FileExists(FilePath))
            return;
        lock (_lock)
        {
            try
            {
                _file = files.Open(FilePath, FileOpenMode.ReadWrite);
            }
            catch (DiskException refusal) when (refusal.IsRefused)
            {
                // Another user's. What it said was replayed, and the first use makes one of ours.
                Place.Delete();
                return;
            }

            // Halves of another size would keep their blocks, and a damaged file would fail when it is needed.
            if (new JournalReader(_file).ReadHeaders() is [var found, _]
                && found.HalfBytes == halfBytes
                && _file.Length >= found.FirstLength)
            {
                _header = found;
                StartGeneration();
                return;
            }

            Dispose();
            Place.Delete();
        }
    }

    /// <summary>Makes all of them durable by one sync. False when there is no room: then nothing is promised.</summary>
    /// <exception cref="DiskException">The sync failed, or one of a log's file had failed before.</exception>
    public bool TryCommit(Span<PendingFlush> flushes)
    {
        try
        {
            return TryWriteAndSync(flushes);
        }
        catch (DiskException failure) when (IsOfOwnDevice(failure))
        {
            Abandon(failure);
            return false;
        }
    }

    private bool TryWriteAndSync(Span<PendingFlush> flushes)
    {
        lock (_lock)
        {
            try
            {
                if (!TryMakeRoom(SizeOf(flushes)))
                    return false;
                WriteDueSummary();
                WriteAll(flushes);
            }
            catch (DiskException failure) when (failure.IsOutOfSpace)
            {
                foreach (ref PendingFlush flush in flushes)
                    flush.IsCommitted = false;
                return false;
            }
            BeginSync();
        }

        EndSync();
        return true;
    }

    /// <summary>What was written of the logs is void: they are cut or deleted. First their files are synced, for what stays.</summary>
    /// <exception cref="DiskException">A sync failed.</exception>
    public void Forget(params IEnumerable<LogCommits> logs)
    {
        List<LogCommits> live;
        lock (_lock)
        {
            live = [.. logs.Where(IsLive)];
        }

        if (live.Count == 0)
        {
            return;
        }

        // They get no more entries, so the rounds of other logs need not wait for this.
        live.ForEach(log => log.SyncFiles());
        lock (_lock)
        {
            live.RemoveAll(log => !IsLive(log));
            if (live.Count == 0)
                return;
            UseDevice(() =>
            {
                if (!TryWriteForget(live))
                    Restart();
            });
            live.ForEach(log => log.JournaledSequence = 0);

            // A quiet broker fills no half for hours, and would keep every deleted log in memory until then.
            Array.ForEach(_logs, half => half.RemoveAll(log => log.JournaledSequence == 0));
        }
    }

    /// <summary>
    /// The logs of a full half have caught up; it may be written again. The next write takes note of that, so the
    /// caller does not wait for the journal's device.
    /// </summary>
    public void Free(long firstSequence) => Volatile.Write(ref _freedSequence, firstSequence);

    /// <summary>
    /// Notes in the header's block how far the journal is synced. Nothing else says that of the last round, or survives
    /// the loss of the last blocks. It needs no sync, and while a round runs it is left to the next.
    /// </summary>
    public void Summarize()
    {
        _isSummaryDue = true;
        if (!_lock.TryEnter())
        {
            return;
        }

        try
        {
            if (!_isSyncOwed)
            {
                UseDevice(WriteDueSummary);
            }
        }
        finally
        {
            _lock.Exit();
        }
    }

    /// <summary>All logs are synced in their own files: nothing in here is needed any more.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            if (_file is not null)
                UseDevice(VoidEntries);
            _guard.Release();
            _isGuarded = false;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            using var noSync = _syncing.EnterScope();
            _file?.Dispose();
            (_file, _writer) = (null, null);
        }
    }

    /// <summary>Where in the file the next entry goes.</summary>
    internal long Position => StartOf(_half) + _usedBytes;

    /// <summary>How many logs the halves remember.</summary>
    internal int LogsCount => _logs[0].Count + _logs[1].Count;

    private long StartOf(int half) => JournalHeader.BlockBytes + (long)half * halfBytes;

    // The older of the halves still on disk tells which entries could be replayed.
    private bool IsLive(LogCommits log) =>
        _file is not null && log.JournaledSequence >= Math.Max(1, Math.Min(_firstSequences[0], _firstSequences[1]));

    private void SyncAllLogs()
    {
        foreach (List<LogCommits> logs in _logs)
        {
            foreach (LogCommits log in logs)
                log.SyncFiles();
        }
    }

    private static long SizeOf(ReadOnlySpan<PendingFlush> flushes)
    {
        long size = 0;
        foreach (ref readonly PendingFlush flush in flushes)
            size += JournalEntry.SizeOf(JournalEntry.NameBytesMax, flush.SizeInBytes);
        return size;
    }

    private void NoteFreedHalf()
    {
        // Unless all was restarted meanwhile, and the half of that number is no more.
        if (Interlocked.Exchange(ref _freedSequence, -1) == _firstSequences[1 - _half])
            (_otherIsFree, _ledger.ObsoleteSequence) = (true, _firstSequences[_half]);
    }

    private void WriteDueSummary()
    {
        NoteFreedHalf();
        var isDue = Interlocked.Exchange(ref _isSummaryDue, false);
        if (isDue && _file is not null && _isGuarded && _summarizedSequence != _ledger.Sequence)
        {
            SyncedFile().Write(JournalHeader.ReceiptPosition, _ledger.Summary());
            _summarizedSequence = _ledger.Sequence;
        }
    }

    private bool TryMakeRoom(long sizeBytes)
    {
        if (sizeBytes > halfBytes || Failure is not null)
            return false;
        NoteFreedHalf();
        if (_file is null)
            Create();
        if (_isInterrupted)
        {
            Restart();
        }

        if (!_isGuarded)
        {
            _guard.Create();
            _isGuarded = true;
        }

        // The end of a half is left to the trailer.
        var roomBytes = halfBytes - Math.Min(halfBytes / 16, DataBytesMax) - _ledger.DueBytesMax;
        var usualBytes = Math.Min(roomBytes, CatchUpPace.UsualBytesOf(halfBytes, _logs[_half].Count));
        if (_usedBytes + sizeBytes <= usualBytes || !_otherIsFree || sizeBytes > roomBytes - JournalReceipt.SizeOf(0))
            return _usedBytes + sizeBytes <= roomBytes;
        SwitchHalves();
        return true;
    }

    // A crash may tear the first write and leave entries of the time before, and not the ones behind them that say which
    // of them are void. So they all go at once, before anything else is written there, be it a zero.
    private void SwitchHalves()
    {
        var (full, fullBytes) = (_half, _usedBytes);
        // From here on the length is fixed, so that a start can tell a truncated file.
        if (_file!.Length < StartOf(2))
        {
            SyncedFile().Truncate(StartOf(2));
        }

        StartHalf(1 - full);
        (_otherBytes, _ledger.FileLength) = (fullBytes, StartOf(2));
        _otherIsFree = false;
        OnHalfFull?.Invoke(_firstSequences[full], [.. _logs[full]]);
    }

    private void StartHalf(int half)
    {
        var start = _ledger.Start();
        SyncedFile().Write(StartOf(half), start);
        _firstSequences[half] = _ledger.Add(default, StartOf(half) + start.Length);
        Sync();
        (_half, _usedBytes) = (half, start.Length);
        _logs[half].Clear();
    }

    // After a failed sync nobody may succeed, though the directory is not offline yet: earlier entries may be lost.
    private IFile SyncedFile()
    {
        lock (_syncing)
        {
            _syncFailure?.Throw();
            return _file!;
        }
    }

    private void Sync()
    {
        BeginSync();
        EndSync();
    }

    // Receipts call the entries synced from here on, since none is written unless that has come true.
    private void BeginSync()
    {
        _syncing.Enter();
        _isSyncOwed = true;
        _ledger.MarkSynced();
    }

    private void EndSync()
    {
        try
        {
            SyncedFile().FlushData();
            _isSyncOwed = false;
        }
        catch (Exception failure)
        {
            _syncFailure = ExceptionDispatchInfo.Capture(failure);
            throw;
        }
        finally
        {
            _syncing.Exit();
        }
    }

    private void Create()
    {
        IFile file = files.Open(FilePath, FileOpenMode.CreateOrTruncate);
        try
        {
            // A disk without room for the first part of both halves gets no journal.
            file.Allocate(JournalHeader.BlockBytes + 2L * Math.Min(halfBytes, JournalHeader.ReservedHalfBytes));
            // Cutting gives back what lies behind the first part.
            file.Truncate(_header.FirstLength + 1);
            file.Truncate(_header.FirstLength);
            _file = file;
            StartGeneration();
            Place.SyncName();
        }
        catch (DiskException)
        {
            _file = null;
            file.Dispose();
            files.DeleteFile(FilePath);
            throw;
        }
    }

    private void VoidEntries()
    {
        _isInterrupted = true;
        var next = _header.Next();
        next.Write(SyncedFile());
        Sync();
        _header = next;
    }

    private void StartGeneration()
    {
        VoidEntries();
        _ledger.Begin(_header.Generation);
        StartHalf(0);
        _header.WriteCopy(SyncedFile());
        _firstSequences[1] = _firstSequences[0];
        _logs[1].Clear();
        (_otherIsFree, _isInterrupted) = (true, false);
    }

    private bool TryWriteForget(List<LogCommits> logs)
    {
        try
        {
            if (!TryMakeRoom(logs.Sum(log => (long)JournalEntry.SizeOf(Path.GetFileName(log.Set.DirectoryPath).Length, 0))))
                return false;
            JournalWriter writer = BeginWrite();
            foreach (LogCommits log in logs)
            {
                string name = Path.GetFileName(log.Set.DirectoryPath);
                Span<byte> entry = writer.SpaceFor(JournalEntry.SizeOf(name.Length, 0));
                _ledger.HeadOf(JournalEntryKind.Forget, log.Set.TopicId).Begin(entry, name, 0);
                JournalEntry.Complete(entry);
                writer.Advance(entry.Length);
                _ledger.Add(ReceiptLine.Of(name, log.Set.TopicId, ReceiptLine.Forgotten, []), writer.Position);
            }
            EndWrite(writer);
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            return false;
        }
        Sync();
        return true;
    }

    // Only the first blocks are written, so it needs no room: every log that counts on an entry is synced instead.
    private void Restart()
    {
        SyncAllLogs();
        StartGeneration();
    }

    private void WriteAll(Span<PendingFlush> flushes)
    {
        JournalWriter writer = BeginWrite();
        foreach (ref PendingFlush flush in flushes)
        {
            ReadOnlySpan<char> name = Path.GetFileName(flush.Log.Set.DirectoryPath.AsSpan());
            int size = JournalEntry.SizeOf(name.Length, flush.SizeInBytes);
            if (!TryCopy(ref flush, name, writer.SpaceFor(size), writer.Position + size))
                continue;
            writer.Advance(size);
            flush.IsCommitted = true;
        }
        EndWrite(writer);
    }

    private JournalWriter BeginWrite()
    {
        _writer ??= new JournalWriter(SyncedFile, halfBytes);
        _writer.Begin(StartOf(_half), StartOf(_half + 1), Position);
        _isInterrupted = true;
        _ledger.WriteDue(_writer);
        return _writer;
    }

    private void EndWrite(JournalWriter writer)
    {
        _ledger.WritePadding(writer, StartOf(_half + 1));
        writer.End(_ledger.Trailer());
        _isInterrupted = false;
        _usedBytes = (int)(writer.Position - StartOf(_half));
    }

    private bool TryCopy(ref PendingFlush flush, ReadOnlySpan<char> name, Span<byte> entry, long endPosition)
    {
        LogCommits log = flush.Log;
        LogSegment segment = flush.Segments[^1];
        // Cut since: its bytes may be others now. Counted before Forget asks for the lock that is held here.
        if (log.Set.CutsCount != flush.CutsCount || !segment.Log.TryAcquire())
            return false;
        try
        {
            var head = _ledger.HeadOf(JournalEntryKind.Data, log.Set.TopicId, segment.BaseOffset, flush.FromPosition);
            segment.Appender.CopyUnsynced(flush.FromPosition, head.Begin(entry, name, flush.SizeInBytes));
        }
        catch (DiskException) when (log.Set.IsClosed)
        {
            // Deleted, and nobody waits for it any more.
            return false;
        }
        finally
        {
            segment.Log.Dispose();
        }
        JournalEntry.Complete(entry);
        if (log.JournaledSequence < _firstSequences[_half])
            _logs[_half].Add(log);
        var line = ReceiptLine.Of(name, log.Set.TopicId, flush.TargetOffset, entry[^flush.SizeInBytes..]);
        log.JournaledSequence = _ledger.Add(line, endPosition);
        return true;
    }
}
