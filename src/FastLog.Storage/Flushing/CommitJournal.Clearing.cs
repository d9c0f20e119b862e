using System.Buffers;
using FastLog.Storage.Flushing;

namespace FastLog.Storage;

/// <content>
/// Overwriting old records, so that the journal does not keep what the segments have lost. A busy journal does that by
/// its own rounds. Otherwise the half with old records is begun again, which voids them, and zeros follow.
/// </content>
internal sealed partial class CommitJournal
{
    /// <summary>For how long the journal's own rounds may overwrite a record. Within ten minutes it is gone.</summary>
    public const long RecordAgeMsMax = 8 * 60 * 1000;

    // A commit may wait behind one piece. The largest journal takes half a minute at one call a second.
    private const int PieceBytesMax = 256 * 1024;
    private const int CallsPerHalf = 16;

    // Held while a piece is written. It follows the journal's lock, which is free meanwhile.
    private readonly Lock _pieceLock = new();
    private (JournalHalf Half, long Start)? _piece;

    private long SteadyMs => (long)time.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>Makes all records that it has now due for <see cref="ClearOld"/> after a delay at the latest.</summary>
    public void HurryClearing(long delayMs)
    {
        lock (_lock)
        {
            Array.ForEach(_halves, half => half.Remains.Hurry(SteadyMs + delayMs));
        }
    }

    /// <summary>Overwrites some of the records that are due. One caller at a time, once a second.</summary>
    /// <returns>How many bytes it has written.</returns>
    /// <exception cref="DiskException">The disk failed, or is so full that the call must be repeated.</exception>
    public long ClearOld()
    {
        var writtenBytes = 0L;
        UseDevice(() =>
        {
            try
            {
                if (TryLeaveDueHalf())
                {
                    writtenBytes = ZeroDuePieces();
                    return;
                }
            }
            catch (DiskException failure)
                when (failure.IsOutOfSpace || failure.IsRefused || failure.IsNotFound || failure.IsOutOfDescriptors)
            {
                // The file cannot be overwritten, but it can be deleted.
            }

            UseReserve(Discard);
        });
        return writtenBytes;
    }

    /// <summary>False when the disk has no space for that.</summary>
    private bool TryLeaveDueHalf()
    {
        lock (_lock)
        {
            NoteFreedHalf();
            if (_file is null || !_otherIsFree || !_halves.Any(half => half.Remains.IsPresentUseDue(SteadyMs)))
            {
                return true;
            }

            EndRounds();
            if (_rounds.HasGap)
            {
                return false;
            }

            // A round must follow, or the half's first entry would be the only proof that the zeros are no damage.
            SwitchHalves();
            var round = new JournalRound();
            return TryPlan(round) && TryMakeDurable(round);
        }
    }

    private long ZeroDuePieces()
    {
        lock (_lock)
        {
            if (FindDuePiece() is null)
            {
                return 0;
            }
        }

        // A descriptor of its own, for the same reason as a lane's.
        using var file = files.Open(FilePath, FileOpenMode.ReadWrite);
        var zeros = AlignedMemory.Allocate(Math.Min(PieceBytesMax, halfBytes)).Span;
        zeros.Clear();
        var writtenBytes = 0L;
        while (writtenBytes <= halfBytes / CallsPerHalf && ZeroDuePiece(file, zeros) is > 0 and var sizeInBytes)
        {
            writtenBytes += sizeInBytes;
        }

        file.FlushData();
        return writtenBytes;
    }

    private int ZeroDuePiece(IFile file, ReadOnlySpan<byte> zeros)
    {
        JournalRemains.Use use;
        long start;
        int sizeInBytes;
        lock (_lock)
        {
            if (FindDuePiece() is not { } due)
            {
                return 0;
            }

            (use, start, _piece) = (due.Use, due.Start, (due.Half, due.Start));
            sizeInBytes = (int)(use.End - start);
            _pieceLock.Enter();
        }

        try
        {
            file.WriteDirect(start, ReadOnlySequence<byte>.Empty, zeros[..sizeInBytes]);
        }
        finally
        {
            _pieceLock.Exit();
        }

        lock (_lock)
        {
            (use.End, _piece) = (start, null);
        }

        return sizeInBytes;
    }

    private (JournalHalf Half, JournalRemains.Use Use, long Start)? FindDuePiece()
    {
        foreach (var half in _halves)
        {
            if (_file is not null && half.Remains.FindDuePiece(SteadyMs, PieceBytesMax) is var (use, start))
            {
                return (half, use, start);
            }
        }

        return null;
    }

    // Zeros that are on their way to that place must not arrive after the entries.
    private void ClaimUpTo(JournalHalf half, long end)
    {
        if (_piece is { } piece && piece.Half == half && end > piece.Start)
        {
            _pieceLock.Enter();
            _pieceLock.Exit();
        }

        half.Remains.NoteWrite(end);
    }

    // It needs no space, and frees some. The next commit makes a new file if there is room.
    private void Discard()
    {
        lock (_lock)
        {
            SyncAllLogs();
            Clear();
        }
    }
}
