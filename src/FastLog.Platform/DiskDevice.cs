namespace FastLog.Platform;

/// <summary>
/// The device under one log directory. It counts what the device is given, and joins its <see cref="DiskModel"/> and
/// its <see cref="DiskShares"/> to a clock. Thread-safe, and no call waits or takes another lock.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="cores">Null where the clock is not that of the machine.</param>
internal sealed class DiskDevice(TimeProvider time, CoreGauge? cores = null)
{
    private readonly Lock _lock = new();
    private readonly DiskModel _model = new();
    private readonly DiskShares _shares = new();
    private readonly long _openedAt = time.GetTimestamp();
    private long _movedBytes;
    private long _unplannedBytes;
    private long _writtenBackBytes;
    private bool _heldWorkBack;

    public TimeProvider Time => time;

    /// <inheritdoc cref="DiskModel.Limit"/>
    public DiskLimit Limit => Read(static model => model.Limit);

    /// <inheritdoc cref="DiskModel.LatencySeconds"/>
    public double LatencySeconds => Read(static model => model.LatencySeconds);

    /// <inheritdoc cref="DiskModel.UsableBytesPerSecond"/>
    public double UsableBytesPerSecond => _shares.BytesPerSecond;

    /// <inheritdoc cref="DiskModel.AllowsSaving"/>
    public bool AllowsSaving => Read(static model => model.AllowsSaving);

    /// <inheritdoc cref="DiskModel.PieceBytes"/>
    public int PieceBytes => Read(static model => model.PieceBytes);

    /// <summary>The bytes that the device has read and written since the directory was opened.</summary>
    public long MovedBytes => Volatile.Read(ref _movedBytes);

    /// <summary>The part of <see cref="MovedBytes"/> that no commit has caused.</summary>
    public long UnplannedBytes => Volatile.Read(ref _unplannedBytes);

    /// <summary>The part of <see cref="UnplannedBytes"/> that was written.</summary>
    public long WrittenBackBytes => Volatile.Read(ref _writtenBackBytes);

    /// <summary>Whether the device has made a commit within the last moments.</summary>
    public bool HasCommits => _shares.HasCommits(Now);

    /// <inheritdoc cref="DiskShares.PromisedShare"/>
    public double PromisedShare => _shares.PromisedShare(Now);

    /// <summary>Whether commits have queued in the last window because the cores were full.</summary>
    public bool LacksCores { get; private set; }

    private double Now => time.GetElapsedTime(_openedAt).TotalSeconds;

    /// <inheritdoc cref="DiskModel.Assume"/>
    public void Assume(DiskLimit limit)
    {
        lock (_lock)
        {
            _model.Assume(limit);
            _shares.BytesPerSecond = _model.UsableBytesPerSecond;
        }
    }

    /// <summary>For one caller at a time.</summary>
    public void Observe(in DiskWindow window)
    {
        LacksCores = window.IsSaturated && cores?.WereFull() == true;
        lock (_lock)
        {
            _model.Observe(window with
            {
                IsSaturated = window.IsSaturated && !LacksCores,
                HeldWorkBack = _heldWorkBack,
            });
            (_shares.BytesPerSecond, _heldWorkBack) = (_model.UsableBytesPerSecond, false);
        }
    }

    /// <summary>A commit has taken so long.</summary>
    public void NoteCommit(double seconds)
    {
        lock (_lock)
        {
            _model.NoteCommit(seconds);
            _shares.NoteCommit(Now);
        }
    }

    /// <summary>Counts the bytes of commits and of their write-out.</summary>
    public void CountPlanned(long bytes)
    {
        if (bytes != 0)
        {
            lock (_lock)
            {
                _movedBytes += bytes;
                _shares.ChargeDevice(bytes, Now);
            }
        }
    }

    /// <summary>Takes time from the background classes, since commits have queued for more than their bytes.</summary>
    public void CountQueued(double seconds)
    {
        lock (_lock)
        {
            _shares.ChargeDevice((long)(seconds * _shares.BytesPerSecond), Now);
        }
    }

    /// <summary>Counts writes that no commit waits for.</summary>
    public void CountWriteback(long bytes)
    {
        Interlocked.Add(ref _writtenBackBytes, bytes);
        Interlocked.Add(ref _unplannedBytes, bytes);
        CountPlanned(bytes);
    }

    /// <summary>Counts what a background class has made the device read.</summary>
    public void CountReads(DiskClass kind, long bytes, bool isQueued = false)
    {
        if (bytes != 0)
        {
            Interlocked.Add(ref _unplannedBytes, bytes);
            CountPlanned(bytes);
            Charge(kind, bytes, isQueued);
        }
    }

    /// <inheritdoc cref="DiskShares.ChargeClass"/>
    public void Charge(DiskClass kind, long bytes, bool isQueued = false)
    {
        lock (_lock)
        {
            _shares.ChargeClass(kind, bytes, Now, isQueued);
        }
    }

    /// <summary>For how long a class that has work is to wait before it asks again; zero when it may begin.</summary>
    public TimeSpan WaitOf(DiskClass kind, bool isQueued = false)
    {
        lock (_lock)
        {
            var waitMs = (long)(1000 * _shares.WaitOf(kind, Now, isQueued));
            _heldWorkBack |= waitMs > 0;
            return TimeSpan.FromMilliseconds(waitMs);
        }
    }

    private T Read<T>(Func<DiskModel, T> read)
    {
        lock (_lock)
        {
            return read(_model);
        }
    }
}
