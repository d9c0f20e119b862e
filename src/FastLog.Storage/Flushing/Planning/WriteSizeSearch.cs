namespace FastLog.Storage.Flushing.Planning;

/// <summary>
/// Finds the mean size of a write at which a saturated device commits most. For a volume with one cap on bytes and
/// one on writes, that is about their quotient. No device tells it, so the search tries another size for a moment, and
/// keeps it only if the device has carried more.
/// <para>It starts from the plan for low latency, which has no size, and returns there when the device or the load has
/// clearly changed, as after the end of a burst. Failed trials make the steps smaller, and then the pauses longer.
/// </para>
/// </summary>
internal sealed class WriteSizeSearch(PlannerScale scale)
{
    private const double FirstStep = 3;
    private const double GentleFirstStep = 1.5;
    private const double StepMax = 3;
    private const double StepMin = 1.25;
    private const int PauseWindowsMin = 6;
    private const int PauseWindowsMax = 128;
    private const int TrialWindowsMax = 4;
    private const int BacklogWindowsMax = 3;

    // A rate of bytes, or a mean size of commits, that differs by such a factor belongs to another device or load.
    private const double DeviceChangeMin = 1.5;
    private const double LoadChangeMin = 2.5;

    // A window that ends just before or after a throttled volume gets its allowance is off by so much.
    private const double WindowError = 0.12;

    private const double GainMin = 0.05;

    // A device that is idle for this much more of the time takes fewer bytes because fewer are sent.
    private const double ReliefMin = 0.15;

    // The journal gets all bytes back only when it would leave the device this much room.
    private const double JournalLoadMax = 0.7;

    // What was measured with the plan that has no size, with the plan that is kept, and with the one on trial.
    private CommitWindow _start;
    private CommitWindow _kept;
    private CommitWindow _tried;
    private LevelRate _level;
    private double? _size;
    private double? _trialSize;
    private double _step = FirstStep;
    private bool _triesSmaller = true;
    private int _triedWindows;
    private int _pauseWindows;
    private int _waitWindows;
    private int _backlogWindows;
    private int _calmWindows;
    private int _calmWindowsMax = PauseWindowsMax;

    // A window of the present plan that was set aside, because it did not fit the ones before it.
    private CommitWindow? _odd;

    /// <summary>Whether the device is the limit, or would be if all small commits went through the journal.</summary>
    public bool IsLimit { get; private set; }

    /// <summary>The mean size of a write to aim for; null for the plan that has the lowest latency.</summary>
    public double? BytesPerWrite => IsLimit ? _trialSize ?? _size : null;

    /// <summary>The bytes that the device took in a second when it was last saturated; 0 if it never was.</summary>
    public double DeviceBytesPerSecond => _start.Seconds > 0 ? _start.DeviceBytesPerSecond : 0;

    // Every plan is judged against the journal's rate. If that were taken in a slow moment, any plan would beat it.
    private bool IsLevel => _level.WindowsCount >= scale.LevelWindowsMin;

    public void Observe(in CommitWindow window)
    {
        var (wasLimit, isSaturated) = (IsLimit, window.IsSaturated(scale, IsLimit));
        var journalBytesPerSecond = 2 * window.Planned.RecordBytes / window.Seconds;
        var hasEased = _level.WindowsCount > 0 && !window.IsSaturated(scale, wasLimit: false);
        FollowLevel(window);
        _calmWindows = isSaturated ? 0 : _calmWindows + 1;
        IsLimit = isSaturated
            || (wasLimit && _size is not null && journalBytesPerSecond > JournalLoadMax * DeviceBytesPerSecond);
        if (IsLimit && _calmWindows > _calmWindowsMax)
        {
            // The device may have become faster, which only the journal's larger load can show.
            (IsLimit, _calmWindowsMax) = (false, Math.Min(2 * _calmWindowsMax, 8 * PauseWindowsMax));
        }

        if (!IsLimit || !wasLimit)
        {
            // The first saturated window has used up what the volume had saved, so it tells nothing.
            (_trialSize, _backlogWindows, _odd) = (null, 0, null);
        }
        else if (hasEased)
        {
            // The producers may have stopped within this window. Its low rate is then no fault of the plan.
            return;
        }
        else if (BytesPerWrite is not null && window.HasBacklog && _backlogWindows < BacklogWindowsMax)
        {
            _backlogWindows++;
        }
        else if (_trialSize is not null)
        {
            Judge(window);
        }
        else if (isSaturated)
        {
            Measure(window);
        }
    }

    private static bool Differ(double one, double other, double factor) =>
        !(one < factor * other && other < factor * one);

    private static bool IsOtherRate(in CommitWindow one, in CommitWindow other) =>
        Differ(one.DeviceBytesPerSecond, other.DeviceBytesPerSecond, DeviceChangeMin);

    // If bytes alone were the limit, the saved bytes would be the gain. A plan with more writes has to show half of
    // that, so that noise does not lead away from the journal, which costs less processor time. Time that it leaves
    // the device idle counts towards that half, because the producers then send no more.
    private static double LeadOf(in CommitWindow moreWrites, in CommitWindow fewerWrites)
    {
        var saving = Math.Max(0, (fewerWrites.Planned.Amplification / moreWrites.Planned.Amplification) - 1);
        var gain = (moreWrites.DeviceBytesPerSecond / fewerWrites.DeviceBytesPerSecond * (1 + saving)) - 1;
        var relief = Math.Max(0, fewerWrites.BusyShare - moreWrites.BusyShare);
        return gain - Math.Max(0, (saving / 2) - relief);
    }

