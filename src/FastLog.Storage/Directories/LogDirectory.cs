using System.Collections.Concurrent;
using FastLog.Platform;
using FastLog.Platform.Sharing;
using FastLog.Storage.Directories;
using FastLog.Storage.Flushing;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>
/// One directory of log.dirs: its lock, its identity, its checkpoints, its logs and the flusher that syncs for them.
/// <para>Lifecycle: <see cref="Open"/>, then logs by <see cref="CreateOrOpen"/>, then DisposeAsync, which writes the
/// clean-shutdown marker if all went well. A failed write or sync takes the whole directory offline, for good.</para>
/// <para>Concurrency: all members may be called from any thread. Logs are opened side by side: each partition has a lock
/// (of a few that all share), under which it is opened, deleted or set aside. Checkpoints that a deletion must not cross
/// are written under one lock of the directory, taken after it.</para>
/// </summary>
public sealed partial class LogDirectory : IAsyncDisposable, ILogHome
{
    /// <summary>The file that a clean stop leaves. Without it, the next start recovers the logs.</summary>
    public const string CleanShutdownFileName = CleanShutdownFile.Name;

    /// <summary>The folder that stops Kafka while the commit journal may hold records that the segments lack.</summary>
    public const string JournalGuardName = JournalGuard.Name;

    private const string LockName = ".lock";
    private const int PartitionLocksCount = 64;

    private readonly IFileSystem _files;
    private readonly ILogger _logger;
    private readonly DirectoryResources _resources;
    private readonly LogDirectoryOptions _options;
    private readonly IDisposable _directoryLock;
    private readonly CommitJournal? _journal;
    private readonly GroupCommitFlusher _flusher;
    private readonly ArrivingLogs _arriving;
    private readonly DirectoryRepair _repair;
    private readonly ConcurrentDictionary<TopicPartition, PartitionLog> _logs = new();
    private readonly ConcurrentDictionary<TopicPartition, Guid?> _unopened = new();

    // Logs whose journaled records the start could not write. They stay closed until the next start does.
    private ConcurrentDictionary<TopicPartition, DiskException> _unreplayed = [];

    private readonly Lock[] _partitionLocks = [.. Enumerable.Range(0, PartitionLocksCount).Select(_ => new Lock())];
    private readonly Lock _changeLock = new();
    private readonly Lock _rootLock = new();
    private Exception? _failure;
    private DiskException? _rootFailure;
    private bool _rootIsDirty;
    private bool _isDisposed;
    private long _deletedSegmentsCount;

    private LogDirectory(
        string path,
        LogDirectoryOptions options,
        IFileSystem files,
        TimeProvider time,
        ILogger logger,
        IDisposable directoryLock,
        bool startsThreads)
    {
        DirectoryPath = path;
        Disk = new DiskExecutor(path)
        {
            StartsThreads = startsThreads,
            Device = new(time, options.DiskSettings, startsThreads ? new CoreGauge() : null),
        };
        using var access = Disk.Borrow();
        _options = options;
        var openFiles = new OpenSegmentFiles(
            options.OpenFilesMax > 0 ? options.OpenFilesMax : OpenFilesLimit.ForSegments(), CatchUpSoon, FailAnywhere);
        _files = files = new RoomMakingFileSystem(new OwnedFileSystem(files, Disk), openFiles.MakeRoom);
        _logger = logger;
        _resources = new DirectoryResources(Disk, options, files, time, logger, () => IsOffline)
        {
            OpenFiles = openFiles,
            Writeback = new Writeback(Disk, options.WritebackStepBytes, Fail),
        };
        Disk.Device.HasLookback = _resources.TailCache?.HasLookback == true;
        Checkpoints = new DirectoryCheckpoints(path, _resources);
        DiskLimit = new KnownDiskLimit(new DiskLimitFile(files, path), Disk.Device);
        Kept = new KeptLogs(path, _resources);
        _arriving = new ArrivingLogs(this, _resources);
        _repair = new DirectoryRepair(this, _resources);
        _directoryLock = directoryLock;
        _journal = options.CommitJournalBytes > 0
            ? new CommitJournal(files, path, options.CommitJournalBytes / 2, time)
            : null;
        var batch = new DiskBatch(Disk, startsThreads ? options.SyncThreadsMax : 1);
        _flusher = new GroupCommitFlusher(this, _resources, _journal, batch, Fail);
        _journal?.OnHalfFull = (number, logs) =>
            _flusher.Enqueue(CatchUp.OfHalf(logs, startsThreads, () => FreeHalf(number)));
        _journal?.UseReserve = Space.UseReserve;
        _journal?.OnAbandoned = ReportAbandonedJournal;
    }

