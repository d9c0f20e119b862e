using System.Collections.Concurrent;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Replication.Context;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Repair;

/// <summary>
/// Replaces the damaged ranges of this broker's replicas by the records of other replicas, one segment at a time. The
/// replica stays in sync meanwhile, and leads if it led: it may be the only one that is whole somewhere else.
/// Each log directory is looked after by itself, so a disk that hangs holds up only its own repairs.
/// </summary>
public sealed class ReplicaRepairs : IAsyncDisposable
{
    private const int LookMs = 500;
    private const int LookMsMax = 2_500;
    private const int ReplicasPerLookMs = 4;
    private const int LooksPerReclaim = 4;

    private readonly ConcurrentDictionary<Replica, RepairCase> _cases = new();
    private readonly ReplicationContext _context;
    private readonly ReplicaRegistry _replicas;
    private readonly ILeaderConnector _connector;
    private readonly ILogger _logger;
    private readonly List<CopyClient> _clients = [];
    private readonly List<BackgroundLoop> _loops = [];
    private long _foundCount;
    private long _repairedCount;

    internal ReplicaRepairs(
        ReplicationContext context, ReplicaRegistry replicas, ILeaderConnector connector, ILogger logger) =>
        (_context, _replicas, _connector, _logger) = (context, replicas, connector, logger);

    /// <summary>How many damaged ranges were found since the start.</summary>
    public long FoundCount => Volatile.Read(ref _foundCount);

    /// <summary>How many ranges were replaced since the start.</summary>
    public long RepairedCount => Volatile.Read(ref _repairedCount);

    /// <summary>The damage that is not repaired, also before its first try.</summary>
    public IReadOnlyList<DamageReport> Reports =>
    [
        .. _replicas.Replicas.SelectMany(replica =>
            replica.IsSound || replica.Condition.DamagedOffset is not { } offset ? []
            : _cases.GetValueOrDefault(replica)?.Reports is { Count: > 0 } reports ? reports
            : (IReadOnlyList<DamageReport>)[new(replica.Log.Partition, offset, offset, DamageState.Waiting, [])]),
    ];

    /// <summary>The pause between looks for damage. Each walks all replicas, so thousands make it longer.</summary>
    internal int CalmLookMs { get; private set; } = LookMs;

    /// <summary>Whether damage was met that has not had its first try, on a disk that answers.</summary>
    public bool IsBusy => _replicas.Replicas.Any(replica =>
        replica.Condition is { DamagedOffset: not null } condition
        && (condition.HasNewDamage || _cases.GetValueOrDefault(replica) is not { Reports.Count: > 0 })
        && !replica.Log.Disk.IsHung());

