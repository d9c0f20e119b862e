using System.Runtime.InteropServices;
using FastLog.Broker.Delayed;
using FastLog.Platform;

namespace FastLog.Broker.Producers;

/// <summary>
/// Tells the <see cref="FairShares"/> of one disk what connections have sent to it and what it has committed.
/// Thread-safe. Under its lock it takes those of a connection's queue, of the device and of the wheel.
/// </summary>
public sealed class DiskIntake(DiskExecutor disk, TimerWheel wheel, IntakeWindow window, bool hasOtherDisks)
    : TimedOperation
{
    private const int LookPeriodMs = 50;

    /// <summary>By default a producer has given its request up after this time.</summary>
    private const int LoanMsMax = 30_000;

    private readonly Lock _lock = new();
    private readonly FairShares _shares = new();
    // The oldest comes first.
    private readonly List<DiskLoan> _loans = [];
    private bool _isScheduled;
    private long _committedAtMs;
    private int _writtenOffCount;

    /// <summary>Whether the disk hangs and counts nothing: a connection that it held could not write to the others.
    /// </summary>
    private bool _isBypassed;

    public DiskExecutor Disk => disk;

    /// <summary>Counts a request's bytes, and may hold its connection. Unless the loan is decided already,
    /// <see cref="NoteDecided"/> must follow.</summary>
    public void Open(DiskLoan loan)
    {
        var nowMs = loan.OpenedAtMs = wheel.ElapsedMs();
        lock (_lock)
        {
            loan.IsCounted = !_isBypassed;
            if (loan.IsCounted)
            {
                if (window.IsDue(nowMs))
                {
                    window.Update(nowMs, disk.Device.Limit.Bytes, disk.Device.Plan.RoundSeconds);
                    Resize();
                }

                _loans.Add(loan);
                loan.Writer.LoansCount++;
                _shares.Borrow(loan.Writer, loan.Bytes);
                LookLaterIfAnyHeld();
            }

            CloseIfLate(loan);
        }
    }

    /// <summary>The batches of a loan that had to queue are appended or refused.</summary>
    public void NoteDecided(DiskLoan loan)
    {
        lock (_lock)
        {
            loan.IsDecided = true;
            if (loan.IsCounted && loan.IsVoid)
            {
                // A long queue is dismissed one by one, oldest first. One look closes all of its loans.
                LookLater();
            }
            else
            {
                CloseIfLate(loan);
            }
        }
    }

    /// <summary>Closes all loans that a round of commits has ended.</summary>
    public void OnCommitted()
    {
        lock (_lock)
        {
            CloseEnded();
        }
    }

    /// <summary>Writes off what hangs, so that it holds no connection for good.</summary>
    internal override void OnDeadline()
    {
        var (nowMs, hangingMs) = (wheel.ElapsedMs(), DiskExecutor.HangingTime.TotalMilliseconds);
        lock (_lock)
        {
            // No round tells of batches that were dismissed, or of a partition that has failed.
            CloseEnded();

            // A disk that goes on committing has only a long queue, which a write-off would make longer. But a journal
            // volume also commits while the segments hang, and the other disks must not wait for those.
            var hangs = nowMs - _committedAtMs >= hangingMs || (hasOtherDisks && disk.Device.HasHangingStep);
            while (_writtenOffCount < _loans.Count && _loans[_writtenOffCount] is var oldest
                && nowMs - oldest.OpenedAtMs >= (hangs ? hangingMs : LoanMsMax))
            {
                _isBypassed |= hangs && hasOtherDisks;
                _writtenOffCount++;
                oldest.IsWrittenOff = true;
                EndDebt(oldest, nowMs);
                _shares.Repay(oldest.Bytes);
            }

            _isScheduled = false;
            Resize();
            _shares.ForgiveIdle(nowMs);
            LookLaterIfAnyHeld();
        }
    }

    private void Resize() => _shares.Resize(_isBypassed ? long.MaxValue : window.Bytes);

    // The round that commits a loan may be over before the loan is decided, and no further one may come.
    private void CloseIfLate(DiskLoan loan)
    {
        if (loan.IsDecided && !loan.IsCounted)
        {
            loan.Recycle();
        }
        else if (loan.IsCommitted || loan.IsVoid)
        {
            CloseEnded(_loans.LastIndexOf(loan));
        }
    }

    private void CloseEnded(int firstIndex = 0)
    {
        if (_loans.Count == 0)
        {
            return;
        }

        var (nowMs, keptCount, repaidBytes, hasCommitted) = (wheel.ElapsedMs(), firstIndex, 0L, false);
        foreach (var loan in CollectionsMarshal.AsSpan(_loans)[firstIndex..])
        {
            var isCommitted = loan.IsCommitted;
            if (!isCommitted && !loan.IsVoid)
            {
                _loans[keptCount++] = loan;
                continue;
            }

            hasCommitted |= isCommitted;
            window.CountCommitted(isCommitted ? loan.Bytes : 0);
            if (loan.IsWrittenOff)
            {
                _writtenOffCount--;
            }
            else
            {
                repaidBytes += loan.Bytes;
                EndDebt(loan, nowMs);
            }

            loan.Recycle();
        }

        _loans.RemoveRange(keptCount, _loans.Count - keptCount);
        _shares.Repay(repaidBytes);
        _committedAtMs = hasCommitted ? nowMs : _committedAtMs;
        if (_isBypassed && (hasCommitted || _writtenOffCount == 0))
        {
            _isBypassed = false;
            Resize();
        }
    }

    private void EndDebt(DiskLoan loan, long nowMs)
    {
        if (--loan.Writer.LoansCount == 0 && loan.Writer.IsHeld)
        {
            _shares.NoteIdle(loan.Writer, nowMs);
        }
    }

    private void LookLaterIfAnyHeld()
    {
        if (_shares.IsAnyHeld)
        {
            LookLater();
        }
    }

    private void LookLater()
    {
        if (!_isScheduled)
        {
            _isScheduled = true;
            wheel.Schedule(this, LookPeriodMs);
        }
    }
}