    /// <summary>Raised once, on the thread that met the failure, after all logs' listeners were told.</summary>
    public event Action<Exception>? OnOffline;

    /// <summary>The directory.</summary>
    public string DirectoryPath { get; }

    /// <summary>directory.id of meta.properties.</summary>
    public Guid DirectoryId { get; private set; }

    /// <summary>Whether the last stop left the clean-shutdown marker: then opening logs reads no records.</summary>
    public bool WasCleanShutdown => Checkpoints.WasCleanShutdown;

    /// <summary>
    /// The broker epoch that the last clean stop noted; -1 when it did not, or when the logs cannot be held against what
    /// that stop noted of their ends.
    /// </summary>
    public long PreviousBrokerEpoch { get; private set; } = -1;

    /// <summary>The broker epoch to note at a clean stop.</summary>
    public long BrokerEpoch { get; set; } = -1;

    /// <summary>
    /// Ms after which an idle producer is forgotten when a log is opened; at first <see cref="LogDirectoryOptions.ProducerIdExpirationMs"/>.
    /// </summary>
    public long ProducerIdExpirationMs
    {
        get => _resources.ProducerIdExpirationMs;
        set => _resources.ProducerIdExpirationMs = value;
    }

    /// <summary>Whether a failure has taken the directory out of service.</summary>
    public bool IsOffline => Volatile.Read(ref _failure) is not null;

    /// <summary>The failure that took the directory out of service; null when none did.</summary>
    public Exception? Failure => Volatile.Read(ref _failure);

    /// <summary>The open logs.</summary>
    public ICollection<PartitionLog> Logs => _logs.Values;

    /// <summary>Group commits and logs synced in them since the directory was opened.</summary>
    public (long RoundsCount, long FlushesCount) FlushCounts => (_flusher.RoundsCount, _flusher.FlushesCount);

    /// <summary>The flusher, for metrics.</summary>
    internal GroupCommitFlusher Flusher => _flusher;

    /// <summary>How the commits have lately loaded the device.</summary>
    internal CommitLoad CommitLoad => Disk.Device.CommitLoad;

    /// <summary>Why the directory has given up the journal on its own device; null when it has not.</summary>
    public Exception? JournalFailure => _journal?.Failure;

    /// <summary>The clock, for metrics.</summary>
    internal TimeProvider Time => _resources.Time;

    /// <summary>Segments that retention has let go since the directory was opened.</summary>
    public long DeletedSegmentsCount => Volatile.Read(ref _deletedSegmentsCount);

    /// <summary>Open files of segments; see <see cref="LogDirectoryOptions.OpenFilesMax"/>.</summary>
    public int OpenFilesCount => _resources.OpenFiles.Count;

    /// <summary>Memory that the tail cache takes; see <see cref="LogDirectoryOptions.AppendBufferBytes"/>.</summary>
    public long AppendBufferUsedBytes => _resources.TailCache?.UsedBytes ?? 0;

    /// <inheritdoc cref="Gathering.TailCache.CachedSeconds"/>
    public long CachedSeconds => _resources.TailCache?.CachedSeconds ?? 0;

    /// <summary>How full the disk is.</summary>
    public DirectorySpace Space => _resources.Space;

    /// <summary>How often a write was refused for lack of space.</summary>
    public long NoSpaceCount => Space.RefusalsCount;

    internal DirectoryCheckpoints Checkpoints { get; }

    /// <summary>The threads that may wait for this directory and its journal.</summary>
    public DiskExecutor Disk { get; }

    internal KnownDiskLimit DiskLimit { get; }

    /// <summary>The folder of log.flush.journal.dir that was in use at the start; null for none.</summary>
    public string? JournalFolder { get; private set; }

