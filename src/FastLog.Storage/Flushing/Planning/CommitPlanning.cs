using FastLog.Platform;

namespace FastLog.Storage.Flushing.Planning;

/// <summary>
/// Joins the planner to the model of the device. It counts both copies of a byte when the byte is committed, so it
/// saves bytes before the second copy could build a queue. It also tells the model what the commits have met. The
/// flusher calls it under its lock, and tells it the time.
/// </summary>
internal sealed class CommitPlanning(PlannerScale scale, DiskDevice device)
{
    /// <summary>The shares of CommitLoad are means over about this time, so that advice does not come and go.</summary>
    private const double MeanSeconds = 10;

    /// <summary>Bytes are saved while the device would need this long for both copies of what is committed.</summary>
    private const double SavingSecondsMin = 0.012;
    private const double OwedSecondsMax = 0.1;

    /// <summary>Commits and the minimums of background work may fill the device, which is a little more than is usable.
    /// </summary>
    private const double FullShare = 1.05;

    private const double SlowFactor = 4;
    private const double QueuedShare = 1 - (1 / SlowFactor);
    private const double SlowSecondsMin = 0.004;

    private CommitPlanner _planner = new(scale);
    private CommitWindow _window;
    private double? _bytesPerWrite;
    private double _writesShare = FullShare - device.PromisedShare;
    private double _owedSeconds;
    private double _seconds;
    private double _slowUntil;
    private (long Moved, long Unplanned, long WrittenBack) _counted;
    private bool _isBusy;
    private bool _isOverLimit;
    private bool _isLimitTried;
    private bool _hasSavedMuch;

    /// <summary>Whether the last round has saved the device bytes, and lately that has come to much.</summary>
    public bool SavesBytes { get; private set; }

    /// <summary>The mean time between two rounds in the last window.</summary>
    public double RoundMs { get; private set; }

    /// <summary>The rate of the records that were committed in the last window.</summary>
    public double RecordBytesPerSecond { get; private set; }

    /// <summary>Whether both copies of the load would not fit the device.</summary>
    public bool IsDeviceTheLimit => _isOverLimit || _hasSavedMuch;

    public CommitLoad Load { get; private set; }

    /// <param name="writesTwice">Whether the journal lies on the device of the segments.</param>
    public void BeginRound(bool writesTwice)
    {
        _window.RoundsCount++;
        _isOverLimit = writesTwice && _owedSeconds > SavingSecondsMin;

        // With fewer requests than one for each entry of the journal, saving costs as much as it gains.
        _bytesPerWrite = _isOverLimit && device.AllowsSaving
            && BalancedWriteBytes() is var size && size <= scale.EntryBytesMax ? size : null;
        SavesBytes = false;
    }

    public bool ChoosesJournal(int sizeInBytes, bool mayUseJournal, bool mayUseSegment = true)
    {
        (var usesJournal, var cost, _planner) =
            _planner.Choose(sizeInBytes, mayUseJournal, _bytesPerWrite, mayUseSegment);
        _window.Planned += cost;
        var savedBytes = 0L;
        if (mayUseJournal && !usesJournal && sizeInBytes <= new CommitPlanner(scale).PriceBytes)
        {
            savedBytes = (2L * sizeInBytes) - cost.DeviceBytes;
            SavesBytes = _hasSavedMuch;
        }

        // Saved bytes count too. The plan would else change back and forth, and each change costs a write-out.
        // Only while the model tries a higher limit is the device offered more, little by little.
        _window.SavedBytes += savedBytes;
        Owe(cost.DeviceBytes + (_isLimitTried ? 0 : savedBytes));
        return usesJournal;
    }

