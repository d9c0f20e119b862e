namespace FastLog.Platform.Sharing;

/// <summary>
/// The device under one log directory. It counts what the device is given, makes a new <see cref="DiskPlan"/> after
/// each window, and hands out the turns of background work. Thread-safe, and no call waits or takes another lock.
/// </summary>
public sealed class DiskDevice
{
    /// <summary>After so long without a commit there is nothing to protect. The load is a mean over this time too.
    /// </summary>
    private const double RecentSeconds = 1;

    /// <summary>The shares of CommitLoad are means over about this time, so that advice does not come and go.</summary>
    private const double AdviceSeconds = 10;

    /// <summary>All classes together get less of the device than this while they are held back.</summary>
    private const double YieldingShareMin = 0.2;

    /// <summary>A journal volume whose steps take so long does not keep up.</summary>
    private const double OverloadedStepSeconds = 0.05;

    private static readonly BacklogKind[] Kinds = Enum.GetValues<BacklogKind>();

    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly CoreGauge? _cores;
    private readonly long _openedAt;
    private readonly LimitMeter _meter;
    private readonly DiskLatency _latency = new();
    private readonly BacklogTrend[] _trends = Array.ConvertAll(Kinds, kind => new BacklogTrend(kind));
    private readonly Backlog[] _backlogs = Array.ConvertAll(Kinds, kind => new Backlog(kind));
    private readonly TurnQueue<TaskCompletionSource<DiskTurn>>[] _turns =
        Array.ConvertAll(Kinds, _ => new TurnQueue<TaskCompletionSource<DiskTurn>>());

    /// <summary>When each class gets its next piece even if commits queue.</summary>
    private readonly double[] _owedAt = new double[Kinds.Length];
    private DiskSettings _settings;
    private DiskWindow _window;
    private DiskLoad _load;
    private DiskPlan _plan;
    private CommitLoad _commitLoad;
    private volatile Readers _cachedFrom;
    private long _movedBytes;
    private double _advancedAt;
    private double _quietAt;
    private CommitQueue _queue;
    private volatile bool _isBusy;
    private bool _isJournalApart;

    /// <param name="time">The clock.</param>
    /// <param name="settings">The bounds of the plan; null for the defaults.</param>
    /// <param name="cores">Null where the clock is not that of the machine.</param>
    public DiskDevice(TimeProvider time, DiskSettings? settings = null, CoreGauge? cores = null)
    {
        (_time, _settings, _cores, _openedAt) = (time, settings ?? DiskSettings.Default, cores, time.GetTimestamp());
        _meter = new LimitMeter(_settings.Scale);
        Replan();
    }

    /// <inheritdoc cref="LimitMeter.Limit"/>
    public DiskLimit Limit => Read(static device => device._meter.Limit);

    /// <inheritdoc cref="LimitMeter.Notes"/>
    public LimitNote[] LimitNotes => Read(static device => device._meter.Notes.ToArray());

    public DiskPlan Plan => Read(static device => device._plan);

    /// <summary>How the commits have lately loaded the device.</summary>
    public CommitLoad CommitLoad => Read(static device => device._commitLoad);

    /// <inheritdoc cref="DiskSettings.HasLookback"/>
    public bool HasLookback
    {
        get => Read(static device => device._settings.HasLookback);
        set
        {
            lock (_lock)
            {
                _settings = _settings with { HasLookback = value };
            }
        }
    }

    /// <summary>The backlog of each class, as it was last noted.</summary>
    public Backlog[] Backlogs => Read(static device => device._backlogs.ToArray());

    /// <summary>The plan's <see cref="DiskPlan.CachedFrom"/>, without a lock, because every append asks.</summary>
    public Readers CachedFrom => _cachedFrom;

    /// <summary>Whether the second request that a commit through the page cache takes would be missed.</summary>
    public bool AreRequestsScarce => _cachedFrom > Readers.Late;

    /// <summary>The bytes that the device has read and written since the directory was opened.</summary>
    public long MovedBytes => Volatile.Read(ref _movedBytes);

    /// <summary>Whether the device makes a commit, or has made one within the last moments.</summary>
    public bool HasCommits => _isBusy || Now < Volatile.Read(ref _quietAt);

    /// <summary>Whether a step of the flusher hangs. Steps of the other kind may still go on.</summary>
    public bool HasHangingStep =>
        Now - Read(static device => device._queue.StepSince) >= DiskExecutor.HangingTime.TotalSeconds;

    /// <summary>The seconds since the directory was opened.</summary>
    public double Now => _time.GetElapsedTime(_openedAt).TotalSeconds;

    /// <summary>A line for each of the <see cref="LimitNotes"/>, with its time of day.</summary>
    public IEnumerable<string> DescribeLimitNotes() =>
        LimitNotes.Select(note => $"{_time.GetUtcNow().AddSeconds(note.At - Now):u} {note}");

