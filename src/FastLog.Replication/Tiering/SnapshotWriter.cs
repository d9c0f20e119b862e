using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Snapshots;
using FastLog.Tiering.Stores;

namespace FastLog.Replication.Tiering;

/// <summary>
/// Keeps a snapshot of a led partition in the store. It copies the log once, and then adds what is new. It builds on no
/// other leader's parts, and deletes an older snapshot only when its own is whole and the log has lost none of it.
/// </summary>
internal sealed class SnapshotWriter : IDisposable
{
    // The last part is written again with every change, so it stays this many times smaller than the others may get.
    private const int LastPartDivisor = 16;

    private readonly TieringContext _tiering;
    private readonly IUploadSource _partition;
    private readonly Replica _replica;
    private readonly int _leaderEpoch;
    private readonly string _prefix;
    private readonly CancellationTokenSource _ended;
    private readonly CancellationToken _end;
    private readonly Chore _chore;
    private volatile Saved? _saved;
    private Snapshot? _own;
    private SnapshotPart? _kept;
    private long _checkedMs;
    private bool _hasLeftovers;

    public SnapshotWriter(
        TieringContext tiering, IUploadSource partition, Replica replica, RemoteFolder folder,
        CancellationToken stopping)
    {
        (_tiering, _partition, _replica, _leaderEpoch) = (tiering, partition, replica, partition.LeaderEpoch);
        _prefix = new ObjectNames(folder, replica.Index).Prefix;
        _ended = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        _end = _ended.Token;
        _chore = new Chore($"Writing the snapshot of {partition}", StepAsync, _end) { Log = replica.Log };
    }

    public string? Problem => _chore.Problem;

    private long NowMs => _tiering.Context.NowMs;

    private long WallMs => _tiering.Context.Time.GetUtcNow().ToUnixTimeMilliseconds();

    // Offsets and schemas are small, and must not wait behind segments, in a pool or for the quota.
    private bool IsUrgent => SnapshotTopics.IsState(_replica.Topic);

    // Uploaded records are of no use without their schemas.
    private long PauseMs => _replica.Topic == InternalTopics.Schemas ? 0 : _tiering.Config.TaskIntervalMs;

    // The positions that groups have now are worth more than those that the log has lost.
    private bool HoldsPositions =>
        _replica.Topic is InternalTopics.ConsumerOffsets or InternalTopics.ShareGroupState;

    private bool IsCheckDue => NowMs - Volatile.Read(ref _checkedMs) >= _tiering.Options.SweepPeriodMs;

    // max.compaction.lag.ms promises that old values go, from the store too. What another leader's snapshot or that of
    // an earlier run holds of them is not known.
    private bool MayHoldErased => _replica.Log.Config.HasCompactionDeadline
        && (_own is null || (_own.Last is not null && _replica.Log.Compaction.IsCopyOverdue(WallMs)));

    /// <summary>Whether it was made for this leadership.</summary>
    public bool IsOf(IUploadSource? leading) => leading == _partition && leading.LeaderEpoch == _leaderEpoch;

    /// <summary>Begins what is due.</summary>
    public void Look() => (IsUrgent ? _tiering.Sweepers : _tiering.Copiers).Offer(
        _chore,
        _partition.HasCommittedEpoch
        && (_saved is not { } saved || IsCheckDue || IsBehind(saved)));

    public void Dispose()
    {
        _ended.Cancel();
        _ended.Dispose();
    }

    private bool IsBehind(Saved saved) => (!IsCurrent(saved.Last) || MayHoldErased) && NowMs - saved.AtMs >= PauseMs;

    private bool IsCurrent(SnapshotPart last) =>
        last.EndOffset >= _partition.LastStableOffset && last.StartOffset >= _partition.LogStartOffset;

    private async Task<bool> StepAsync()
    {
        _saved = null;
        var stored = _own is null || IsCheckDue ? await CompareAsync().ConfigureAwait(false) : null;
        var last = stored ?? await WritePartAsync(_own!).ConfigureAwait(false);
        _saved = last is null ? null : new Saved(last, NowMs);
        return last is null;
    }