    // The rounds of a plan with a size wait for each other, and that is not worth a small gain.
    private double LeadOverStart(in CommitWindow plan) =>
        Math.Min(LeadOf(plan, _start), (plan.Capacity / _start.Capacity) - 1 - GainMin);

    // A volume saves its allowance during a failed trial and spends it in the next window. No plan can match that.
    private CommitWindow WithoutBurst(in CommitWindow plan) =>
        plan.AtRate(Math.Min(plan.DeviceBytesPerSecond, DeviceBytesPerSecond));

    // The journal has the largest writes, so it would get any rate that the device holds under another plan.
    private void FollowLevel(in CommitWindow window)
    {
        _level = window.IsSaturated(scale, wasLimit: false) ? _level.After(window.DeviceBytesPerSecond) : default;
        if (_size is not null && IsLevel && _level.BytesPerSecond > (1 + WindowError) * DeviceBytesPerSecond)
        {
            _start = _start.AtRate(_level.BytesPerSecond);
        }
    }

    private void Measure(in CommitWindow window)
    {
        var isRelieved = window.BusyShare < _start.BusyShare - ReliefMin;
        var hasChanged = (!isRelieved && IsOtherRate(window, _start))
            || (_kept.Seconds > 0 && Differ(window.Planned.BytesPerLog, _kept.Planned.BytesPerLog, LoadChangeMin));
        _backlogWindows = 0;

        // One odd window may be a stall of the machine or of a client. Only two in a row show a lasting change.
        if (hasChanged && _odd is null)
        {
            _odd = window;
            return;
        }

        (_kept, _odd) = ((hasChanged ? _odd.GetValueOrDefault() : _kept).Faded + window, null);
        if (hasChanged)
        {
            (_start, _step, _pauseWindows, _waitWindows) = (_kept, FirstStep, 0, 0);
        }

        if (_size is not null && (hasChanged || LeadOverStart(_kept) < -WindowError))
        {
            // The plan without a size is measured anew, because its old figures may be what has changed.
            (_size, _kept, _level) = (null, default, default);
            if (!hasChanged)
            {
                Reject();
            }
        }
        else if (--_waitWindows < 0 && (_size is not null || IsLevel) && MaySave(_kept.Planned))
        {
            BeginTrial();
        }
    }

    // Tiny commits would write their last blocks again, and large ones go to their segments anyway.
    private bool MaySave(in CommitCost cost) => cost.BytesPerLog >= 2 * scale.BlockBytes
        && (_size is not null || cost.JournalBytes > 2 * GainMin * cost.DeviceBytes);

    // The step starts from the size that the load gave. The aim may lie far outside what the load allows.
    private void BeginTrial()
    {
        (_start, _triesSmaller) = _size is null ? (_kept.AtRate(_level.BytesPerSecond), true) : (_start, _triesSmaller);

        // Larger writes cannot help a device that takes as many bytes as it did from the journal.
        _triesSmaller |= _kept.DeviceBytesPerSecond > (1 - GainMin) * DeviceBytesPerSecond;
        _trialSize = _kept.Planned.BytesPerWrite * (_triesSmaller ? 1 / _step : _step);
        (_tried, _triedWindows, _backlogWindows) = (default, 0, 0);
    }

    private void Judge(in CommitWindow window)
    {
        // A stall would end the search early, and the next trial would come only after a pause.
        if (_odd is null && _pauseWindows == 0 && IsOtherRate(window, _kept))
        {
            _odd = window;
            return;
        }

        _tried += window;
        var lead = _size is null ? LeadOverStart(_tried)
            : _triesSmaller ? LeadOf(_tried, WithoutBurst(_kept)) : -LeadOf(_kept, _tried);
        var isSamePlan = !Differ(_tried.Planned.BytesPerWrite, _kept.Planned.BytesPerWrite, Math.Sqrt(StepMin));
        if (isSamePlan && _size is { } size)
        {
            // All that can go straight to the segments does. A little room lets that hold when the load varies.
            _size = _triesSmaller ? Math.Min(size, _kept.Planned.BytesPerWrite / StepMin) : size;
            Reject();
        }
        else if (++_triedWindows == TrialWindowsMax || Math.Abs(lead) >= WindowError / _triedWindows)
        {
            if (lead > 0)
            {
                Keep(goesOn: window.IsSaturated(scale, wasLimit: true));
            }
            else if (_triesSmaller && _tried.Capacity > (1 + GainMin) * _kept.Capacity)
            {
                // The gain was too small to trust, but the trial cost nothing. So it is repeated soon.
                (_trialSize, _waitWindows, _odd) = (null, TrialWindowsMax, null);
            }
            else
            {
                Reject();
            }
        }
    }

    private void Keep(bool goesOn)
    {
        (_step, _pauseWindows) = _size is null ? (StepMax, 0) : (_step, _pauseWindows);
        (_size, _kept, _trialSize, _odd) = (_trialSize, _tried, null, null);
        _waitWindows = _pauseWindows;
        if (goesOn && _pauseWindows == 0)
        {
            BeginTrial();
        }
    }

    // Smaller sizes are tried first, with ever smaller steps. From then on the two directions take turns, as
    // long as larger writes can help. Where no size has helped yet, a trial is likely to cost, so the next one waits.
    private void Reject()
    {
        (_trialSize, _backlogWindows, _odd) = (null, 0, null);
        _waitWindows = _pauseWindows = _size is not null && _step > StepMin
            ? 0
            : Math.Clamp(3 * _pauseWindows, (_size is null ? 3 : 1) * PauseWindowsMin, PauseWindowsMax);
        _triesSmaller = _step > StepMin || !_triesSmaller;
        _step = _size is not null ? Math.Max(StepMin, _step / 2)
            : _step == FirstStep ? GentleFirstStep
            : FirstStep;
    }
}