    /// <inheritdoc cref="LimitMeter.Assume"/>
    public void Assume(DiskLimit limit, DiskLimit configured = default)
    {
        lock (_lock)
        {
            _meter.Assume(limit, configured);
            Replan();
        }
    }

    /// <summary>Takes <c>log.flush.latency.max.ms</c> for the plans from now on.</summary>
    public void BoundLatency(int latencyMsMax)
    {
        lock (_lock)
        {
            _settings = _settings with { LatencyMsMax = latencyMsMax };
        }
    }

    /// <summary>Counts the commits of a step that has been planned.</summary>
    public void NoteRound(in RoundSplit round)
    {
        lock (_lock)
        {
            _window.Add(round);
            _isJournalApart = round.IsJournalApart;
        }
    }

    /// <summary>A step of the flusher, which began at some <see cref="Now"/>, has written and synced.</summary>
    public void NoteStep(double began, bool isJournal, bool isFull = false)
    {
        lock (_lock)
        {
            var now = Now;
            _quietAt = now + RecentSeconds;
            if (_latency.NoteStep(began, now, isJournal, isFull) is > 0 and var slowSeconds)
            {
                _window.SlowSeconds += slowSeconds;
                _window.SlowStepsCount++;
                _window.HasFullRound |= isFull;
            }
        }
    }

    /// <summary>The same for a journal on another device, which has no plan but can keep producers waiting too.
    /// </summary>
    public void NoteJournalVolumeStep(double began)
    {
        if (Now - began is >= OverloadedStepSeconds and var seconds)
        {
            lock (_lock)
            {
                _window.JournalVolumeSeconds += seconds;
            }
        }
    }

    /// <summary>Lets time pass, and makes a new plan when the window is long enough.</summary>
    /// <param name="isBusy">Whether the flusher has work from now on; null if that has not changed.</param>
    /// <param name="queue">What waits in the flusher; null if that has not changed.</param>
    public void Advance(bool? isBusy = null, CommitQueue? queue = null)
    {
        lock (_lock)
        {
            var now = Now;
            _window.Seconds += now - _advancedAt;
            _window.BusySeconds += _isBusy ? now - _advancedAt : 0;
            (_advancedAt, _isBusy) = (now, isBusy ?? _isBusy);
            _queue = queue ?? _queue;

            // The flusher ends a busy window between two steps, so that the window has the bytes of its own time.
            if (_window.Seconds * 1000 >= _settings.Scale.WindowMs && (isBusy is not null || !HasCommits))
            {
                EndWindow();
            }

            foreach (var kind in Kinds)
            {
                BeginTurns(kind);
            }
        }
    }

    /// <summary>Counts the bytes of commits and of their write-out.</summary>
    public void CountPlanned(long bytes) => Count(planned: bytes);

    /// <summary>Counts writes of logs without syncs, which no commit waits for.</summary>
    public void CountUnsynced(long bytes) => Count(unsynced: bytes);

    /// <summary>Counts what background work has made the device read or write.</summary>
    public void CountBackground(long bytes) => Count(background: bytes);

    /// <summary>Counts what a replica that catches up has appended. Its commit counts the device's bytes.</summary>
    public void CountCopied(long bytes)
    {
        lock (_lock)
        {
            _window.CopiedBytes += bytes;

            // An answer has more bytes than its turn has asked for.
            _owedAt[(int)BacklogKind.Replicas] = Now + _plan.Turns.RestSecondsAfter(bytes);
        }
    }

    /// <summary>Hears how many bytes a class has yet to do. The node calls it once a second for each class.</summary>
    /// <param name="kind">The class.</param>
    /// <param name="sizeInBytes">Its backlog.</param>
    /// <param name="isHarmNear">See <see cref="Backlog.IsHarmNear"/>.</param>
    /// <param name="movedPerByte">How many bytes the disk moves to take one off the backlog.</param>
    public void NoteBacklog(BacklogKind kind, long sizeInBytes, bool isHarmNear, double movedPerByte = 1)
    {
        lock (_lock)
        {
            var (trend, now) = (_trends[(int)kind], Now);
            var rate = _meter.Limit.Bytes > 0 ? _meter.Limit.Bytes : _meter.BestBytes;
            trend.Note(sizeInBytes, _turns[(int)kind].BusySeconds(now), rate / movedPerByte, now, isHarmNear);
            _backlogs[(int)kind] = trend.Current;
        }
    }

    /// <summary>How large the next piece of a class may be.</summary>
    public int PieceBytesOf(BacklogKind kind)
    {
        lock (_lock)
        {
            return _plan.Turns.InFlightBytesOf(_backlogs[(int)kind], HasCommits);
        }
    }

