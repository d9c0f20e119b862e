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
    private readonly LinkedList<DiskLoan> _loans = [];
    private bool _isScheduled;
    private long _committedAtMs;
    private int _writtenOffCount;

    /// <summary>Whether the disk hangs and counts nothing: a connection that it held could not write to the others.
    /// </summary>
    private bool _isBypassed;

    public DiskExecutor Disk => disk;

    /// <summary>Counts a request's bytes, and may hold its connection.</summary>
    public void Open(DiskLoan loan)
    {
        var nowMs = loan.OpenedAtMs = wheel.ElapsedMs();
        lock (_lock)
        {
            loan.IsCounted = !_isBypassed;
            if (_isBypassed)
            {
                return;
            }

            if (window.IsDue(nowMs))
            {
                window.Update(nowMs, disk.Device.Limit.Bytes, disk.Device.Plan.RoundSeconds);
                Resize();
            }

            _loans.AddLast(loan.Node);
            loan.Writer.LoansCount++;
            _shares.Borrow(loan.Writer, loan.Bytes);
            LookLater();
        }
    }

    /// <summary>The request's bytes are committed, or never will be.</summary>
    public void Close(DiskLoan loan, bool isCommitted)
    {
        lock (_lock)
        {
            _committedAtMs = isCommitted ? wheel.ElapsedMs() : _committedAtMs;
            window.CountCommitted(isCommitted ? loan.Bytes : 0);
            if (loan.Node.List is null)
            {
                _writtenOffCount--;
            }
            else
            {
                Repay(loan);
            }

            if (_isBypassed && (isCommitted || _writtenOffCount == 0))
            {
                _isBypassed = false;
                Resize();
            }
        }
    }

    /// <summary>Writes off what hangs, so that it holds no connection for good.</summary>
    internal override void OnDeadline()
    {
        var (nowMs, hangingMs) = (wheel.ElapsedMs(), DiskExecutor.HangingTime.TotalMilliseconds);
        lock (_lock)
        {
            // A disk that goes on committing has only a long queue, which a write-off would make longer. But a journal
            // volume also commits while the segments hang, and the other disks must not wait for those.
            var hangs = nowMs - _committedAtMs >= hangingMs || (hasOtherDisks && disk.Device.HasHangingStep);
            while (_loans.First?.Value is { } oldest && nowMs - oldest.OpenedAtMs >= (hangs ? hangingMs : LoanMsMax))
            {
                _isBypassed |= hangs && hasOtherDisks;
                _writtenOffCount++;
                Repay(oldest);
            }

            _isScheduled = false;
            Resize();
            _shares.ForgiveIdle(nowMs);
            LookLater();
        }
    }

    private void Resize() => _shares.Resize(_isBypassed ? long.MaxValue : window.Bytes);

    private void Repay(DiskLoan loan)
    {
        _loans.Remove(loan.Node);
        _shares.Repay(loan.Bytes);
        if (--loan.Writer.LoansCount == 0 && loan.Writer.IsHeld)
        {
            _shares.NoteIdle(loan.Writer, wheel.ElapsedMs());
        }
    }

    private void LookLater()
    {
        if (_shares.IsAnyHeld && !_isScheduled)
        {
            _isScheduled = true;
            wheel.Schedule(this, LookPeriodMs);
        }
    }
}
