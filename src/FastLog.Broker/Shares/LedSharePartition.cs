using FastLog.Broker.Coordinators;
using FastLog.Configs;
using FastLog.Coordination.Share;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Shares;

/// <summary>
/// The shell around a <see cref="SharePartition"/> whose partition this broker leads: gives it the lock, the clock and
/// the log, wakes fetches, and has its changes stored. Any thread may call it.
/// </summary>
public sealed partial class LedSharePartition : IOffsetWaiter, IDisposable
{
    /// <summary>The <see cref="Failure"/> of one that is to be loaded anew, as after a reset of its offsets.</summary>
    public const ErrorCode Outdated = ErrorCode.FencedStateEpoch;

    // How often it asks whether its state is still the group's, and gives back the memory of its reader.
    private const int UpkeepIntervalMs = 5_000;

    private readonly Lock _gate = new();
    private readonly Partition _partition;
    private readonly CoordinatorContext _context;
    private readonly ShareStateStore _store;
    private readonly Action<LedSharePartition> _onClosed;
    private readonly ITimer _timer;
    private readonly List<WaitingFetch> _fetches = [];
    private readonly HashSet<string> _membersPreferringCommitted = [];
    private SharePartition? _state;
    private ShareGroupSettings _settings;
    private MetadataImage _image;
    private ShareLogReader? _reader;
    private volatile ErrorCode _failure;
    private long _timerAtMs = long.MaxValue;
    private long _upkeepAtMs;
    private bool _isWatchingLog;
    private bool _isWatchingStore;