    /// <summary>Takes a snapshot, without waiting for the disk.</summary>
    public DirectoryLoad ReadLoad() =>
        DirectoryLoad.Read(_flusher, Disk.Device, DiskLimit) with { CachedSeconds = CachedSeconds };

    /// <summary>Takes what the settings say of the disk, without waiting for it.</summary>
    public void ConfigureDisk(DiskLimit limit, int latencyMsMax)
    {
        DiskLimit.Configure(limit);
        Disk.Device.BoundLatency(latencyMsMax);
    }

    /// <summary>Whether the file of a journal that is needed has gone from its folder.</summary>
    /// <exception cref="DiskException">A device does not say.</exception>
    public bool HasLostJournalFile() =>
        new JournalGuard(_files, DirectoryPath).Exists && _journal?.Place is { Folder: not null, Exists: false };

    /// <summary>Size and free space of the file system under <see cref="JournalFolder"/>.</summary>
    /// <exception cref="DiskException">The device does not say.</exception>
    public DiskSpace MeasureJournalSpace() => _files.SpaceOf(JournalFolder!);

    DirectoryCheckpoints ILogHome.Checkpoints => Checkpoints;

    /// <summary>Takes the directory: lock, identity, checkpoints; made when missing. Logs are not opened yet.</summary>
    /// <exception cref="LogDirectoryException">In use by another process, or of another node or cluster.</exception>
    /// <exception cref="CheckpointFormatException">A file in it is damaged.</exception>
    /// <exception cref="DiskException">The disk failed.</exception>
    public static LogDirectory Open(
        string path, LogDirectoryOptions options, IFileSystem files, TimeProvider time, ILogger logger) =>
        OpenWith(path, options, files, time, logger, startsFlusher: true);