    /// <summary>Whether the pieces of a class hang, so that its queue should not be made longer.</summary>
    public bool IsHanging(BacklogKind kind)
    {
        lock (_lock)
        {
            return _turns[(int)kind].StillSeconds(Now) >= DiskExecutor.HangingTime.TotalSeconds;
        }
    }

    /// <summary>Waits until a piece may go to the device. Its owner must then wait for nothing but that device.
    /// </summary>
    public Task<DiskTurn> TakeTurnAsync(BacklogKind kind, int sizeInBytes)
    {
        var turn = new TaskCompletionSource<DiskTurn>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            _turns[(int)kind].Add(turn, sizeInBytes, Now);
            BeginTurns(kind);
        }

        return turn.Task;
    }

    /// <summary>The same for a thread of the disk that has nothing else to do meanwhile.</summary>
    public DiskTurn TakeTurn(BacklogKind kind, int sizeInBytes) =>
        TakeTurnAsync(kind, sizeInBytes).GetAwaiter().GetResult();

    internal void EndTurn(BacklogKind kind, int sizeInBytes)
    {
        lock (_lock)
        {
            _turns[(int)kind].End(sizeInBytes, Now);
            BeginTurns(kind);
        }
    }

    // A piece waits only for one of its own class, or for commits that queue.
    private void BeginTurns(BacklogKind kind)
    {
        var turns = _turns[(int)kind];
        if (!turns.IsAnyWaiting)
        {
            return;
        }

        var now = Now;
        var isHeldBack = _isBusy && _plan.Turns.HoldsBack(_backlogs[(int)kind], _queue.SecondsAt(now));
        while ((!isHeldBack || now >= _owedAt[(int)kind])
            && turns.BeginNext(PieceBytesOf(kind)) is var (waiter, sizeInBytes))
        {
            _owedAt[(int)kind] = now + _plan.Turns.RestSecondsAfter(sizeInBytes);
            waiter.SetResult(new DiskTurn(this, kind, sizeInBytes));
        }
    }

    private void Count(long planned = 0, long unsynced = 0, long background = 0)
    {
        if (planned + unsynced + background is not 0 and var bytes)
        {
            lock (_lock)
            {
                (_movedBytes, _window.MovedBytes) = (_movedBytes + bytes, _window.MovedBytes + bytes);
                _window.UnsyncedBytes += unsynced;
                _window.BackgroundBytes += background;
            }
        }
    }

    private void EndWindow()
    {
        var scale = _settings.Scale;
        var isSaturated = _window.IsSaturated(scale);
        _window.HasWaitingBacklog =
            Array.Exists(_backlogs, static backlog => backlog is { Urgency: > 0, WaitsForDisk: true });
        _window.LacksCores = (isSaturated || _window.HasWaitingBacklog) && _cores?.WereFull() == true;
        var lacksCores = isSaturated && _window.LacksCores;
        _meter.Observe(_window, isSaturated && !lacksCores);
        var load = _window.Load(scale) with
        {
            LatencySeconds = _latency.Seconds,
            BestBytes = _meter.BestBytes,
            IsSaturated = isSaturated && !lacksCores,
            LacksCores = lacksCores,
            IsJournalApart = _isJournalApart,
        };
        _load = _load.Towards(load, Math.Min(1, 2 * _window.Seconds / RecentSeconds));
        Replan();

        var weight = Math.Min(1, _window.Seconds / AdviceSeconds);
        _commitLoad = new CommitLoad(
            double.Lerp(_commitLoad.BusyShare, _window.BusySeconds / _window.Seconds, weight),
            double.Lerp(_commitLoad.SaturatedShare, isSaturated ? 1 : 0, weight),
            double.Lerp(_commitLoad.JournalShare, _window.JournalShare, weight),
            _window.WroteOnce ? _plan.ForCommits.Bytes / _plan.ForCommits.Requests : null,
            _meter.Limit.Bytes)
        {
            SaturatedSeconds = _commitLoad.SaturatedSeconds + (isSaturated ? _window.Seconds : 0),
            OverloadedSeconds = _commitLoad.OverloadedSeconds + (isSaturated && !HasRoomToGive()
                ? _window.Seconds
                : Math.Min(_window.Seconds, _window.JournalVolumeSeconds)),
        };
        _window = default;
    }

    // Background work beyond its small share gives way to producers, unless its urgency forbids that.
    private bool HasRoomToGive() => _window.BackgroundBytes > YieldingShareMin * _window.MovedBytes
        && !Array.Exists(_backlogs, static backlog => backlog.Urgency > 1);

    private void Replan()
    {
        var load = _load with { ProbeRequests = _meter.ProbeRequests, RoundFactor = _meter.RoundFactor };
        _plan = DiskPlan.Of(_meter.Limit, load, _backlogs, _settings, _plan);
        _cachedFrom = _plan.CachedFrom;
    }

    private T Read<T>(Func<DiskDevice, T> read)
    {
        lock (_lock)
        {
            return read(this);
        }
    }
}