    /// <returns>The store's last part if nothing is to be written; else null, and there is a snapshot to go on with.
    /// </returns>
    private async Task<SnapshotPart?> CompareAsync()
    {
        var names = await _tiering.Store.ListAllAsync(_prefix, _end).ConfigureAwait(false);
        var chain = SnapshotChain.Choose(names);
        var last = chain.Parts is [.., { IsLast: true } found] ? found : null;
        _own = _own?.Last is null || (last == _own.Last && chain.Missing is null) ? _own : null;
        _hasLeftovers = names.Count > (_own?.Parts.Count + 1 ?? 0);
        if (last is not null && last != _own?.Last && !HoldsPositions && !IsCutOnPurpose(last)
            && (last == _kept || await HasLostRecordsAsync(chain).ConfigureAwait(false)))
        {
            // Remembered, because compaction may remove the batch that shows it.
            (_own, _kept) = (null, last);
            throw LastCopy(last);
        }

        Volatile.Write(ref _checkedMs, NowMs);
        if (chain.Missing is null && _replica.Image.UncleanEpoch <= last!.Epoch && IsCurrent(last))
        {
            if (last.EndOffset > _replica.Log.LogEndOffset)
            {
                throw LastCopy(last);
            }

            // Its writer may have ended before it deleted these, and an idle topic gets no other snapshot.
            var replaced = names.Where(name => SnapshotPart.Parse(name) is { } part && last.Replaces(part));
            await _tiering.Store.DeleteAllAsync(replaced, _end).ConfigureAwait(false);
            if (!MayHoldErased)
            {
                return last;
            }
        }

        // Leader epochs fall when the controllers come back from a backup.
        _own ??= new Snapshot(
            Math.Max(_leaderEpoch, last?.Epoch ?? 0),
            (names.Max(name => SnapshotPart.Parse(name)?.Generation) ?? 0) + 1);
        return null;
    }

    // A mirror has taken the topic over since, and the replicas have kept what it cut.
    private bool IsCutOnPurpose(SnapshotPart last) =>
        last.Epoch < _replica.Mirror?.Find(_replica.Index)?.CutEpoch;

    private IOException LastCopy(SnapshotPart last) => new(
        $"the object store has records before offset {last.EndOffset} that this log has lost; to continue without "
        + $"them, move {_prefix} out of the store");

    // A log that has lost its end grows again, so the snapshot's last batch is compared too.
    private async Task<bool> HasLostRecordsAsync(SnapshotChain chain)
    {
        var hasLost = chain.Parts[^1].EndOffset > _replica.Log.LogEndOffset;
        if (!hasLost && await ReadLastBatchAsync(chain).ConfigureAwait(false) is { } saved)
        {
            hasLost = await _replica.Log.Disk
                .RunAsync(DiskClass.Maintenance, () => CommittedBatches.HasReplaced(_partition, saved))
                .ConfigureAwait(false);
        }

        return hasLost;
    }

    // The last part may be empty.
    private async Task<RecordBatchHeader?> ReadLastBatchAsync(SnapshotChain chain)
    {
        foreach (var part in chain.Parts.Reverse().Take(2))
        {
            try
            {
                var bytes = await _tiering.Store.GetAsync(_prefix + part.Name, _end).ConfigureAwait(false);
                if (Crc32C.Compute(bytes) == part.Crc && CommittedBatches.LastOf(bytes) is { } batch)
                {
                    return batch;
                }
            }
            catch (IOException e) when (e is FileNotFoundException or UnreadableObjectException)
            {
                // A part that cannot be read must not keep a new snapshot from being written.
            }
        }

        return null;
    }