    /// <summary>Makes one that is not loaded yet: see <see cref="ConfirmAsync"/>.</summary>
    public LedSharePartition(
        SharePartitionKey key,
        Partition partition,
        CoordinatorContext context,
        ShareStateStore store,
        Action<LedSharePartition> onClosed)
    {
        (Key, _partition, _context, _store, _onClosed) = (key, partition, context, store, onClosed);
        _image = context.Node.Image;
        _settings = context.Node.LiveConfig.ShareSettingsIn(_image, key.GroupId);
        _upkeepAtMs = NowMs + UpkeepIntervalMs;
        _timer = context.Time.CreateTimer(_ => OnTime(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public SharePartitionKey Key { get; }

    /// <summary>Why it serves no more; None while it does.</summary>
    public ErrorCode Failure => _failure != ErrorCode.None ? _failure : _partition.Failure;

    private long NowMs => _context.Clock.NowMs;

    // All members work off one position in the log, so what one of them prefers holds for the others too.
    private ReadIsolation Isolation =>
        _settings.IsReadCommitted || (!_settings.HasOwnIsolation && _membersPreferringCommitted.Count > 0)
            ? ReadIsolation.ReadCommitted
            : ReadIsolation.ReadUncommitted;

    private long LogEndOffset => _partition.EndOffsetFor(Isolation);

    private DeliveryRules Rules => UsualRules.WithPatience(
        _settings.Patient.DeliveriesMax,
        _settings.Patient.BackoffMs,
        _settings.Patient.BackoffMsMax,
        _settings.Patient.WaitingMax);

    private DeliveryRules UsualRules => new(_settings.LockDurationMs, _settings.DeliveriesMax, _settings.RecordLocksMax)
    {
        DelayMs = _settings.DelayMs,
        BackoffMs = _settings.BackoffMs,
        BackoffMsMax = _settings.BackoffMsMax,
        HalvesBatches = FeatureLevels.UsesKafkaShareRecords(_image),
        // A group that reads its own dead letter topic would else fill it for ever.
        HasDeadLetters = _settings.DeadLetterTopic.Length > 0 && _settings.DeadLetterTopic != _partition.Topic,
    };

    /// <summary>Locks records for the member of a session, and writes their batches.</summary>
    /// <returns>What it holds anew; if that is nothing, perhaps why the log cannot be read, or the read from
    /// the disk that is worth waiting for.</returns>
    public (IReadOnlyList<StateBatch> Acquired, ErrorCode Error, Task? DiskRead) Acquire(
        ShareSession session, FetchBudget budget, PooledBufferWriter output)
    {
        lock (_gate)
        {
            NotePreference(session.MemberId, session.PrefersCommitted && !session.IsClosed);
            // What a closed session took now, nobody would release.
            if (Current() is not { } state || session.IsClosed || !state.CanAcquire(LogEndOffset))
            {
                Settle();
                return ([], ErrorCode.None, _diskRead);
            }

            var before = output.WrittenCount;
            _reader ??= new ShareLogReader(_partition, Isolation);
            _reader.Output = output;
            var acquired = state.Acquire(session.MemberId, budget, _reader, NowMs, _context.Clock.WallMs - NowMs);
            var error = acquired.Count > 0 ? ErrorCode.None : _reader.Error;
            _partition.CountFetched(output.WrittenCount - before, isFollower: false);
            ReadWhatWasMissed(_reader);
            Settle();
            return (acquired, error, _diskRead);
        }
    }

    /// <summary>How much of the log lies behind the first record that can be acquired.</summary>
    /// <param name="bytesMax">More bytes than these need not be counted.</param>
    public (long Offsets, int Bytes) MeasureBacklog(int bytesMax)
    {
        lock (_gate)
        {
            var (offset, end) = (Current()?.NextOffset ?? long.MaxValue, LogEndOffset);
            Settle();
            return offset < end
                ? (end - offset, (_reader ??= new(_partition, Isolation)).CountBytes(offset, bytesMax))
                : (0, 0);
        }
    }

    /// <summary>Takes acknowledgements before it returns, and completes when they are durable.</summary>
    public Task<ErrorCode> AcknowledgeAsync(string memberId, IReadOnlyList<Acknowledgement> acknowledgements)
    {
        lock (_gate)
        {
            var error = Current() is { } state
                && (_settings.MayRenew || acknowledgements.All(said => said.Type != AcknowledgeType.Renew))
                    ? state.Acknowledge(memberId, acknowledgements, NowMs)
                    : ErrorCode.InvalidRecordState;
            Settle();
            return error == ErrorCode.None ? StoreAsync() : Task.FromResult(error);
        }
    }

    /// <summary>
    /// Releases all that a member holds. The try counts, as in Kafka, unless it leaves in order at share.version 0.
    /// </summary>
    public void Release(string memberId, bool isOrderly)
    {
        lock (_gate)
        {
            NotePreference(memberId, prefersCommitted: false);
            if (isOrderly && !FeatureLevels.UsesKafkaShareRecords(_context.Node.Image))
            {
                Current()?.TakeBack(memberId, NowMs);
            }
            else
            {
                Current()?.ReleaseAll(memberId, NowMs);
            }

            Settle();
        }
    }

    /// <summary>
    /// Has a fetch woken when there is something for it. Only the one that has waited longest is woken; the next one is
    /// when that one stops waiting and something is left.
    /// </summary>
    /// <param name="fetch">Completed to wake it.</param>
    /// <param name="seenOffsets">A backlog that is too small for it.</param>
    public void Wait(TaskCompletionSource fetch, long seenOffsets)
    {
        lock (_gate)
        {
            _fetches.Add(new(fetch) { SeenOffsets = seenOffsets });
            Settle();
        }
    }

    public void StopWaiting(TaskCompletionSource fetch)
    {
        lock (_gate)
        {
            _fetches.RemoveAll(waiting => waiting.Woken == fetch);
            Settle();
        }
    }

    /// <summary>Follows a change of the partition's leader or of the group's configuration.</summary>
    public void Refresh()
    {
        lock (_gate)
        {
            Current();
            Settle();
        }
    }

    /// <summary>What the metrics show of it; null unless it serves.</summary>
    public ShareFigures? Measure()
    {
        lock (_gate)
        {
            return _state is { } state && Failure == ErrorCode.None
                ? new ShareFigures(
                    _partition.Topic, state.Counts, state.AcquiredCount, state.ArchivingCount,
                    state.LagBehind(LogEndOffset), state.StartOffset)
                : null;
        }
    }

    public void Dispose() => Close(ErrorCode.NotLeaderOrFollower);

    public override string ToString() => $"Share group {Key.GroupId} on {_partition}";

    // The flusher calls, and must not wait for the lock while another thread copies records under it.
    void IOffsetWaiter.OnOffsetReached(Partition p) =>
        NodeEnvironment.Current.Queue(static led => led.OnLogChanged(), this);

    void IOffsetWaiter.OnPartitionFailed(Partition p, ErrorCode error) => ((IOffsetWaiter)this).OnOffsetReached(p);

    /// <summary>The state as of now, under the configuration of now; null unless it serves.</summary>
    private SharePartition? Current()
    {
        if (_state is null || Failure != ErrorCode.None)
        {
            return null;
        }

        if (_context.Node.Image is var image && !ReferenceEquals(image, _image))
        {
            var isNewLevel = FeatureLevels.UsesKafkaShareRecords(image) != FeatureLevels.UsesKafkaShareRecords(_image);
            var settings = _context.Node.LiveConfig.ShareSettingsIn(_image = image, Key.GroupId);
            if (settings != _settings || isNewLevel)
            {
                _settings = settings;
                _state.Follow(Rules);
                ForgetLog();
            }
        }

        _state.Expire(NowMs);
        _state.SkipTo(_partition.LogStartOffset);
        return _state;
    }

    private void NotePreference(string memberId, bool prefersCommitted)
    {
        var before = Isolation;
        _ = prefersCommitted ? _membersPreferringCommitted.Add(memberId) : _membersPreferringCommitted.Remove(memberId);
        if (Isolation != before)
        {
            ForgetLog();
        }
    }

    /// <summary>Drops what was read and awaited under an isolation level that may no longer hold.</summary>
    private void ForgetLog()
    {
        DropReader();
        _partition.RemoveWaiter(this);
        _isWatchingLog = _isWatchingStore = false;
    }

    /// <summary>Starts whatever the state asks for. Every change ends with this.</summary>
    private void Settle()
    {
        if (Failure != ErrorCode.None)
        {
            Close(Failure);
        }
        else if (_state is { } state)
        {
            StartWrites(state);
            WakeFetch(state);
            var dueMs = Math.Min(state.DueMs, _upkeepAtMs);
            if (dueMs < _timerAtMs)
            {
                _timerAtMs = dueMs;
                _timer.Change(TimeSpan.FromMilliseconds(Math.Max(1, dueMs - NowMs)), Timeout.InfiniteTimeSpan);
            }
        }
    }

    private void WakeFetch(SharePartition state)
    {
        if (_fetches.Count == 0 || IsWaitingForStore())
        {
            return;
        }

        var end = LogEndOffset;
        var backlog = Math.Max(0, end - state.NextOffset);
        foreach (var fetch in _fetches)
        {
            if (backlog > fetch.SeenOffsets)
            {
                fetch.Woken.TrySetResult();
                return;
            }

            fetch.SeenOffsets = backlog;
        }

        if (!_isWatchingLog)
        {
            _isWatchingLog = true;
            if (!_partition.TryWaitForRecords(this, Isolation, end))
            {
                ((IOffsetWaiter)this).OnOffsetReached(_partition);
            }
        }
    }

    // A fetch that was woken meanwhile would find nothing, again and again.
    private bool IsWaitingForStore()
    {
        if (!_isWatchingStore && _reader is { AwaitedDownload: > 0 and var download })
        {
            _reader.AwaitedDownload = 0;
            _isWatchingStore = _partition.TryWaitForDownload(this, download);
        }

        return _isWatchingStore;
    }

    private void OnLogChanged()
    {
        lock (_gate)
        {
            if (_isWatchingStore)
            {
                _partition.RemoveWaiter(this);
            }

            _isWatchingLog = _isWatchingStore = false;
            Settle();
        }
    }

    private void OnTime()
    {
        lock (_gate)
        {
            _timerAtMs = long.MaxValue;
            if (Current() is not null && NowMs >= _upkeepAtMs)
            {
                _upkeepAtMs = NowMs + UpkeepIntervalMs;
                DropReader();
                _ = StoreAsync();
            }

            Settle();
        }
    }

    private void DropReader()
    {
        _reader?.Dispose();
        _reader = null;
    }

    private void Close(ErrorCode reason)
    {
        lock (_gate)
        {
            if (_failure == ErrorCode.None)
            {
                _failure = reason;
                _timer.Dispose();
                DropReader();
                _partition.RemoveWaiter(this);
                _onClosed(this);
            }

            _fetches.ForEach(fetch => fetch.Woken.TrySetResult());
        }
    }

    private sealed record WaitingFetch(TaskCompletionSource Woken)
    {
        public long SeenOffsets { get; set; }
    }
}

/// <summary>What the metrics show of a share partition.</summary>
public sealed record ShareFigures(
    string Topic, ShareCounts Counts, long AcquiredCount, long ArchivingCount, long Lag, long StartOffset);
