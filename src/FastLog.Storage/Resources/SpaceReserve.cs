using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>
/// Room for the little that must be written before anything can be freed: checkpoints, names, the metadata of a
/// deletion. A preallocated file that holds nothing. It is given up slice by slice when the disk is full, and filled
/// again once there is room; until it is whole, producers are refused, so what was given up is not theirs.
/// <para>Kafka looks at directories only and passes the file over. It may be deleted at any time.</para>
/// </summary>
internal sealed class SpaceReserve(IFileSystem files, string directory, long sizeBytes, ILogger logger)
{
    public const string FileName = "space-reserve";

    private const int SlicesCount = 64;

    private readonly Lock _lock = new();
    private readonly string _path = Path.Combine(directory, FileName);
    private long _sizeBytes = sizeBytes;
    private long _heldBytes;

    /// <summary>Whether nothing of it is given up.</summary>
    public bool IsWhole => Volatile.Read(ref _heldBytes) >= Volatile.Read(ref _sizeBytes);

    /// <summary>Whether there is nothing left to give up.</summary>
    public bool IsEmpty => Volatile.Read(ref _heldBytes) == 0;

    private long SliceBytes => Math.Max(1, _sizeBytes / SlicesCount);

    /// <summary>Refuses a write that would take the room that was given up.</summary>
    public void ThrowUnlessWhole()
    {
        if (!IsWhole)
        {
            throw new DiskException("fallocate", _path, DiskException.OutOfSpace);
        }
    }

    /// <summary>Takes as much of what is missing as the disk gives.</summary>
    public void Fill()
    {
        lock (_lock)
        {
            if (IsWhole)
            {
                return;
            }

            try
            {
                using var file = files.Open(_path, FileOpenMode.OpenOrCreate);
                FillSlices(file);
            }
            catch (DiskException failure) when (failure.IsOutOfSpace)
            {
            }
            catch (DiskException failure)
            {
                logger.LogWarning(
                    failure,
                    "Could not reserve emergency disk space in {Path}. If the disk fills up, "
                    + "even deleting data may fail",
                    directory);
                Volatile.Write(ref _sizeBytes, 0);
            }
        }
    }

    /// <summary>Gives some of it back to the disk; false when nothing was left.</summary>
    public bool TryGiveUp()
    {
        lock (_lock)
        {
            if (IsEmpty)
            {
                return false;
            }

            var left = Math.Max(0, _heldBytes - SliceBytes);
            try
            {
                using var file = files.Open(_path, FileOpenMode.ReadWrite);
                file.Truncate(left);
                Volatile.Write(ref _heldBytes, left);
                return true;
            }
            catch (DiskException)
            {
                // Somebody deleted it, or the disk is at its end, which others will find out.
                Volatile.Write(ref _heldBytes, 0);
                return false;
            }
        }
    }

    // From the start each time: what an earlier process left may have been copied since, and have holes.
    private void FillSlices(IFile file)
    {
        var held = 0L;
        try
        {
            held = TryAllocateWhole(file) ? _sizeBytes : 0;
            while (held < _sizeBytes)
            {
                var next = Math.Min(held + SliceBytes, _sizeBytes);
                file.Allocate(next);
                held = next;
            }
        }
        finally
        {
            // Also what a refused reservation took beyond it.
            file.Truncate(held);
            Volatile.Write(ref _heldBytes, held);
        }
    }

    // Only a disk that is nearly full needs a call for each slice.
    private bool TryAllocateWhole(IFile file)
    {
        try
        {
            file.Allocate(_sizeBytes);
            return true;
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            return false;
        }
    }
}
