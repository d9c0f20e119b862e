using System.Buffers;
using FastLog.Platform;
using FastLog.Records;
using FastLog.Storage.Directories;

namespace FastLog.Storage;

/// <summary>
/// A log on its way into another directory of the node (KIP-113): a copy that is filled while the log itself is read
/// and written as ever, and takes its place once it has all of it.
/// <para>Lifecycle: made by <see cref="LogDirectory.BeginMove"/>, then <see cref="Copy"/> until <see cref="IsNear"/>,
/// then <see cref="TakePlace"/>; or <see cref="Cancel"/>. What a stop leaves is found by
/// <see cref="LogDirectory.ArrivingPartitions"/>, and begun anew. The log is not compacted meanwhile: a tombstone that
/// goes before it is copied would let its record live on.</para>
/// <para>Concurrency: one thread copies and ends the move. All may ask how far it is.</para>
/// </summary>
public sealed class FutureLog
{
    // What is left when the log's own lock is taken is copied in such runs.
    private const int RunBytesMax = 1024 * 1024;

    private readonly ArrivingLogs _arriving;
    private readonly Lock _cutLock = new();
    private readonly SegmentStore _store;
    private readonly PartitionLog _copy;
    private long _cutAt = long.MaxValue;
    private long _roundEnd;
    private long _roundBytes;
    private bool _holdsCleaning;
    private bool _hasEnded;

    internal FutureLog(PartitionLog current, ArrivingLogs arriving, SegmentStore store, LoadedLog empty)
    {
        Current = current;
        _arriving = arriving;
        _store = store;

        // Nobody waits for a record of the copy: it is synced once, when it takes its place.
        var config = current.Config with { FlushMessages = long.MaxValue };
        _roundEnd = current.LogEndOffset;
        _copy = new PartitionLog(new FutureHome(Destination), current.Partition, current.TopicId, store, config, empty);
        current.Set.OnCut = NoteCut;
    }

    /// <summary>The log that is moving, where it is served.</summary>
    public PartitionLog Current { get; }

    /// <summary>Where it goes.</summary>
    public LogDirectory Destination => _arriving.Destination;

    /// <summary>Bytes copied that are still kept.</summary>
    public long SizeInBytes => _copy.SizeInBytes;

    /// <summary>How many offsets the copy is behind.</summary>
    public long OffsetLag => Math.Max(0, Current.LogEndOffset - _copy.LogEndOffset);

    /// <summary>Whether what came since the copy last had all is little enough to hold up appends for.</summary>
    public bool IsNear { get; private set; }

    /// <summary>The folder that the copy lies in.</summary>
    internal string DirectoryPath => _store.Directory;

    /// <summary>Whether a failure left open which of the two logs a start will find.</summary>
    internal bool IsInDoubt { get; private set; }

    /// <summary>Copies the next batches.</summary>
    /// <param name="bytesMax">About how many bytes; one batch at least.</param>
    /// <returns>Bytes copied; 0 when the copy has all, null while a compaction or a cut of the log has to end
    /// first.</returns>
    /// <exception cref="LogUnavailableException">One of the two directories is offline, or the log was
    /// deleted.</exception>
    /// <exception cref="LogCorruptException">The log has damaged records: it stays where it is.</exception>
    /// <exception cref="DiskException">The other directory is full; it may be tried again.</exception>
    public int? Copy(int bytesMax)
    {
        if (!_holdsCleaning && !(_holdsCleaning = Current.Compaction.TryBegin()))
        {
            return null;
        }

        FollowCuts();
        var copied = CopyRun(bytesMax);
        _copy.WriteBack();
        _roundBytes += copied ?? 0;
        if (_copy.LogEndOffset >= _roundEnd)
        {
            // Each round copies what came during the one before, so rounds get shorter.
            IsNear = _roundBytes <= RunBytesMax;
            (_roundEnd, _roundBytes) = (Current.LogEndOffset, 0);
        }

        return copied;
    }

    /// <summary>Syncs what was copied, so that little is left to sync when appends wait.</summary>
    /// <exception cref="DiskException">The directory has failed.</exception>
    public void Sync()
    {
        try
        {
            _copy.Commits.SyncFiles();
        }
        catch (DiskException failure)
        {
            ((ILogHome)Destination).Fail(failure);
            throw;
        }
    }

    /// <summary>
    /// The copy gets what it lacks and takes the log's place; whoever holds the <see cref="PartitionLog"/> goes on with
    /// it and notices nothing. Appends wait meanwhile, so most of it should be copied before. The old folder goes.
    /// </summary>
    /// <exception cref="LogUnavailableException">One of the two directories is offline, or the log was
    /// deleted.</exception>
    /// <exception cref="LogCorruptException">The log has damaged records: it stays where it is.</exception>
    /// <exception cref="DiskException">The other directory is full or failed, and the log is where it was.</exception>
    public void TakePlace()
    {
        Invariant.Check(_holdsCleaning, "a log is copied before its copy takes its place");
        _arriving.Adopt(this);
        End();
    }

    /// <summary>Gives the move up: the copy goes.</summary>
    public void Cancel()
    {
        if (!_hasEnded)
        {
            End();
            _copy.Abandon();
            _arriving.Remove(this);
        }
    }

    /// <summary>Copies no more, and leaves the folder there: the next start finds it and begins anew.</summary>
    public void Leave()
    {
        if (!_hasEnded)
        {
            End();
            _copy.Abandon();
            _arriving.Forget(this);
        }
    }

    /// <summary>Has the log go on in the files of this copy.</summary>
    /// <exception cref="DiskException">Nothing changed, unless <see cref="IsInDoubt"/>.</exception>
    internal void Switch() => LogSwitch.Move(Current, Destination, Complete, () => IsInDoubt);

