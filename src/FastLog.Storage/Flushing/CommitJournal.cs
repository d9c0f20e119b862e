using System.Runtime.InteropServices;
using FastLog.Storage.Flushing;

namespace FastLog.Storage;

/// <summary>
/// A file that stands for many. A round of the flusher that has bytes of many logs to make durable, or little of one,
/// copies them here, one after the other, and syncs this file once; the logs' own files are synced later, and only then
/// is the place used again. After a crash <see cref="JournalReplay"/> puts the bytes where they belong before any log is opened.
/// <para>Two halves: while one is written, the logs of the other catch up. When both are in use the caller syncs file
/// by file. An entry is about the newest segment of its log only; older ones were synced before the next had a name.</para>
/// <para>A round gets its place and its sequences under the lock. It is copied, written and synced outside, beside
/// other rounds (<see cref="RoundsInFlight"/>). Every other sync of the file first waits for them.</para>
/// <para>Lock order: a log's lock, then this one. A log that is cut asks for <see cref="Forget"/> under its own lock,
/// after it has counted the cut: an entry written before that is forgotten, and none is written after it.</para>
/// </summary>
internal sealed partial class CommitJournal(IFileSystem files, string directory, int halfBytes, TimeProvider time)
    : IScheduledJournal, IDisposable
{
    public const string FileName = JournalNames.File;

    /// <summary>How many rounds can be at the disk together. A default producer has five batches in flight.</summary>
    public const int LanesCount = 4;

    private readonly Lock _lock = new();
    private readonly JournalHalf[] _halves =
        [new(JournalHeader.BlockBytes, halfBytes), new(JournalHeader.BlockBytes + (long)halfBytes, halfBytes)];

    private readonly JournalLedger _ledger = new();
    private readonly JournalGuard _guard = new(files, directory);
    private readonly RoundsInFlight _rounds = new();

    // Those of the lanes after the first.
    private readonly List<IFile> _descriptors = [];
    private IFile? _file;
    private JournalHeader _header = new(0, halfBytes);
    private long _summarizedSequence;
    private long _freedSequence = -1;
    private int _half;
    private int _usedBytes;
    private int _otherBytes = 1;
    private bool _otherIsFree = true;
    private bool _isGuarded;
    private bool _isSummaryDue;

    // The newest round, until it is durable and its lines are in the ledger again.
    private (JournalLane Lane, long? NextStart)? _newest;

    /// <summary>The most bytes of records that the format allows an entry.</summary>
    public static int DataBytesMax => 128 * 1024;

    public int HalfBytes => halfBytes;

    public JournalPlace Place { get; } = new(files, directory);

    public string FilePath => Place.FilePath;

    public double FilledShare => (double)Volatile.Read(ref _usedBytes) / Volatile.Read(ref _otherBytes);

    /// <summary>Told when a half is full: its logs are to be synced, then <see cref="Free"/> is to be called with the number.</summary>
    public Action<long, LogCommits[]>? OnHalfFull { get; set; }

    /// <summary>Gives commits their place behind all rounds so far. False when there is no room for them.</summary>
    /// <param name="round">A round that is not in flight. If this succeeds, <see cref="TryEnd"/> must follow.</param>
    /// <param name="flushes">At most one of each log.</param>
    /// <exception cref="DiskException">A sync has failed.</exception>
    public bool TryBegin(JournalRound round, ReadOnlySpan<PendingFlush> flushes)
    {
        try
        {
            lock (_lock)
            {
                round.Entries.Clear();
                foreach (ref readonly var flush in flushes)
                {
                    // The bytes of a log that was cut since may be others now. A cut is counted before Forget asks for
                    // this lock, and Forget waits for the copy.
                    if (flush.Log.Set.CutsCount == flush.CutsCount)
                    {
                        round.Entries.Add(new(flush.Log, flush.Log.Set.DirectoryPath, flush));
                    }
                }

                return TryPlan(round);
            }
        }
        catch (DiskException failure) when (IsOfOwnDevice(failure))
        {
            Abandon(failure);
            return false;
        }
    }

    /// <summary>
    /// Writes and syncs a round, and waits for those before it. Then it marks the commits that are durable. False when
    /// the disk had no space, or the journal's own device has failed: then nothing is promised.
    /// </summary>
    /// <exception cref="DiskException">A write or a sync failed, or one of a log's file had failed before.</exception>
    public bool TryEnd(JournalRound round, Span<PendingFlush> flushes)
    {
        try
        {
            if (!TryMakeDurable(round))
                return false;
            var next = 0;
            var entries = CollectionsMarshal.AsSpan(round.Entries);
            foreach (ref var flush in flushes)
            {
                var hasEntry = next < entries.Length && entries[next].Log == flush.Log;
                flush.IsCommitted = hasEntry && entries[next++].IsWritten;
            }

            return true;
        }
        catch (DiskException failure) when (IsOfOwnDevice(failure))
        {
            Abandon(failure);
            return false;
        }
        finally
        {
            round.Entries.Clear();
        }
    }

    /// <summary>Writes and syncs a round ahead of those before it, as its own thread may.</summary>
    internal void Run(JournalRound round) => _rounds.Run(round);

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
            Array.ForEach(_halves, half => half.Logs.RemoveAll(log => log.JournaledSequence == 0));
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
            if (_rounds.IsEmpty)
            {
                UseDevice(WriteDueSummary);
            }
        }
        finally
        {
            _lock.Exit();
        }
    }

    /// <summary>All logs are synced in their own files, so the file is deleted. The next use makes a new one.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            // Void first, so that nothing can be replayed if a later step fails.
            if (_file is not null)
                UseDevice(VoidEntries);
            _isGuarded = false;
            _guard.Release();
            Dispose();
            Array.ForEach(_halves, half => half.Reset());
            UseDevice(Place.Delete);
            CreateIfGuarded();
        }
    }

    /// <summary>
    /// Makes an empty file beside a guard that stands for a kept journal. Otherwise the loss of that one would pass for
    /// the loss of this, which concerns every log.
    /// </summary>
    public void CreateIfGuarded()
    {
        lock (_lock)
        {
            try
            {
                if (_guard.Exists && IsUsable)
                    Create();
            }
            catch (DiskException failure) when (failure.IsOutOfSpace)
            {
                // The kept journal explains the guard.
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _rounds.RemoveLanes();
            _descriptors.ForEach(descriptor => descriptor.Dispose());
            _descriptors.Clear();
            _file?.Dispose();
            (_file, _newest) = (null, null);
        }
    }

    /// <summary>Where in the file the last entry ends.</summary>
    internal long Position => Half.Start + _usedBytes;

    /// <summary>How many logs the halves remember.</summary>
    internal int LogsCount => _halves.Sum(half => half.Logs.Count);

    private JournalHalf Half => _halves[_half];

    private JournalHalf OtherHalf => _halves[1 - _half];

    // The trailer of a round in flight stays, because its write may reach the disk after that of the next round.
    private long NextPosition => _newest?.NextStart ?? Position;

    // The older of the halves still on disk tells which entries could be replayed.
    private bool IsLive(LogCommits log) => _file is not null
        && log.JournaledSequence >= Math.Max(1, Math.Min(Half.FirstSequence, OtherHalf.FirstSequence));

    private void SyncAllLogs()
    {
        foreach (var half in _halves)
            half.Logs.ForEach(log => log.SyncFiles());
    }

    private void NoteFreedHalf()
    {
        // Unless all was restarted meanwhile, and the half of that number is no more.
        if (Interlocked.Exchange(ref _freedSequence, -1) == OtherHalf.FirstSequence)
            (_otherIsFree, _ledger.ObsoleteSequence) = (true, Half.FirstSequence);
    }

    private void WriteDueSummary()
    {
        NoteFreedHalf();
        _ledger.UnsyncedSequence = _rounds.DurableSequence;
        var isDue = Interlocked.Exchange(ref _isSummaryDue, false);
        if (isDue && _file is not null && _isGuarded && _summarizedSequence != _ledger.UnsyncedSequence)
        {
            _rounds.ThrowIfFailed();
            _file.Write(JournalHeader.ReceiptPosition, _ledger.Summary());
            _summarizedSequence = _ledger.UnsyncedSequence;
        }
    }

    private bool TryPlan(JournalRound round)
    {
        var entries = CollectionsMarshal.AsSpan(round.Entries);
        try
        {
            var sizeInBytes = 0L;
            foreach (ref readonly var entry in entries)
                sizeInBytes += JournalEntry.SizeOf(JournalEntry.NameBytesMax, entry.Flush?.SizeInBytes ?? 0);
            if (!TryMakeRoom(sizeInBytes))
                return false;
            WriteDueSummary();
            if (!_rounds.HasFreeLane && 1 + _descriptors.Count < LanesCount)
                OpenAnotherLane();

            // Once the round is in flight, a full heap must not keep the half from remembering its logs.
            Half.Logs.EnsureCapacity(Half.Logs.Count + entries.Length);
            var place = _rounds.Add(round, _ledger, Half, NextPosition, out var lane);
            (_newest, _usedBytes) = ((lane, place.NextStart), (int)(place.End - Half.Start));
            Half.WrittenEnd = Math.Max(Half.WrittenEnd, place.WriteEnd);
            ClaimUpTo(Half, place.WriteEnd);
            var sequence = _ledger.Sequence - entries.Length - (place.IsPadded ? 1 : 0);
            foreach (ref readonly var entry in entries)
                Remember(entry, sequence++);
            return true;
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            // A sync that says so is final all the same.
            _rounds.ThrowIfFailed();
            return false;
        }
    }

    private void Remember(in JournalRound.Entry entry, long sequence)
    {
        if (entry.Flush is null)
            return;
        if (entry.Log.JournaledSequence < Half.FirstSequence)
        {
            Half.Logs.Add(entry.Log);
            Half.Remains.NoteRecords(SteadyMs + RecordAgeMsMax);
        }

        entry.Log.JournaledSequence = sequence;
    }

    private bool TryMakeDurable(JournalRound round)
    {
        _rounds.End(round);
        if (round.State == RoundState.Failed)
            _rounds.ThrowIfFailed();
        return round.State == RoundState.Durable;
    }

    private bool TryMakeRoom(long sizeBytes)
    {
        if (sizeBytes > halfBytes || Failure is not null)
            return false;
        _rounds.ThrowIfFailed();
        NoteFreedHalf();
        if (_file is null)
            Create();
        if (_rounds.IsEmpty || _newest?.NextStart is null)
            EndRounds();
        if (_rounds.HasGap)
            Restart();
        if (!_isGuarded)
        {
            _guard.Create();
            Place.WriteFormat();
            _isGuarded = true;
        }

        // The end of a half is left to the trailer.
        var roomBytes = halfBytes - Math.Min(halfBytes / 16, DataBytesMax) - _ledger.DueBytesMax;
        var usualBytes = Math.Min(roomBytes, CatchUpPace.UsualBytesOf(halfBytes, Half.Logs.Count));
        var neededBytes = NextPosition - Half.Start + sizeBytes;
        if (neededBytes <= usualBytes || !_otherIsFree || sizeBytes > roomBytes - JournalReceipt.SizeOf(0))
            return neededBytes <= roomBytes;

        // The new half's first receipt lists the last round, and that round may yet be refused.
        if (_newest is not null)
        {
            EndRounds();
            return TryMakeRoom(sizeBytes);
        }

        SwitchHalves();
        return true;
    }

    private void EndRounds()
    {
        _rounds.EndAll();
        _rounds.ThrowIfFailed();
        if (_newest is var (lane, _))
            _ledger.TakeLines(lane.Ledger);
        (_newest, _ledger.UnsyncedSequence) = (null, _rounds.DurableSequence);
    }

    private IFile SyncedFile()
    {
        EndRounds();
        return _file!;
    }

    private void Sync()
    {
        try
        {
            SyncedFile().FlushData();
        }
        catch (Exception failure)
        {
            _rounds.Fail(failure);
            throw;
        }
    }

    private void OpenAnotherLane()
    {
        try
        {
            _descriptors.Add(files.Open(FilePath, FileOpenMode.ReadWrite));
            _rounds.AddLane(new(_descriptors[^1], halfBytes, _descriptors.Count));
        }
        catch (Exception failure) when (failure is DiskException or OutOfMemoryException)
        {
            // The process has no descriptor or no memory to spare. The round then waits for a lane.
        }
    }

    // The lock is held until the round is durable, so the logs' earlier entries are copied before they are cut.
    private bool TryWriteForget(List<LogCommits> logs)
    {
        var round = new JournalRound();
        round.Entries.AddRange(logs.Select(log => new JournalRound.Entry(log, log.Set.DirectoryPath, Flush: null)));
        return TryPlan(round) && TryMakeDurable(round);
    }
}