    /// <summary>Without a flusher's thread nothing becomes durable until <see cref="RunFlusher"/>: one seed, one order.</summary>
    internal static LogDirectory OpenWith(
        string path, LogDirectoryOptions options, IFileSystem files, TimeProvider time, ILogger logger, bool startsFlusher)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(files);
        ArgumentNullException.ThrowIfNull(time);
        ArgumentNullException.ThrowIfNull(logger);
        if (!files.DirectoryExists(path))
        {
            files.CreateDirectory(path);
            files.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(path)) ?? path);
        }
        IDisposable directoryLock = TakeLock(path, files);
        try
        {
            var directory = new LogDirectory(path, options, files, time, logger, directoryLock, startsFlusher);
            directory.LoadOrRelease();
            if (startsFlusher)
                directory._flusher.Start();
            return directory;
        }
        catch
        {
            directoryLock.Dispose();
            throw;
        }
    }

    /// <summary>For how long the running group commit has lasted; 0 while none runs.</summary>
    public long CommitMs => _flusher.RoundMs;

    internal void RunFlusher() => _flusher.RunWaiting();

    internal void StopFlusher()
    {
        _flusher.Stop();
        _resources.Writeback.Stop();
    }

    /// <summary>Null if the directory keeps none.</summary>
    internal CommitJournal? Journal => _journal;

    internal void RunCatchUp() => _flusher.RunCatchUp();

    internal void RunWriteback() => _resources.Writeback.RunWaiting();

    private void LoadOrRelease()
    {
        using var access = Disk.Borrow();
        try
        {
            Load();
        }
        catch
        {
            Space.Removal.Dispose();
            _journal?.Dispose();
            Disk.Close();
            throw;
        }

        // The first figure for those who must not ask the disk.
        _ = Space.Lacks(0);
        Disk.Start();
    }

    private void Load()
    {
        CheckJournal(DirectoryPath, _options, _files);
        _canSyncAll = ISyncAllDoubts.CanSyncAll(_files, DirectoryPath);
        Identify();
        if (_options.WasEmptied)
        {
            Checkpoints.StoredLogs.MarkUnknown();
        }

        foreach (string path in _files.HideSecrets(DirectoryPath))
        {
            _logger.LogWarning(
                "Other users can read {Path}, which may hold passwords: run 'chmod o-rwx' on it as its owner", path);
        }

        RemoveLeftovers();
        DiskLimit.Load(_options.DiskLimit);
        Space.Reserve.Fill();
        foreach (string name in _files.ListDirectories(DirectoryPath))
        {
            if (TopicPartition.TryParse(name, out TopicPartition partition))
                _unopened[partition] = null;
        }
        Checkpoints.Load(_unopened.ContainsKey);
        Checkpoints.AppendTimes.Load(_unopened.Keys, Checkpoints.RecoveryPoints);
        if (WasCleanShutdown)
        {
            PreviousBrokerEpoch = Checkpoints.RecoveryPoints.WasWhole ? Checkpoints.CleanShutdown.ReadOrEmpty() : -1;
            // Gone before anything is changed: from here on only an orderly stop is a clean one.
            Checkpoints.CleanShutdown.Delete();
        }
        else
        {
            // The process before may have been stopped before it synced the name of a log that is found here now, and what is
            // found counts as durable.
            _files.SyncDirectory(DirectoryPath);
            SyncFoundLogs();
            foreach (var partition in _unopened.Keys.OrderBy(PathOf, StringComparer.Ordinal))
            {
                var isSynced = _foundSynced.ContainsKey(partition);
                CachedPages.ReconcileLog(_files, PathOf(partition), Checkpoints.RecoveryPoints[partition], isSynced);
            }

            // Also when this directory keeps no journal any more: the one before it may have.
            Space.UseReserve(() =>
            {
                var replay = new JournalReplay(_files, DirectoryPath, Checkpoints, _logger);
                replay.Run(_unopened.Keys);
                _unreplayed = new(replay.Refusals);
            });
        }

        var place = _journal?.Place ?? new JournalPlace(_files, DirectoryPath);

        // Nothing in it counts any more, and it may hold erased records. The first commit makes a new one. A disk that
        // was full before it had a reserve gets one out of its space.
        place.Delete();
        Space.Reserve.Fill();

        // A guard that stands for kept entries could not tell whether a journal outside was made, or is lost.
        var staysInside = _journal is null || new JournalGuard(_files, DirectoryPath).Exists;
        Space.UseReserve(() => place.MoveTo(staysInside ? null : _options.JournalDirectory));
        JournalFolder = place.Folder;
        _journal?.CreateIfGuarded();
    }

    private void Identify()
    {
        MetaProperties? found = ReadIdentity(DirectoryPath, _options, _files);
        if (found is null || found.DirectoryId == Guid.Empty || _options.ReplacesDirectoryId)
        {
            found = new MetaProperties(
                _options.ClusterId, _options.NodeId, _options.NewDirectoryId ?? NodeEnvironment.Current.NewId());
            found.Write(_files, DirectoryPath);
        }
        DirectoryId = found.DirectoryId;
    }

    private void RemoveLeftovers()
    {
        foreach (string name in _files.ListDirectories(DirectoryPath))
        {
            if (DeletedDirectoryName.Matches(name) && !Kept.TryLoad(name))
                TryRemove(name, _files.DeleteDirectory);
        }
        foreach (string name in _files.ListFiles(DirectoryPath))
        {
            if (name.EndsWith(SideFile.TemporarySuffix, StringComparison.Ordinal))
                TryRemove(name, _files.DeleteFile);
        }
    }

    private void TryRemove(string name, Action<string> remove)
    {
        try
        {
            remove(Path.Combine(DirectoryPath, name));
        }
        catch (DiskException refusal) when (refusal.IsRefused)
        {
            _logger.LogWarning(
                "{Problem}. The broker could not delete this leftover file or folder, and leaves it in place",
                refusal.Message);
        }
    }

    internal void SyncRootIfDirty()
    {
        // Whoever comes second waits: it may only go on once the names are synced.
        lock (_rootLock)
        {
            if (_rootFailure is { } failure)
            {
                throw new DiskException(failure.Operation, failure.Path, failure.ErrorNumber, failure);
            }

            if (!_rootIsDirty)
                return;
            try
            {
                _files.SyncDirectory(DirectoryPath);
                _rootIsDirty = false;
            }
            catch (DiskException failed) when (!failed.IsRefused && !failed.IsOutOfDescriptors)
            {
                _rootFailure = failed;
                throw;
            }
        }
    }
}