    // What was copied from the offset on may be other records now.
    private void NoteCut(long offset)
    {
        lock (_cutLock)
        {
            _cutAt = Math.Min(_cutAt, offset);
        }
    }

    // Makes the copy whole, gives its folder the log's name, and hands its files over. The log's locks are held.
    private SegmentSet Complete()
    {
        FollowCuts();
        while (CopyRun(RunBytesMax) > 0)
        {
        }

        LogSwitch.EndAt(_copy, Current.LogEndOffset);
        _copy.AdvanceLogStart(Current.LogStartOffset);
        Invariant.Check(_copy.LogEndOffset == Current.LogEndOffset, "a copy ends where its log does");
        Invariant.Check(_copy.LogStartOffset == Current.LogStartOffset, "a copy starts where its log does");
        LogSwitch.StoreAll(_copy);
        if (_copy.Damage.Offset is not null)
        {
            throw new LogCorruptException(_store.Directory, "the copy was truncated while it was written");
        }

        LogSwitch.WriteAids(Current, _store);
        Destination.Checkpoints.Adopt(Current.Set);
        Rename();
        return LogSwitch.HandOver(_copy);
    }

    private void Rename()
    {
        var path = Path.Combine(Destination.DirectoryPath, Current.Partition.ToString());
        IsInDoubt = true;
        try
        {
            _arriving.RenameDurably(_store.Directory, path);
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            IsInDoubt = false;
            throw;
        }

        _store.Directory = path;
        IsInDoubt = false;
    }

    private void FollowCuts()
    {
        long cutAt;
        lock (_cutLock)
        {
            (cutAt, _cutAt) = (_cutAt, long.MaxValue);
        }

        if (cutAt < _copy.LogEndOffset)
        {
            _copy.TruncateTo(cutAt);
        }
    }

    // Null when a cut of the log came between, which is not over yet.
    private int? CopyRun(int bytesMax)
    {
        while (true)
        {
            var cutsCount = Current.Set.CutsCount;
            var from = _copy.LogEndOffset;
            var read = Current.Read(from, bytesMax, upperBoundOffset: long.MaxValue, atLeastOneBatch: true);
            if (read.Status == ReadStatus.Ok)
            {
                return read.SizeInBytes == 0 ? 0 : CopyRegion(read, cutsCount);
            }

            if (read.Status != ReadStatus.OutOfRange)
            {
                throw read.Status == ReadStatus.Corrupt
                    ? new LogCorruptException(Current.DirectoryPath, 0, $"records from offset {from} on are damaged")
                    : new LogUnavailableException(Current.Partition);
            }

            // Deleted before it was copied; or the log was cut just now, which the next look tells.
            _copy.TruncateFullyAndStartAt(Current.LogStartOffset);
        }
    }

    private int? CopyRegion(in ReadResult read, long cutsCount)
    {
        var size = read.SizeInBytes;
        var buffer = ArrayPool<byte>.Shared.Rent(size);
        try
        {
            if (!TryRead(read, buffer.AsSpan(0, size), cutsCount))
            {
                return null;
            }

            var records = new ReadOnlySequence<byte>(buffer, 0, size);
            var isHeader = RecordBatchHeader.TryRead(records, out var first);
            Invariant.Check(isHeader, "a read begins with a batch");
            if (first.BaseOffset < _copy.LogEndOffset)
            {
                // The log starts inside of a batch, and batches are whole.
                Invariant.Check(_copy.LogStartOffset == _copy.LogEndOffset, "only the first batch may begin before");
                _copy.TruncateFullyAndStartAt(first.BaseOffset);
            }

            var appended = _copy.Append(records, AppendOrigin.Replication, leaderEpoch: -1);
            _copy.AgeCopies(Current.TellAppendTimes(first.BaseOffset, long.MaxValue), long.MaxValue);
            return appended.Error switch
            {
                AppendError.None => size,
                AppendError.NoSpace => throw new DiskException("pwrite", _store.Directory, DiskException.OutOfSpace),
                AppendError.StorageError => throw new LogUnavailableException(Current.Partition),
                _ => throw new LogCorruptException(
                    Current.DirectoryPath, read.Position, $"offset {first.BaseOffset}: {appended.Message}"),
            };
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private bool TryRead(in ReadResult read, Span<byte> records, long cutsCount)
    {
        try
        {
            read.ReadInto(records);
            return true;
        }
        catch (DiskException failure)
        {
            return Current.Set.CutsCount != cutsCount
                ? false
                : throw new LogCorruptException(failure.Path, read.Position, failure.Message);
        }
    }

    private void End()
    {
        _hasEnded = true;
        Current.Set.OnCut = null;
        if (_holdsCleaning)
        {
            _holdsCleaning = false;
            Current.Compaction.End();
        }
    }

    /// <summary>
    /// The directory as the copy sees it: its checkpoints and its flusher are for logs that are served, and one of the
    /// same name may be made while the copy is on its way out.
    /// </summary>
    private sealed class FutureHome(ILogHome directory) : ILogHome
    {
        public DirectoryCheckpoints? Checkpoints => null;

        public bool IsOffline => directory.IsOffline;

        public void MarkDirty(LogCommits log)
        {
        }

        public void SyncNames()
        {
        }

        // Perhaps under the lock of the log that moves.
        public void Fail(Exception failure) => NodeEnvironment.Current.Queue(directory.Fail, failure);

        public void Halt(Exception failure) => directory.Halt(failure);

        // Only the move's own work may touch the copy, so its appends roll it.
        public void RollLater(LogRolls log, long atMs)
        {
        }

        public void ForgetJournaled(LogCommits log)
        {
        }
    }
}
