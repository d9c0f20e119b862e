using FastLog.Metadata.Images;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Checks;
using FastLog.Simulation.Machines;
using FastLog.Storage;

namespace FastLog.Simulation.Disks;

/// <summary>
/// Holds the disks of one partition against what was committed: no healthy disk loses any of it, and no damaged one
/// loses the last copy of what the damage spared. What has no copy any more is lost, and health must say so until an
/// operator accepts it.
/// </summary>
internal sealed class PartitionCopies
{
    private readonly SimulatedWorld _world;
    private readonly BrokerCluster _cluster;

    // What a leader's high watermark has passed, and so all that was acknowledged or read, is in one of these two.
    private readonly HashSet<StoredBatch> _kept = [];
    private readonly HashSet<StoredBatch> _lost = [];

    // The lost batches of which a broker can know.
    private readonly HashSet<StoredBatch> _vouched = [];

    // What flips and torn writes outside the checksum have made of batches.
    private readonly HashSet<StoredBatch> _forged = [];
    private bool _hasWrongStart;

    public PartitionCopies(SimulatedWorld world, BrokerCluster cluster, int index)
    {
        (_world, _cluster, Index) = (world, cluster, index);
        Folder = new PartitionFolder(index);
        Check = cluster.CheckOf(BrokerCluster.Topic, index);
        Replicas = [.. cluster.Brokers.Select(broker => new StoredReplica(broker, Folder))];
    }

    public int Index { get; }

    public PartitionFolder Folder { get; }

    public PartitionRecordsCheck Check { get; }

    /// <summary>One for each broker, in their order; also for those that are no replicas.</summary>
    public IReadOnlyList<StoredReplica> Replicas { get; }

    /// <summary>The end of the batch that was committed last.</summary>
    public long CommittedEnd { get; private set; }

    /// <summary>How many batches were committed.</summary>
    public int CommitsCount { get; private set; }

    public PartitionImage Image => _cluster.Image.FindTopic(BrokerCluster.Topic)!.Partitions[Index];

    /// <summary>Whether committed records may have no copy left, and nobody has accepted that.</summary>
    public bool HasLoss => _lost.Count > 0;

    /// <summary>Whether an operator has asked for an unclean election, and no leader has come of it yet.</summary>
    public bool IsUncleanAsked { get; set; }

    /// <summary>Whether a byte was flipped in a batch's leader epoch, which no checksum covers.</summary>
    public bool HasWrongEpoch { get; set; }

    private DiskWatch Disks => _cluster.Disks!;

    /// <summary>A broker has done something.</summary>
    public void Look(NodeMachine broker)
    {
        var (replica, isGarbled) = (Replicas[broker.Id - 1], Disks.IsGarbled(broker.Id, Index));
        var open = broker.Replicas?.FindReplica(Folder.Partition);
        if (open is not null && replica.FollowAppends(open.Log) is { } wrong)
        {
            throw _world.Fail($"{Folder.Name}: broker {broker.Id} accepts a damaged batch at {wrong.Offset}");
        }

        if (replica.IsToBeRead && !isGarbled)
        {
            NoteTorn(replica);
            OnDropped(replica, replica.Read(batch => HasWrongEpoch || !_forged.Contains(batch)), "from its files");
        }

        if (broker.IsServing && replica.Unreported.Count > 0)
        {
            _vouched.UnionWith(replica.Unreported.Where(_lost.Contains));
            replica.Unreported.Clear();
        }

        if (open is null)
        {
            return;
        }

        replica.OnDurable(open.Log.DurableEndOffset, Disks.IsUnderDamage(broker.Id, Index));
        while (open.Leading is { } leading && replica.TakeCommitted(leading.HighWatermark) is { } batch)
        {
            if (batch.Offset >= open.Log.LogStartOffset)
            {
                Commit(batch);
            }
        }

        if (open.Log.LogStartOffset is > 0 and var start)
        {
            OnHidden(replica, [.. replica.Held.Where(batch => batch.Offset < start).OrderBy(batch => batch.Offset)]);
        }
    }

    /// <summary>Damage may take the checkpoint that shows a loss, before a start has got far enough to tell.</summary>
    public void OnStruck(NodeMachine broker, SimulatedFileSystem before) => Replicas[broker.Id - 1].Unreported
        .RemoveAll(lost => lost.Offset >= CheckpointedEnd(broker.Disk) && lost.Offset < CheckpointedEnd(before));

