using FastLog.Platform;
using FastLog.Platform.Sharing;
using FastLog.Replication.Context;
using FastLog.Replication.Partitions;
using FastLog.Replication.Tiering;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Repair;

/// <summary>
/// Reads every segment of this broker once in <c>log.scrub.period.ms</c>, and compares it with another replica. What
/// it finds is left to <see cref="ReplicaRepairs"/>. An operator's pass over some partitions goes first. A leader
/// also checks what its partition has in the object store.
/// </summary>
public sealed class Scrubber : IAsyncDisposable
{
    private const int IdleMs = 500;
    private const int StoreWaitMs = 10;
    private const int CheckpointMs = 60_000;
    private const int BytesPerSecondMin = 65_536;

    private readonly Lock _lock = new();
    private readonly ReplicationContext _context;
    private readonly ReplicaRegistry _replicas;
    private readonly ReplicaRepairs _repairs;
    private readonly CopyClient _copies;
    private readonly ReplicaComparison _comparison;
    private readonly ILogger _logger;
    private readonly BackgroundLoop _loop;
    private ScrubCheckpoint _stored = new(0, null, []);
    private Task _storing = Task.CompletedTask;
    private volatile ScrubPass? _pass;
    private volatile Verification? _verification;
    private long _beganMs;
    private long _storedAtMs;
    private long _readBytes;
    private bool _isStarted;

    internal Scrubber(
        ReplicationContext context,
        ReplicaRegistry replicas,
        ReplicaRepairs repairs,
        ILeaderConnector connector,
        ILogger logger)
    {
        (_context, _replicas, _repairs, _logger) = (context, replicas, repairs, logger);
        _copies = new CopyClient(context, connector);
        _comparison = new ReplicaComparison(replicas, _copies, context.NodeId, logger);
        _loop = new BackgroundLoop(context, StepAsync, logger);
    }

    /// <summary>Bytes that were read since the start.</summary>
    public long ReadBytes => Volatile.Read(ref _readBytes);

    /// <summary>By how long the running pass has exceeded its period; 0 when it has not.</summary>
    public long OverdueMs => _pass is not null && _context.Options.ScrubPeriodMs is > 0 and var periodMs
        ? Math.Max(0, WallMs - Volatile.Read(ref _beganMs) - periodMs)
        : 0;

    /// <summary>All offsets that are wrong on this broker: damaged ones, and those in which replicas differ.</summary>
    public IReadOnlyList<DamageReport> Reports =>
    [
        .. _repairs.Reports,
        .. _comparison.Reports,
        .. DamageReport.OfLostEnds(_replicas.Replicas),
        .. Tiering?.Reports ?? [],
    ];

    /// <summary>How far the last pass is that an operator has asked for; null when there was none.</summary>
    public VerificationProgress? Progress => _verification is { } asked
        ? new VerificationProgress(asked.Id, !asked.HasEnded, asked.Pass.ReadBytes, asked.Pass.TotalBytes)
        {
            FoundCount = _repairs.FoundCount + _replicas.DamagedCount - asked.FoundBefore,
            RepairedCount = _repairs.RepairedCount - asked.RepairedBefore,
            UnreadCount = asked.UnreadCount,
        }
        : null;

    /// <summary>The broker's tiered storage, whose objects a pass checks too; null when it has none.</summary>
    public TieredStorage? Tiering { get; set; }

    private long WallMs => _context.Time.GetUtcNow().ToUnixTimeMilliseconds();

    private LogDirectory? Home => _replicas.Directories.FirstOrDefault(directory => !directory.IsOffline);

