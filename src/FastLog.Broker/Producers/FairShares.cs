namespace FastLog.Broker.Producers;

/// <summary>
/// Decides which writers of one disk wait. A writer owes the bytes that it has sent. Every committed byte pays off all
/// debts in equal parts, whoever sent it, so writers that stay in debt get the same rate with requests of any size.
/// While the debts exceed the window, a writer that owes more than an equal part of it is held. A state machine.
/// </summary>
public sealed class FairShares
{
    /// <summary>A producer with five batches of 16 KB in flight is not worth holding, even among thousands.</summary>
    private const long ShareBytesMin = 128 * 1024;

    /// <summary>Among thousands of writers, one large request takes so long to pay off that the next would time out.
    /// </summary>
    private const int IdleHoldMsMax = 1_000;

    // Both are in order of PaidOffAt as it was when a writer entered. One that has borrowed since enters again.
    private readonly PriorityQueue<Writer, double> _debtors = new();
    private readonly PriorityQueue<Writer, double> _held = new();
    private readonly Queue<(Writer Writer, long SinceMs)> _idle = [];

    /// <summary>What a writer would have been paid that has been in debt since the disk was last idle.</summary>
    private double _paidBytes;
    private long _owedBytes;
    private long _windowBytes = long.MaxValue;

    public bool IsAnyHeld => _held.Count > 0;

    /// <summary>Sets how many bytes all writers together may owe.</summary>
    public void Resize(long windowBytes)
    {
        _windowBytes = windowBytes;
        ReleaseDue();
    }

    /// <summary>A writer has sent bytes. They are always taken, so a request larger than the window passes.</summary>
    public void Borrow(Writer writer, long bytes)
    {
        _owedBytes += bytes;
        writer.PaidOffAt = (writer.IsInDebt ? writer.PaidOffAt : _paidBytes) + bytes;
        if (!writer.IsInDebt)
        {
            writer.IsInDebt = true;
            _debtors.Enqueue(writer, writer.PaidOffAt);
        }

        writer.IdleSinceMs = null;
        if (!writer.IsHeld && _owedBytes > _windowBytes && ExceedsShare(writer.PaidOffAt))
        {
            writer.IsHeld = true;
            _held.Enqueue(writer, writer.PaidOffAt);
            writer.OnHeld();
        }
    }

    /// <summary>Borrowed bytes no longer wait for the disk.</summary>
    public void Repay(long bytes)
    {
        _owedBytes -= bytes;

        // Rounding must leave no debt behind once the disk is idle.
        var left = _owedBytes == 0 ? double.PositiveInfinity : bytes;
        while (_debtors.TryPeek(out var first, out var paidOffAt))
        {
            var needed = (paidOffAt - _paidBytes) * _debtors.Count;
            if (needed > left)
            {
                _paidBytes += left / _debtors.Count;
                break;
            }

            (left, _paidBytes) = (left - needed, paidOffAt);
            first.IsInDebt = !TryTakeFirst(_debtors, paidOffAt);
        }

        ReleaseDue();
        _paidBytes = _debtors.Count == 0 ? 0 : _paidBytes;
    }

    /// <summary>None of a writer's own bytes wait for the disk any more.</summary>
    public void NoteIdle(Writer writer, long nowMs)
    {
        if (writer.IsHeld)
        {
            writer.IdleSinceMs = nowMs;
            _idle.Enqueue((writer, nowMs));
        }
    }

    /// <summary>Ends the debt of each writer that has been held for long, although it is idle.</summary>
    public void ForgiveIdle(long nowMs)
    {
        while (_idle.TryPeek(out var idle) && (nowMs - idle.SinceMs >= IdleHoldMsMax || !IsAnyHeld))
        {
            if (_idle.Dequeue().Writer is { IsHeld: true } writer && writer.IdleSinceMs == idle.SinceMs)
            {
                _debtors.Remove(writer, out _, out _);
                _held.Remove(writer, out _, out _);
                (writer.IsHeld, writer.IsInDebt) = (false, false);
                writer.OnReleased();
            }
        }
    }

    private static bool TryTakeFirst(PriorityQueue<Writer, double> writers, double enteredWith)
    {
        var first = writers.Dequeue();
        if (first.PaidOffAt > enteredWith)
        {
            writers.Enqueue(first, first.PaidOffAt);
            return false;
        }

        return true;
    }

    private bool ExceedsShare(double paidOffAt) =>
        paidOffAt - _paidBytes > Math.Max(ShareBytesMin, _windowBytes / Math.Max(1, _debtors.Count));

    private void ReleaseDue()
    {
        while (_held.TryPeek(out var first, out var paidOffAt) && !ExceedsShare(paidOffAt))
        {
            if (TryTakeFirst(_held, paidOffAt))
            {
                first.IsHeld = false;
                first.OnReleased();
            }
        }
    }

    /// <summary>One source of writes. Only <see cref="FairShares"/> and its owner set its properties.</summary>
    public abstract class Writer
    {
        public bool IsHeld { get; set; }

        public bool IsInDebt { get; set; }

        /// <summary>How many of its requests wait for the disk.</summary>
        public int LoansCount { get; set; }

        /// <summary>Since when none does, if it was held then; otherwise null.</summary>
        public long? IdleSinceMs { get; set; }

        /// <summary>The paid bytes at which its debt ends.</summary>
        public double PaidOffAt { get; set; }

        public abstract void OnHeld();

        public abstract void OnReleased();
    }
}