    /// <summary>Damage has reached a replica's records.</summary>
    /// <param name="damage">What was done.</param>
    /// <param name="synced">What was synced on that disk just before.</param>
    public void OnDamaged(Damage damage, SimulatedFileSystem synced)
    {
        var replica = Replicas[damage.Broker.Id - 1];
        var (inSegments, found) = (Folder.ReadSound(synced), Folder.ReadSound(damage.Broker.Disk));
        _forged.UnionWith(damage.Flipped is null ? [] : found.Except(replica.Batches));

        // What was reported as stored and is not synced in its segment is in the journal.
        List<StoredBatch> journaled = _cluster.Plan.IsSynced ? [.. replica.Held.Except(inSegments)] : [];
        replica.VouchedEnd = damage.HasLostIdentity && _cluster.Plan.IsSynced ? long.MaxValue
            : damage.WasUnderProcess || damage.IsOlderDirectory ? 0
            : journaled.Select(batch => batch.NextOffset).DefaultIfEmpty().Max();
        Harm(replica, damage.IsInJournal ? journaled : [.. replica.Held.Except(found)]);
    }

    /// <summary>The power has failed under a replica that does not sync: its log ends at the first gap.</summary>
    public void OnMemoryLost(NodeMachine broker)
    {
        var replica = Replicas[broker.Id - 1];
        var gapOffset = replica.Held.Except(Folder.ReadSound(broker.Disk)).Min(batch => (long?)batch.Offset);
        Harm(replica, [.. replica.Held.Where(batch => batch.Offset >= gapOffset)]);
    }

    /// <summary>A broker is about to open its directory: notes which losses it can know of.</summary>
    public void OnStarting(NodeMachine broker)
    {
        var replica = Replicas[broker.Id - 1];
        if (replica.Harmed.Count == 0)
        {
            return;
        }

        var end = Math.Max(replica.VouchedEnd, CheckpointedEnd(broker.Disk));
        replica.Unreported.AddRange(replica.Harmed.Where(batch => batch.Offset < end && _lost.Contains(batch)));
        replica.TornFrom = replica.Harmed.Select(batch => batch.Offset).Where(offset => offset >= end)
            .Append(replica.TornFrom).Min();
        replica.Harmed.Clear();
        replica.VouchedEnd = 0;
    }

    /// <summary>Health is ok on all brokers: no record may be missing of which one of them can know.</summary>
    public void OnHealthy()
    {
        if (Replicas.Any(replica => Disks.IsUnderDamage(replica.Broker.Id, Index)))
        {
            return;
        }

        var present = Replicas.SelectMany(replica => replica.Served).Select(batch => batch.Content).ToHashSet();
        foreach (var batch in _lost.Where(batch => !present.Contains(batch.Content)).ToList())
        {
            var holes = Replicas.Where(replica => replica.HasHoleAt(batch)).ToList();
            if (holes.Count > 0 && holes.TrueForAll(replica => replica.Log!.Damage.Offset is null))
            {
                // Nobody has read the damage yet. Scrubbing has to find it before the history ends.
                _vouched.Add(batch);
            }
            else if (holes.Count > 0 || _vouched.Contains(batch))
            {
                throw _world.Fail($"{Folder.Name}: health is ok, and the committed record {batch} is missing; it is "
                    + BrokerCluster.Describe(Image));
            }
            else
            {
                _world.History.Note($"{Folder.Name}: {batch} is excused: nothing vouches for that end of the log");
                _lost.Remove(batch);
            }
        }
    }

    /// <summary>The operator accepts the loss of offsets that health names.</summary>
    public void OnSkipped(long firstOffset, long endOffset)
    {
        // Readers meet a gap, also where the damaged batch was never committed.
        Check.MayDiverge = true;
        _lost.RemoveWhere(batch => batch.Overlaps(firstOffset, endOffset));
    }

    /// <summary>An unclean election gives up what the elected replica lacks, and no more.</summary>
    public void OnMetadata()
    {
        if (IsUncleanAsked && Image.Leader >= 0)
        {
            IsUncleanAsked = false;
            Lose([.. _kept.Except(Replicas[Image.Leader - 1].Held)], "the operator has given them up");
            _lost.Clear();
        }
    }