    /// <summary>Begins a pass now. One that is still running begins again as a part of it.</summary>
    /// <param name="partitions">What to read; those that this broker does not host are left out.</param>
    /// <param name="bytesPerSecond">How fast; 0 or less for <c>log.scrub.io.max.bytes.per.second</c>.</param>
    /// <param name="readsStore">Whether objects of the store are downloaded, and not only looked for.</param>
    /// <returns>The id of the pass. A later pass has a higher one.</returns>
    public long Verify(IEnumerable<TopicPartition> partitions, long bytesPerSecond, bool readsStore)
    {
        lock (_lock)
        {
            var before = _verification;
            var running = before is { HasEnded: false } ? before : null;
            var hosted = partitions.Union(running?.Pass.Partitions ?? []).Where(_replicas.IsAssigned)
                .Select(_replicas.FindReplica).ToList();
            _verification = new Verification(
                Math.Max(WallMs, (before?.Id ?? 0) + 1),
                new ScrubPass(hosted.OfType<Replica>(), readsStore: readsStore || running?.Pass.ReadsStore == true),
                bytesPerSecond > 0
                    ? Math.Max(bytesPerSecond, BytesPerSecondMin)
                    : _context.Options.ScrubBytesPerSecondMax,
                running?.FoundBefore ?? _repairs.FoundCount + _replicas.DamagedCount,
                running?.RepairedBefore ?? _repairs.RepairedCount)
            {
                UnreadCount = hosted.Count(replica => replica is null),
            };
            return _verification.Id;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _loop.DisposeAsync().ConfigureAwait(false);
        await _copies.DisposeAsync().ConfigureAwait(false);
        if (_isStarted)
        {
            _isStarted = false;
            await _storing.ConfigureAwait(false);
            Store(isUrgent: true);
            await _storing.ConfigureAwait(false);
        }
    }

    /// <summary>Goes on where the last run of the broker has stopped, once the replicas are open.</summary>
    public void Start()
    {
        if (Home is { } home)
        {
            using var access = home.Disk.Borrow();
            _stored = home.ReadScrubCheckpoint() ?? _stored;
        }

        _beganMs = _stored.BeganMs;
        _pass = _stored.Next is { } next ? new ScrubPass(_replicas.Replicas, next) : null;
        foreach (var (partition, offset) in _stored.Damaged)
        {
            _replicas.FindReplica(partition)?.NoteDamage(offset);
        }

        _isStarted = true;
        _loop.Start(IdleMs);
    }

    private async Task<int> StepAsync(CancellationToken cancellation)
    {
        var config = _context.Options;
        Store(isUrgent: false);
        if (_verification is { HasEnded: false } asked)
        {
            if (asked.Pass.Partition is not null)
            {
                return await ScrubAsync(asked.Pass, asked.BytesPerSecond, cancellation).ConfigureAwait(false);
            }

            // The operator is to hear what has become of the damage.
            asked.HasEnded = !_repairs.IsBusy;
            return IdleMs;
        }

        if (_pass is null && ScrubSchedule.IsDue(config.ScrubPeriodMs, WallMs - _beganMs, _context.NowMs))
        {
            Volatile.Write(ref _beganMs, WallMs);
            _pass = new ScrubPass(_replicas.Replicas);
        }

        if (_pass is { Partition: not null } pass && config.ScrubPeriodMs > 0)
        {
            var rate = ScrubSchedule.BytesPerSecond(config, pass.TotalBytes, pass.LeftBytes, WallMs - _beganMs);
            return await ScrubAsync(pass, rate, cancellation).ConfigureAwait(false);
        }

        if (_pass is { Partition: null } ended)
        {
            _logger.LogInformation(
                "The background scan for damaged records (scrubbing) has read all replicas on this broker, "
                + "{Bytes} bytes",
                ended.TotalBytes);
            _pass = null;
        }

        await _copies.DisposeAsync().ConfigureAwait(false);
        return _repairs.CalmLookMs;
    }

    private async Task<int> ScrubAsync(ScrubPass pass, long bytesPerSecond, CancellationToken cancellation)
    {
        var nowMs = _context.NowMs;
        var dueMs = pass.LastStep is { } last
            ? last.BeganMs + ScrubSchedule.DurationMs(last.SizeInBytes, bytesPerSecond)
            : nowMs;
        if (dueMs >= nowMs + 1)
        {
            // A long pause is taken in parts, so that an operator's pass or a new setting need not wait for its end.
            return (int)Math.Min(dueMs - nowMs, IdleMs);
        }

        var sizeInBytes = 0;
        try
        {
            var replica = _replicas.FindReplica(pass.Partition!.Value);
            if (replica is not null && pass.EndOffset is null)
            {
                pass.EndOffset = replica.Log.LogEndOffset;
                _comparison.Begin(replica);
            }

            var (offset, endOffset) = (pass.Offset, Math.Min(pass.EndOffset ?? 0, replica?.Log.LogEndOffset ?? 0));
            if (replica is not null && offset < endOffset)
            {
                sizeInBytes = await ScrubLogAsync(pass, replica, endOffset, bytesPerSecond, cancellation)
                    .ConfigureAwait(false);
            }
            else if ((pass.Store ??= replica is null ? null : Tiering?.BeginScrub(replica, pass.ReadsStore))
                is { HasEnded: false } store)
            {
                sizeInBytes = await store.StepAsync(cancellation).ConfigureAwait(false);
                pass.CountRead(sizeInBytes);
            }
            else
            {
                pass.NextPartition();
                return 0;
            }
        }
        catch (TimeoutException) when (pass == _pass && OverdueMs == 0)
        {
            // The disk hangs. It has until the end of the period, when the other disks need their next pass.
            pass.PutOff();
            return IdleMs;
        }
        catch (Exception failure) when (failure is IOException or LogUnavailableException or TimeoutException)
        {
            _logger.LogWarning(
                "{Partition} could not be scanned for damaged records: {Problem}", pass.Partition, failure.Message);
            pass.NextPartition();
            if (_verification is { } asked && asked.Pass == pass)
            {
                asked.UnreadCount++;
            }
        }

        Interlocked.Add(ref _readBytes, sizeInBytes);

        // Time that went by unused is not made up for in a rush.
        pass.LastStep = (Math.Max(dueMs, nowMs - 1), sizeInBytes);
        return pass.Store is { IsWaiting: true } ? StoreWaitMs : 0;
    }

    private async Task<int> ScrubLogAsync(
        ScrubPass pass, Replica replica, long endOffset, long bytesPerSecond, CancellationToken cancellation)
    {
        var (log, offset) = (replica.Log, pass.Offset);
        var committedEnd = Math.Min(endOffset, replica.HighWatermark);
        var stepBytes = ScrubSchedule.StepBytes(bytesPerSecond, log.Disk.Device.PieceBytesOf(BacklogKind.Scrubbing));
        var turn = await log.Disk.Device.TakeTurnAsync(BacklogKind.Scrubbing, stepBytes).ConfigureAwait(false);
        var stepped = log.Disk.RunUnlessHungAsync(DiskClass.Maintenance, () =>
        {
            cancellation.ThrowIfCancellationRequested();
            log.Repair.RestoreIfDeleted(offset, cancellation);
            return log.Scrub.Step(offset, offset < committedEnd ? committedEnd : endOffset, stepBytes);
        });
        turn.EndAfter(stepped);
        var step = await stepped.ConfigureAwait(false);
        if (step.NextOffset <= committedEnd)
        {
            await _comparison.CompareAsync(replica, offset, step, pass.Uncompared, cancellation).ConfigureAwait(false);
        }

        pass.Advance(step);
        return step.SizeInBytes;
    }

    // Damage is stored too, so that a restart does not make a broker look well.
    private void Store(bool isUrgent)
    {
        if (!_storing.IsCompleted || Home is not { } home)
        {
            return;
        }

        List<(TopicPartition Partition, long Offset)> damaged =
        [
            .. _repairs.Reports.Select(report => (report.Partition, report.FirstOffset))
                // What the last run knew has no report before its first try.
                .Union(_stored.Damaged.Where(place => _replicas.ConditionOf(place.Partition)?.DamagedOffset >= 0))
                .OrderBy(place => place.Item2),
        ];
        var next = _pass?.Next;
        var hasNews = _beganMs != _stored.BeganMs
            || (next is null) != (_stored.Next is null)
            || damaged.Count != _stored.Damaged.Count;
        if (hasNews || (next != _stored.Next && (isUrgent || _context.NowMs - _storedAtMs >= CheckpointMs)))
        {
            (_stored, _storedAtMs) = (new ScrubCheckpoint(_beganMs, next, damaged), _context.NowMs);
            _storing = home.Disk.RunAsync(DiskClass.Maintenance, () => home.WriteScrubCheckpoint(_stored));
        }
    }

    private sealed record Verification(
        long Id, ScrubPass Pass, long BytesPerSecond, long FoundBefore, long RepairedBefore)
    {
        public bool HasEnded { get; set; }

        public int UnreadCount { get; set; }
    }
}