    /// <returns>The part, if it was the last one.</returns>
    private async Task<SnapshotPart?> WritePartAsync(Snapshot own)
    {
        own.NoteCleaner(_replica, NowMs);
        var partBytes = _tiering.Options.ChunkBytes;
        var target = own.TargetOffset ??= _partition.LastStableOffset;
        var (bytes, end) = await _replica.Log.Disk
            .RunAsync(DiskClass.Maintenance, () => CommittedBatches.Read(_partition, own.EndOffset, target, partBytes))
            .ConfigureAwait(false);
        if (MayHoldErased || own.IsOutdatedBy(_replica, _partition.Settings.DeleteRetentionMs, NowMs))
        {
            (_own, _hasLeftovers) = (new Snapshot(own.Epoch, own.Generation + 1), true);
            return null;
        }

        var part = new SnapshotPart(
            own.Epoch, own.Generation, own.EndOffset, end, _partition.LogStartOffset, Crc32C.Compute(bytes.Span),
            IsLast: end >= target && bytes.Length <= partBytes / LastPartDivisor);
        await PutAsync(part, bytes).ConfigureAwait(false);
        if (!part.IsLast)
        {
            own.Parts.Add(part);
            own.SizeInBytes += bytes.Length;
            return null;
        }

        var replaced = own.Last;
        (own.Last, own.TargetOffset) = (part, null);
        await DeleteOlderAsync(own, replaced == part ? null : replaced).ConfigureAwait(false);
        return part;
    }

    private async Task PutAsync(SnapshotPart part, ReadOnlyMemory<byte> bytes)
    {
        await (IsUrgent ? Task.CompletedTask : _tiering.Quota.TakeAsync(bytes.Length, _end)).ConfigureAwait(false);
        try
        {
            await _tiering.Store.PutAsync(_prefix + part.Name, bytes, _end).ConfigureAwait(false);
        }
        catch (IOException)
        {
            _hasLeftovers = true;
            throw;
        }
    }

    private async Task DeleteOlderAsync(Snapshot own, SnapshotPart? replaced)
    {
        IEnumerable<string> older = replaced is null ? [] : [_prefix + replaced.Name];
        if (_hasLeftovers)
        {
            older = (await _tiering.Store.ListAllAsync(_prefix, _end).ConfigureAwait(false))
                .Where(name => SnapshotPart.Parse(name)?.Rank.CompareTo(own.Last!.Rank) <= 0)
                .Except(own.Parts.Append(own.Last!).Select(part => _prefix + part.Name));
        }

        _hasLeftovers = true;
        await _tiering.Store.DeleteAllAsync(older, _end).ConfigureAwait(false);
        _hasLeftovers = false;
    }

    private sealed record Saved(SnapshotPart Last, long AtMs);

    private sealed class Snapshot(int epoch, long generation)
    {
        // When the copy began, or was last ahead of the cleaner.
        private (long CleanedOffset, long AtMs) _safe;

        public int Epoch => epoch;

        public long Generation => generation;

        /// <summary>All but the last one.</summary>
        public List<SnapshotPart> Parts { get; } = [];

        public long SizeInBytes { get; set; }

        public long EndOffset => Parts is [.., var part] ? part.EndOffset : 0;

        public SnapshotPart? Last { get; set; }

        /// <summary>Where the next last part is due, however fast the log grows meanwhile.</summary>
        public long? TargetOffset { get; set; }

        public void NoteCleaner(Replica replica, long nowMs)
        {
            if (Parts.Count == 0 && Last is null)
            {
                replica.Log.Compaction.BeginCopy();
            }

            var cleaned = replica.Log.Compaction.CleanedOffset;
            _safe = Parts.Count == 0 || cleaned <= EndOffset ? (cleaned, nowMs) : _safe;
        }

        /// <summary>Whether compaction has halved the log, or may have removed a tombstone that is not copied yet while
        /// the value before it is. A tombstone stays for delete.retention.ms after that value has gone.</summary>
        public bool IsOutdatedBy(Replica replica, long tombstonesKeptMs, long nowMs) =>
            (Last is not null && SizeInBytes > 2 * replica.Log.SizeInBytes)
            || (replica.Log.Compaction.CleanedOffset > Math.Max(EndOffset, _safe.CleanedOffset)
                && nowMs - _safe.AtMs >= tombstonesKeptMs / 2);
    }
}