    /// <summary>Gives up lost records, so that readers pass them. All replicas are asked for them once more.</summary>
    /// <param name="partition">Topic and number.</param>
    /// <param name="firstOffset">As in its report.</param>
    /// <param name="endOffset">As in its report.</param>
    /// <returns>NONE when it will be done; INVALID_REQUEST when these offsets are not known to be lost.</returns>
    public ErrorCode Skip(TopicPartition partition, long firstOffset, long endOffset)
    {
        if (_replicas.FindReplica(partition) is not { } replica)
        {
            return ErrorCode.ReplicaNotAvailable;
        }

        var known = _cases.GetValueOrDefault(replica);
        var lost = known?.Reports.FirstOrDefault(report =>
            (report.State, report.FirstOffset, report.EndOffset) == (DamageState.Lost, firstOffset, endOffset));
        if (lost is null)
        {
            return ErrorCode.InvalidRequest;
        }

        known!.Skip(lost);
        return ErrorCode.None;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_loops.Select(loop => loop.DisposeAsync().AsTask())).ConfigureAwait(false);
        await Task.WhenAll(_clients.Select(client => client.DisposeAsync().AsTask())).ConfigureAwait(false);
    }

    /// <summary>Begins, once the replicas are open.</summary>
    public void Start()
    {
        foreach (var directory in _replicas.Directories)
        {
            var copies = new CopyClient(_context, _connector);
            _clients.Add(copies);
            Repeat(LookMs, cancellation => LookAsync(directory.Disk, copies, cancellation));
            Repeat(LooksPerReclaim * CalmLookMs, cancellation => ReclaimAsync(directory, cancellation));
        }
    }

    private void Repeat(int pauseMs, Func<CancellationToken, Task<int>> stepAsync)
    {
        _loops.Add(new BackgroundLoop(_context, stepAsync, _logger));
        _loops[^1].Start(pauseMs);
    }

    private List<Replica> ReplicasOn(DiskExecutor disk, Func<Replica, bool> isWanted) =>
        [.. _replicas.Replicas.Where(replica => replica.Log.Disk == disk && isWanted(replica))];

    private async Task<int> ReclaimAsync(LogDirectory directory, CancellationToken cancellation)
    {
        if (!directory.IsOffline)
        {
            await directory.Disk.RunAsync(DiskClass.Maintenance, () =>
            {
                directory.Strays.Erase(_replicas.PurgedTopicIds);
                directory.Strays.Reclaim(FindCommitted, cancellation);
            }).ConfigureAwait(false);
        }

        return LooksPerReclaim * CalmLookMs;

        (PartitionLog, long)? FindCommitted(TopicPartition partition) =>
            _replicas.FindReplica(partition) is { } replica
            && replica is { Leading: not null } or { Following.AgreesWithLeader: true }
            && (replica.Log.Disk == directory.Disk || !replica.Log.Disk.StandsStill())
                ? (replica.Log, replica.HighWatermark)
                : null;
    }

    // What the leader lacks must not keep a follower from the records behind it.
    private async Task PassHolesAsync(DiskExecutor disk, CopyClient copies, CancellationToken cancellation)
    {
        foreach (var replica in ReplicasOn(disk, one => one.Following?.BlockedOffset is not null))
        {
            if (replica.Following is { BlockedOffset: { } offset } follower
                && await copies.ReadAsync(replica.Image.Leader, replica, offset, cancellation).ConfigureAwait(false)
                    is { Kind: CopyKind.Damaged } answer)
            {
                await replica.Log.Writes.RunAsync(DiskClass.Replica, () => follower.PassHole(answer.Batches))
                    .ConfigureAwait(false);
            }
        }
    }

    private async Task<int> LookAsync(DiskExecutor disk, CopyClient copies, CancellationToken cancellation)
    {
        await PassHolesAsync(disk, copies, cancellation).ConfigureAwait(false);
        foreach (var replica in ReplicasOn(disk, one => !one.IsSound && one.Condition.State != ReplicaState.Whole))
        {
            await RepairIfDueAsync(replica, copies, cancellation).ConfigureAwait(false);
        }

        foreach (var replica in _cases.Keys.Where(replica => replica.Log.Disk == disk))
        {
            if (replica.Condition.State == ReplicaState.Whole || !_replicas.IsHosted(replica))
            {
                replica.Note(RepairNews.Repaired);
                _cases.TryRemove(replica, out _);
            }
        }

        if (_cases.IsEmpty)
        {
            await copies.DisposeAsync().ConfigureAwait(false);
        }

        CalmLookMs = Math.Clamp(_replicas.Replicas.Count() / ReplicasPerLookMs, LookMs, LookMsMax);
        return _cases.IsEmpty ? CalmLookMs : LookMs;
    }

    private async Task RepairIfDueAsync(Replica replica, CopyClient copies, CancellationToken cancellation)
    {
        var known = _cases.GetOrAdd(replica, _ => new RepairCase());
        if (!known.TryTake())
        {
            return;
        }

        try
        {
            known.NoteLeaderEpoch(replica.Image.LeaderEpoch);
            if (known.IsDue(_context.NowMs) || replica.Condition.HasNewDamage)
            {
                known.BackOff(_context.NowMs);
                await RepairAsync(replica, known, copies, cancellation).ConfigureAwait(false);
            }
        }
        finally
        {
            known.Release();
        }
    }

    private async Task RepairAsync(Replica replica, RepairCase known, CopyClient copies, CancellationToken cancellation)
    {
        var log = replica.Log;
        List<DamagedRange> ranges = [];
        List<DamageReport> reports = [];
        long? refetchOffset = null;
        try
        {
            ranges = await OnDiskAsync(() => log.Repair.FindDamage(cancellation)).ConfigureAwait(false);
            TellFound(replica, known, ranges);
            foreach (var ofSegment in ranges.GroupBy(range => range.SegmentOffset))
            {
                var search = new RangeSearch(replica, ofSegment.Key, copies, _replicas.Directories, known.Skipped);
                foreach (var range in ofSegment)
                {
                    await search.SearchAsync(range, cancellation).ConfigureAwait(false);
                }

                if (!search.Patch.IsEmpty
                    && await OnDiskAsync(() => log.Repair.TryApply(search.Patch, cancellation)).ConfigureAwait(false))
                {
                    known.NoteProgress();
                    TellApplied(replica, search);
                }

                reports.AddRange(search.Missing);
                // What the patch has brought before it may hold transactions that this log cannot judge.
                refetchOffset ??= search.RefetchOffset is { } refused
                    ? ofSegment.Last(range => range.FirstOffset <= refused).FirstOffset
                    : null;
            }

            reports.AddRange(await OnDiskAsync(() => ReportDoubt(replica, known)).ConfigureAwait(false));
        }
        catch (Exception failure) when (failure is IOException or LogUnavailableException or TimeoutException)
        {
            // A directory that failed says so itself, and a full one too.
            _logger.LogDebug(
                failure, "The repair of damaged records in {Partition} failed, and will be retried", replica);
            var damagedOffset = replica.Condition.DamagedOffset;
            refetchOffset = failure is LogCorruptException ? damagedOffset : null;
            var (first, end) = (damagedOffset ?? 0, log.LogEndOffset);
            reports = [.. ranges.DefaultIfEmpty(new DamagedRange(first, first, end)).Select(range =>
                new DamageReport(log.Partition, range.FirstOffset, range.EndOffset, DamageState.Waiting, []))];
        }

        if (refetchOffset is not { } offset || !_replicas.TryGiveUp(replica, offset))
        {
            TellMissing(replica, known, reports);
        }

        Task<T> OnDiskAsync<T>(Func<T> work) => log.Disk.RunAsync(DiskClass.Maintenance, work);
    }

    // With another holder the registry gives such a replica up.
    private List<DamageReport> ReportDoubt(Replica replica, RepairCase known)
    {
        if (replica.Log.Repair.DoubtedRange is not { } range)
        {
            return [];
        }

        if (known.Skipped.Any(given => given.FirstOffset == range.FirstOffset))
        {
            replica.Log.Repair.AcceptDoubted();
            TellSkipped(replica, range.FirstOffset, range.EndOffset);
            return [];
        }

        List<int> others = [.. replica.Image.Holders.Where(id => id != _context.NodeId)];
        var state = others.Count > 0 ? DamageState.Waiting : DamageState.Lost;
        return [new DamageReport(replica.Log.Partition, range.FirstOffset, range.EndOffset, state, others)];
    }

    private void TellFound(Replica replica, RepairCase known, List<DamagedRange> ranges)
    {
        // What is left of a range that was repaired in part is no news.
        foreach (var range in ranges.Where(range =>
            !known.Told.Exists(told => told.FirstOffset <= range.FirstOffset && range.EndOffset <= told.EndOffset)))
        {
            Interlocked.Increment(ref _foundCount);
            _logger.LogError(
                ClusterEvents.Of("records-damaged"),
                "{Partition}: the records at offsets {First} to {Last} are damaged in {Folder}",
                replica,
                range.FirstOffset,
                Math.Max(range.FirstOffset, range.EndOffset - 1),
                replica.Log.DirectoryPath);
        }

        known.Told.Clear();
        known.Told.AddRange(ranges);
    }

    private void TellApplied(Replica replica, RangeSearch search)
    {
        foreach (var (firstOffset, endOffset, brokerId) in search.Found)
        {
            Interlocked.Increment(ref _repairedCount);
            _logger.LogWarning(
                ClusterEvents.Of("records-repaired"),
                "{Partition}: the damaged offsets {First} to {Last} were replaced by the copy of broker {BrokerId}",
                replica,
                firstOffset,
                endOffset - 1,
                brokerId);
        }

        search.Skipped.ForEach(lost => TellSkipped(replica, lost.FirstOffset, lost.EndOffset));
        foreach (var (producerId, firstOffset) in search.Patch.UnknownOutcomes)
        {
            _logger.LogWarning(
                ClusterEvents.Of("damage-skipped"),
                "{Partition}: the outcome of the transaction of producer {ProducerId} from offset {First} is lost, "
                + "so read_committed consumers may miss its records",
                replica,
                producerId,
                firstOffset);
        }
    }

    private void TellSkipped(Replica replica, long firstOffset, long endOffset) => _logger.LogWarning(
        ClusterEvents.Of("damage-skipped"),
        "{Partition}: an operator has discarded the lost offsets {First} to {Last}, and consumers skip them",
        replica,
        firstOffset,
        endOffset - 1);

    private void TellMissing(Replica replica, RepairCase known, List<DamageReport> reports)
    {
        var lost = reports.FindAll(report => report.State == DamageState.Lost);
        foreach (var report in lost.Where(report => !known.Reports.Any(told =>
            (told.State, told.FirstOffset) == (DamageState.Lost, report.FirstOffset))))
        {
            _logger.LogError(
                ClusterEvents.Of("no-whole-copy"),
                "{Partition}: no replica has an intact copy of the offsets {First} to {Last}. Restore the segment from "
                + "a backup, or skip the offsets with 'fastlog cluster skip-damage'",
                replica,
                report.FirstOffset,
                report.EndOffset - 1);
        }

        // Producers have waited only since this replica leads.
        var isStalled = replica.Leading is not null && known.IsStalledIn(replica.Image.LeaderEpoch);
        replica.Note(lost.Count > 0 ? RepairNews.NoCopy : isStalled ? RepairNews.Stalled : RepairNews.Unfinished);
        known.Reports = reports;
    }
}