    /// <summary>The first committed batch that is not among some; null when all are.</summary>
    public StoredBatch? FindLacking(IEnumerable<StoredBatch> found) => _kept.Concat(_lost)
        .ExceptBy(found.Select(batch => batch.Content), batch => batch.Content)
        .MinBy(batch => batch.Offset);

    private long CheckpointedEnd(SimulatedFileSystem disk) => Math.Max(
        Folder.ReadCheckpoint(disk, OffsetCheckpointFile.RecoveryPoint),
        Folder.ReadCheckpoint(disk, OffsetCheckpointFile.HighWatermark));

    // Without syncs only holders count: nobody waits for a replica that the leader has gone on without.
    private bool HasCopy(StoredBatch batch) => Replicas.Any(replica => replica.Held.Contains(batch)
        && (_cluster.Plan.IsSynced || Image.Holders.Contains(replica.Broker.Id)));

    // Lost bytes that end within a base offset leave a sound batch at an offset where it never was.
    private void NoteTorn(StoredReplica replica)
    {
        var found = Folder.ReadSound(replica.Broker.Disk);
        var torn = replica.Batches.Except(found).ToLookup(batch => batch.Content.Crc);
        _forged.UnionWith(found.Except(replica.Batches).Where(batch => torn[batch.Content.Crc].Any(
            written => written.Offset > batch.Offset && (batch.Offset == 0 || batch.Offset == (byte)written.Offset))));
    }

    private void Commit(StoredBatch batch)
    {
        if (batch.IsEmpty || _forged.Contains(batch) || !_kept.Add(batch))
        {
            return;
        }

        (CommittedEnd, CommitsCount) = (batch.NextOffset, CommitsCount + 1);
        _lost.Remove(batch);
        _vouched.Remove(batch);
        if ((Disks.Damage is not null || !_cluster.Plan.IsSynced) && !HasCopy(batch))
        {
            Lose([batch], "no copy is safe");
        }
    }

    private void Harm(StoredReplica replica, List<StoredBatch> batches)
    {
        replica.Harm(batches);
        Lose(batches.FindAll(batch => _kept.Contains(batch) && !HasCopy(batch)), "no copy is left");
    }

    // Nobody deletes records here. But a flipped digit in the log's start looks as if somebody had.
    private void OnHidden(StoredReplica replica, List<StoredBatch> hidden)
    {
        _hasWrongStart |= Path.GetFileName(Disks.Damage?.Flipped?.Path) == OffsetCheckpointFile.LogStart;
        if (_hasWrongStart && Image.Replicas.Length == 1)
        {
            Harm(replica, hidden);
            _vouched.UnionWith(hidden);
        }
        else
        {
            OnDropped(replica, hidden, "by moving its log's start");
        }
    }

    private void OnDropped(StoredReplica replica, List<StoredBatch> gone, string how)
    {
        var isDamaged = Disks.Damage?.Broker == replica.Broker;
        gone.RemoveAll(batch => !_kept.Contains(batch) || (isDamaged && HasCopy(batch)));
        if (gone.Count == 0)
        {
            return;
        }

        if (isDamaged && gone[0].Offset > replica.TornFrom)
        {
            Lose(gone, "they lay behind what looks like a torn write");
            return;
        }

        var who = isDamaged ? "the damaged disk lost the last copy of" : "a healthy disk lost";
        throw _world.Fail(
            $"{Folder.Name}: {who} committed records: broker {replica.Broker.Id} dropped offsets {gone[0].Offset} to "
            + $"{gone[^1].NextOffset - 1} {how}; it is {BrokerCluster.Describe(Image)}");
    }

    private void Lose(List<StoredBatch> batches, string reason)
    {
        if (batches.Count == 0)
        {
            return;
        }

        var (first, end) = (batches.Min(batch => batch.Offset), batches.Max(batch => batch.NextOffset));
        _world.History.Note($"{Folder.Name}: offsets {first} to {end - 1} may be LOST: {reason}");
        _kept.ExceptWith(batches);
        _lost.UnionWith(batches);
        foreach (var (offset, value) in batches.SelectMany(batch => batch.Records))
        {
            Check.Excuse(offset, value);
        }
    }
}
