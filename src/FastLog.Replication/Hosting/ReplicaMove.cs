using FastLog.Protocol;
using FastLog.Records;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Partitions;

/// <summary>
/// The steps of one replica's way into another log directory. It is copied, the controller is told when the copy has
/// nearly all, and the copy takes its place once the metadata says so. In this order no crash leaves the only whole log
/// where nobody looks for it. Steps run one at a time, on a thread that may wait for both disks.
/// </summary>
/// <param name="replica">What moves.</param>
/// <param name="destination">Where it goes.</param>
/// <param name="replicas">The replicas of this broker.</param>
/// <param name="store">Where they lie.</param>
/// <param name="onPlaced">Has the controller told where replicas lie, or are about to.</param>
/// <param name="logger">Where the move is told.</param>
internal sealed class ReplicaMove(
    Replica replica,
    LogDirectory destination,
    ReplicaRegistry replicas,
    ReplicaStore store,
    Action onPlaced,
    ILogger logger)
{
    private const int RunBytesMax = 1024 * 1024;

    private FutureLog? _copy;
    private bool _isAnnounced;

    public Replica Replica => replica;

    public LogDirectory Destination => destination;

    public TopicPartition Partition => replica.Log.Partition;

    /// <summary>Whether a stop has interrupted it, so that the controller may have been told.</summary>
    public bool IsResumed { get; init; }

    /// <summary>Has NONE once a start would find the move, or else why it cannot begin.</summary>
    public TaskCompletionSource<ErrorCode> Begun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Is given when the replica is to lie elsewhere after all.</summary>
    public TaskCompletionSource TurnedBack { get; } = BackgroundWork.OnPool.NewSignal();

    public bool IsCopying => _copy is not null;

    public bool IsWanted => !TurnedBack.Task.IsCompleted && replicas.IsHosted(replica);

    /// <summary>Makes the copy's folder, unless the destination has yet to delete an earlier log of the name.</summary>
    public void Begin()
    {
        try
        {
            if (!TryHolding([destination], () => _copy = destination.BeginMove(replica.Log)))
            {
                return;
            }

            logger.LogInformation(
                "Moving {Partition} to log directory {Directory}: {Bytes} bytes to copy",
                replica,
                destination.DirectoryPath,
                replica.Log.SizeInBytes);
            if (IsResumed && replicas.IsRecordedIn(replica, destination.DirectoryId))
            {
                Announce(destination);
            }

            Begun.SetResult(ErrorCode.None);
        }
        catch (Exception failure) when (failure is IOException or LogUnavailableException)
        {
            logger.LogWarning(
                "{Partition} cannot move to {Directory}: {Problem}",
                replica,
                destination.DirectoryPath,
                failure.Message);
            Begun.SetResult(ErrorCode.KafkaStorageError);
        }
    }

    /// <summary>Copies a run, and ends the move if it can.</summary>
    /// <returns>The bytes copied; 0 when the move waits for something.</returns>
    public int Advance(LogDirectory source)
    {
        try
        {
            // A run is read and written before the next one begins. So it needs no turn, in which it would keep others
            // from one disk while the other one hangs.
            var runBytes = Math.Min(PieceBytesOf(source), PieceBytesOf(destination));
            var copiedBytes = _copy!.Copy(runBytes) ?? 0;
            if (_copy.IsNear)
            {
                Finish(_copy, source);
            }

            return copiedBytes;
        }
        catch (LogCorruptException damage)
        {
            logger.LogError("{Partition} is not moved, because its log is damaged: {Problem}", replica, damage.Message);
            GiveUp(keepsFolder: false);
        }
        catch (LogUnavailableException) when (!IsWanted)
        {
            GiveUp(keepsFolder: false);
        }
        catch (LogUnavailableException)
        {
            logger.LogWarning("{Partition} is not moved: a log directory is offline", replica);
            GiveUp(keepsFolder: true);
        }
        catch (DiskException failure)
        {
            // A full disk may have room again later; one that failed is offline by now.
            logger.LogDebug(
                failure,
                "A disk error interrupted the move of {Partition} to another log directory; the broker will retry",
                replica);
        }

        return 0;
    }

    /// <summary>Ends the copying. The next start goes on with a move that is still wanted.</summary>
    public void Interrupt()
    {
        if (IsWanted)
        {
            _copy!.Leave();
        }
        else
        {
            GiveUp(keepsFolder: false);
        }
    }

    /// <summary>Ends a move whose state is in doubt. Its folder stays for the next start to judge.</summary>
    public void Abandon()
    {
        if (IsCopying)
        {
            GiveUp(keepsFolder: true);
        }
    }

    private static int PieceBytesOf(LogDirectory directory) =>
        directory.Disk.Device is { HasCommits: true } device
            ? Math.Min(RunBytesMax, device.Plan.PieceBytes)
            : RunBytesMax;

    private void Finish(FutureLog copy, LogDirectory source)
    {
        if (!replicas.IsRecordedIn(replica, destination.DirectoryId))
        {
            Announce(destination);
            return;
        }

        copy.Sync();
        if (TryHolding([source, destination], TakePlace))
        {
            _copy = null;

            // A move that was turned back before may have left an older word under way.
            onPlaced();
            logger.LogInformation("{Partition} has moved to {Directory}", replica, destination.DirectoryPath);
        }

        void TakePlace()
        {
            copy.TakePlace();
            replicas.TryChange(replica, () => store.MoveTo(Partition, destination));
        }
    }

    // Storage goes by names. Should the replica be deleted meanwhile, these directories delete it after the step, and
    // only then make another log of its name.
    private bool TryHolding(LogDirectory[] directories, Action step)
    {
        var isHeld = false;
        replicas.TryChange(replica, () => isHeld = store.TryHold(Partition, directories));
        if (isHeld)
        {
            try
            {
                step();
            }
            finally
            {
                store.Release(Partition, directories);
            }
        }

        return isHeld;
    }

    private void GiveUp(bool keepsFolder)
    {
        if (keepsFolder)
        {
            _copy!.Leave();
        }
        else
        {
            _copy!.Cancel();
        }

        _copy = null;
        Announce(null);
    }

    private void Announce(LogDirectory? directory)
    {
        if (_isAnnounced != (directory is not null))
        {
            _isAnnounced = !_isAnnounced;
            replicas.TryChange(replica, () => store.Announce(Partition, directory));
            onPlaced();
        }
    }
}