    /// <summary>A step has written to the device and synced it.</summary>
    /// <param name="began">When it began.</param>
    /// <param name="ended">When it ended.</param>
    /// <param name="isJournal">A step of the segments takes twice as long, because their files grow.</param>
    public void NoteStep(double began, double ended, bool isJournal)
    {
        var seconds = (ended - began) / (isJournal ? 1 : 2);
        device.NoteCommit(seconds);
        if (seconds > SlowSecondsMin && seconds > SlowFactor * device.LatencySeconds)
        {
            // The short pause between two slow steps is no rest.
            var slowSeconds = ended - (began - _slowUntil < (ended - began) / 2 ? _slowUntil : began);

            // A device that queues takes fewer commits, which must not pass for a load that fits again, or for room
            // that other work may use. Below the limit, a queue only uses up the credit.
            _owedSeconds += _isOverLimit ? QueuedShare * slowSeconds : Math.Clamp(-_owedSeconds, 0, slowSeconds / 2);
            device.CountQueued(_isOverLimit ? slowSeconds / 2 : 0);
            _window.SlowSeconds += slowSeconds;
            _window.SlowStepsCount++;
            _slowUntil = ended;
        }
    }

    /// <summary>Lets time pass, and ends the window when it is long enough.</summary>
    /// <param name="seconds">The time on a clock that never goes back.</param>
    /// <param name="isBusy">Whether the flusher has work from now on.</param>
    public void Advance(double seconds, bool isBusy)
    {
        var (passed, moved, unplanned) = (seconds - _seconds, device.MovedBytes, device.UnplannedBytes);
        _window.Seconds += passed;
        _window.BusySeconds += _isBusy ? passed : 0;
        _window.MovedBytes += moved - _counted.Moved;
        _window.UnplannedBytes += unplanned - _counted.Unplanned;
        var writtenBack = device.WrittenBackBytes;
        Owe(writtenBack - _counted.WrittenBack);
        _owedSeconds =
            Math.Clamp(_owedSeconds - passed, -CreditSeconds(), Math.Max(OwedSecondsMax, 4 * RoundMs / 1000));
        (_seconds, _isBusy, _counted) = (seconds, isBusy, (moved, unplanned, writtenBack));
        if (_window.Seconds * 1000 >= scale.WindowMs)
        {
            device.Observe(_window.ForModel(scale));
            _writesShare = FullShare - device.PromisedShare;
            _isLimitTried = device.UsableBytesPerSecond > device.Limit.Bytes;
            (Load, RoundMs) = (LoadAfter(_window), _window.Seconds * 1000 / Math.Max(1, _window.RoundsCount));
            RecordBytesPerSecond = _window.Planned.RecordBytes / _window.Seconds;
            _hasSavedMuch = _window.SavedBytes > _window.Planned.DeviceBytes / 16;
            _window = default;
        }
    }

    /// <summary>After a short stall the records come all at once, although their rate fits the device.</summary>
    private double CreditSeconds() => OwedSecondsMax
        * (device.UsableBytesPerSecond is > 0 and var rate ? Math.Min(1, 2 * RecordBytesPerSecond / rate) : 0);

    private void Owe(long bytes) =>
        _owedSeconds += device.UsableBytesPerSecond is > 0 and var rate ? bytes / (_writesShare * rate) : 0;

    /// <summary>Writes of this mean size use the same share of the device's bytes as of its requests.</summary>
    private double BalancedWriteBytes()
    {
        var limit = device.Limit;
        return scale.Shrink(limit.Bytes / limit.Requests);
    }

    private CommitLoad LoadAfter(in CommitWindow window)
    {
        var weight = Math.Min(1, window.Seconds / MeanSeconds);
        var journalShare = (double)window.Planned.JournalBytes / Math.Max(1, window.Planned.DeviceBytes);
        var isSaturated = window.IsSaturated(scale);
        return new CommitLoad(
            double.Lerp(Load.BusyShare, window.BusySeconds / window.Seconds, weight),
            double.Lerp(Load.SaturatedShare, isSaturated ? 1 : 0, weight),
            double.Lerp(Load.JournalShare, journalShare, weight),
            window.SavedBytes > 0 ? BalancedWriteBytes() : null,
            device.Limit.Bytes)
        {
            SaturatedSeconds = Load.SaturatedSeconds + (isSaturated ? window.Seconds : 0),
        };
    }
}
