using System.Buffers;
using FastLog.Metadata.Images;
using FastLog.Replication.Partitions;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Machines;
using FastLog.Tiering;
using FastLog.Tiering.Objects;

namespace FastLog.Simulation.Tiering;

/// <summary>Holds the store, the metadata and the brokers' logs against each other whenever one changes.</summary>
internal sealed class TierWatch
{
    // A batch of one record, which has the most bytes for each.
    private const int RecordBytesMax = 80;

    private static readonly string[] Suffixes = [ObjectNames.Log, ObjectNames.Indexes, ObjectNames.Manifest];

    private readonly SimulatedWorld _world;
    private readonly BrokerCluster _cluster;
    private readonly Watched[] _partitions;
    private long _clockErrorMsMax;
    private bool _isReplaced;

    public TierWatch(SimulatedWorld world, BrokerCluster cluster, SimulatedStore? store = null)
    {
        (_world, _cluster, Store) = (world, cluster, store ?? new SimulatedStore(world));
        _partitions = [.. Enumerable.Range(0, cluster.Plan.PartitionsCount)
            .Select(index => new Watched(index, new PartitionLedger(world, $"{BrokerCluster.Topic}-{index}")))];
        Store.Deleting += OnDeleting;
    }

    public SimulatedStore Store { get; }

    public bool HadUncleanElection => _partitions.Any(partition => partition.Ledger.HadUncleanElection);

    private TieringPlan Plan => _cluster.Plan.Tiering!;

    private TopicImage? Topic => _cluster.Image.FindTopic(BrokerCluster.Topic);

    public PartitionLedger LedgerOf(int partition) => _partitions[partition].Ledger;

    /// <summary>Gives what tells whether the store has grown past all that any log has had by now.</summary>
    public Func<bool> WhenStorePassesLogs()
    {
        var ends = Array.ConvertAll(_partitions, partition => partition.EndOffsetMax);
        return () => _partitions.All(partition => partition.Remote!.EndOffset > ends[partition.Index]);
    }

    /// <summary>This cluster comes after one that is down, and must have all that the other one had uploaded.</summary>
    public void Succeed(TierWatch old)
    {
        (old._isReplaced, _clockErrorMsMax) = (true, old._clockErrorMsMax);
        Store.Deleting -= old.OnDeleting;
        foreach (var (partition, before) in _partitions.Zip(old._partitions))
        {
            partition.Remote = Topic?.Remote?.LogOf(partition.Index);
            (partition.EndOffsetMax, partition.InheritedEnd) = (before.EndOffsetMax, before.Remote!.EndOffset);
            partition.Ledger.AllowStart(before.Ledger.StartMax);
            var start = before.Remote.StartOffset;
            partition.Expired = before.Recorded.FindAll(segment => segment.EndOffset <= start);
            partition.UnmarkedStart = Store.Find(before.Names.OfStart(start)) is null ? start : null;
            foreach (var record in before.Remote.Segments.SelectMany(segment => RecordsOf(before, segment)))
            {
                partition.Ledger.OnCommitted(record, "in the old cluster's store", leaderEpoch: -1);
            }
        }
    }

    /// <summary>A machine of this cluster begins to write or delete an object.</summary>
    public void OnChange(SimulatedMachine machine, string name)
    {
        if (_isReplaced)
        {
            throw _world.Fail($"broker {machine.Id} of a cluster that was replaced changes {name}");
        }
    }

    /// <summary>Something was committed to the metadata log.</summary>
    public void OnMetadata()
    {
        foreach (var partition in _partitions)
        {
            var (before, remote) = (partition.Remote, Topic?.Remote?.LogOf(partition.Index));
            partition.Remote = remote;
            if (before is not null && before.Folder != remote?.Folder)
            {
                _world.History.Note($"{partition.Ledger.Name} has given up {before.Folder.Prefix}");
                partition.Ledger.WasSwitchedOff = true;
                partition.Ledger.AllowStart(before.EndOffset);
                before = null;
            }

            if (remote is not null && !ReferenceEquals(remote, before))
            {
                OnRecorded(partition, before?.EndOffset ?? 0, remote);
            }

            if (Topic?.Partitions[partition.Index].UncleanEpoch is { } epoch && epoch > partition.UncleanEpoch
                && Plan.UncleanElections != UncleanElections.Never)
            {
                _world.History.Note($"{partition.Ledger.Name} has had an unclean election");
                partition.UncleanEpoch = epoch;
                partition.Ledger.OnUncleanElection(epoch, remote!.EndOffset);
                _cluster.CheckOf(BrokerCluster.Topic, partition.Index).MayDiverge = true;
            }
        }
    }

    /// <summary>A broker has done something: its disk has let go of nothing that the store lacks.</summary>
    public void Look(NodeMachine broker)
    {
        _clockErrorMsMax = Math.Max(_clockErrorMsMax, broker.ClockErrorMs);
        foreach (var partition in _partitions)
        {
            if (ReplicaOf(broker, partition.Index)?.Log is not { } log)
            {
                continue;
            }

            partition.EndOffsetMax = Math.Max(partition.EndOffsetMax, log.LogEndOffset);
            if (Math.Max(partition.Ledger.StartMax, partition.Remote?.EndOffset ?? 0) is var end
                && log.LogStartOffset > Math.Max(end, partition.InheritedEnd ?? 0))
            {
                _world.Fail($"{partition.Ledger.Name}: broker {broker.Id} has deleted its records below "
                    + $"{log.LogStartOffset}, and the store ends at {end}");
            }
        }
    }

    /// <summary>Each replica, with the store, has all that was committed, and the same as all others.</summary>
    public void CheckReplicas()
    {
        foreach (var partition in _partitions)
        {
            var stored = partition.Remote?.Segments.SelectMany(segment => RecordsOf(partition, segment)).ToList();
            foreach (var broker in _cluster.Brokers)
            {
                if (ReplicaOf(broker, partition.Index) is not { } replica)
                {
                    continue;
                }

                var records = (stored ?? []).ToDictionary(record => record.Offset);
                using var batches = replica.Log.ReadBatches(replica.Log.LogStartOffset, replica.HighWatermark);
                while (batches.MoveNext())
                {
                    RecordText.Read(new ReadOnlySequence<byte>(batches.Batch.ToArray()))
                        .ForEach(record => records[record.Offset] = record);
                }

                // The broker may not have heard of the newest start yet.
                var start = Math.Max(replica.LogStartOffset, partition.Remote?.StartOffset ?? 0);
                partition.Ledger.CheckAll(broker.Id, start, records);
            }
        }
    }

    /// <summary>What keeps the store from holding all records and exactly what the metadata records.</summary>
    public string? FindLeak()
    {
        var image = _cluster.Image;
        var unwanted = Store.Names
            .Where(name => !name.StartsWith(InternalTopics.ClusterMetadata, StringComparison.Ordinal))
            .Where(name => !name.StartsWith(StoreOwners.Prefix, StringComparison.Ordinal))
            .ToHashSet();
        foreach (var partition in _partitions.Where(partition => partition.Remote is not null))
        {
            var (remote, names) = (partition.Remote!, partition.Names);
            var end = _cluster.Brokers.Max(broker => ReplicaOf(broker, partition.Index)?.Log.LogEndOffset);
            if (remote.EndOffset != end)
            {
                return $"{partition.Ledger.Name} is uploaded to {remote.EndOffset} of {end}";
            }

            // The manifests of a gap tell the next restore that its offsets were used.
            unwanted.RemoveWhere(name => name.StartsWith(names.Prefix, StringComparison.Ordinal)
                && name.EndsWith(ObjectNames.Manifest, StringComparison.Ordinal)
                && remote.Segments.Exists(one => one.IsGap && ObjectNames.Parse(name)?.EndOffset is { } last
                    && one.FirstOffset < last && last <= one.EndOffset));
            var wanted = remote.Segments.Where(one => !one.IsGap)
                .SelectMany(one => Suffixes.Select(suffix => names.Of(one, suffix)))
                .Concat(remote.StartOffset > 0 ? [names.OfStart(remote.StartOffset)] : []);
            if (wanted.FirstOrDefault(name => !unwanted.Remove(name)) is { } lacking)
            {
                return $"the store lacks {lacking}";
            }

            // Records that the partition has lost stay in the store until retention passes them.
            var unrecorded = unwanted.ToList();
            unwanted.RemoveWhere(name => name.StartsWith(names.Prefix, StringComparison.Ordinal)
                && LastCopiesIn(partition, name, unrecorded).Any(partition.MayHaveLost));

            // What an unclean election has left beyond the log's end waits until the log has grown past it.
            unwanted.RemoveWhere(name => partition.Ledger.HadUncleanElection
                && name.StartsWith(names.Prefix, StringComparison.Ordinal)
                && ObjectNames.Parse(name)?.EndOffset > end);
        }

        return unwanted.Min(StringComparer.Ordinal) is { } leaked ? $"the store has leaked {leaked}"
            : image.RetiredFolders.FirstOrDefault() is { } retired ? $"{retired.Prefix} is not forgotten"
            : null;
    }

    private static Replica? ReplicaOf(NodeMachine broker, int partition) =>
        broker.Replicas?.FindReplica(new(BrokerCluster.Topic, partition));

    private void OnRecorded(Watched partition, long endBefore, RemoteLog remote)
    {
        var ledger = partition.Ledger;
        _world.History.Note($"{ledger.Name} has {remote.StartOffset} to {remote.EndOffset} in the store");
        foreach (var segment in remote.Segments.Skip(remote.IndexOf(endBefore)).Except(partition.Expired))
        {
            partition.Recorded.Add(segment);

            // The lost cluster may have deleted expired records while the store refused the mark of their end.
            if (segment.IsGap && segment.EndOffset <= partition.UnmarkedStart)
            {
                (ledger.HasGap, ledger.UnmarkedStart) = (true, segment.EndOffset);
                continue;
            }

            // A leader that adopts a segment rebuilds its manifest afterwards. So does one whose metadata comes from
            // a copy, in which the segment was not yet committed.
            var isAdopted = segment.LeaderEpoch != Topic!.Partitions[partition.Index].LeaderEpoch;
            var manifest = partition.Names.Of(segment, ObjectNames.Manifest);
            var described = Store.IsLost(manifest) || (isAdopted && Store.Find(manifest) is null)
                ? segment
                : SegmentManifest.Decode(Read(partition, segment, ObjectNames.Manifest)).Segment;
            var indexes = SegmentIndexes.Decode(Read(partition, segment, ObjectNames.Indexes));
            var records = RecordsOf(partition, segment);
            var first = ledger.MaySkipTo(records[0].Offset) ? records[0].Offset : segment.FirstOffset;
            ledger.HasGap |= first > segment.FirstOffset;
            if (described != segment
                || indexes.Chunks.Sum(chunk => chunk.SizeInBytes) != segment.SizeInBytes
                || records.Count != segment.EndOffset - first
                || records.Exists(record => record.TimestampMs > segment.MaxTimestampMs
                    || (record.Offset >= remote.StartOffset && record.Epoch != remote.EpochOf(record.Offset))))
            {
                throw _world.Fail($"{ledger.Name}: the store has something else than {segment}");
            }

            ledger.OnStored(segment, records);
        }

        if (remote.StartOffset > ledger.StartMax && !IsExpired(partition, remote.StartOffset))
        {
            throw _world.Fail($"{ledger.Name}: its records below {remote.StartOffset} are deleted without a reason");
        }

        ledger.AllowStart(remote.StartOffset);
    }

    private bool IsExpired(Watched partition, long start) => Plan.RetentionBytes >= 0
        ? (partition.EndOffsetMax - start) * RecordBytesMax >= Plan.RetentionBytes
        : Plan.RetentionMs >= 0 && partition.Ledger.Firm().All(record =>
            record.Offset < partition.Ledger.StartMax || record.Offset >= start
            || record.TimestampMs < _world.Clock.NowMs + _clockErrorMsMax - Plan.RetentionMs);

    private List<ReadRecord> RecordsOf(Watched partition, RemoteSegment segment) => segment.IsGap
        ? []
        : RecordText.Read(new ReadOnlySequence<byte>(Read(partition, segment, ObjectNames.Log)))
            .FindAll(record => record.Offset >= segment.FirstOffset);

    private byte[] Read(Watched partition, RemoteSegment segment, string suffix) =>
        Store.Find(partition.Names.Of(segment, suffix))
        ?? throw _world.Fail($"{partition.Names.Of(segment, suffix)} is recorded, and the store lacks it");

    // Only retention, DeleteRecords or giving up a folder removes the last copy of a record.
    private void OnDeleting(IReadOnlyList<string> names)
    {
        foreach (var partition in _partitions.Where(partition => partition.Remote is not null))
        {
            foreach (var name in names.Where(name => name.StartsWith(partition.Names.Prefix, StringComparison.Ordinal)))
            {
                if (RemoteRules.IsRecorded(partition.Remote!, ObjectNames.Parse(name)!.Value))
                {
                    _world.Fail($"{name} is recorded, and was deleted");
                }

                // Batches without indexes were never uploaded, so an unclean election or a disaster may cost them.
                var isUploaded = Store.Find(Path.ChangeExtension(name, ObjectNames.Indexes)) is not null;
                foreach (var record in LastCopiesIn(partition, name, names).Where(
                    one => one.Offset >= partition.Ledger.StartMax && (isUploaded || !partition.MayHaveLost(one))))
                {
                    _world.Fail($"{name} was deleted with the last copy of {record.Value} at {record.Offset}");
                }
            }
        }
    }

    /// <summary>The records of an object's upload that no other one has, if some objects do not count.</summary>
    private IEnumerable<ReadRecord> LastCopiesIn(Watched partition, string name, IEnumerable<string> ignored)
    {
        var own = RecordsBeside(name).FindAll(record => record.Offset >= partition.Remote!.StartOffset);
        return own.Count == 0 ? own : own.Except(Store.Names.Except(ignored)
            .Where(other => other.StartsWith(partition.Names.Prefix, StringComparison.Ordinal)
                && other.EndsWith(ObjectNames.Indexes, StringComparison.Ordinal)
                && ObjectNames.Parse(other) is { } range
                && range.FirstOffset <= own[^1].Offset && range.EndOffset > own[0].Offset)
            .SelectMany(RecordsBeside));

        List<ReadRecord> RecordsBeside(string one) =>
            RecordText.Read(new ReadOnlySequence<byte>(Store.Find(Path.ChangeExtension(one, ObjectNames.Log)) ?? []));
    }

    private sealed record Watched(int Index, PartitionLedger Ledger)
    {
        /// <summary>What the metadata log says, whoever knows it yet.</summary>
        public RemoteLog? Remote { get; set; }

        public List<RemoteSegment> Recorded { get; } = [];

        /// <summary>What the lost cluster recorded and let go. A copy of its log may commit that once more.</summary>
        public List<RemoteSegment> Expired { get; set; } = [];

        public int UncleanEpoch { get; set; } = -1;

        public long EndOffsetMax { get; set; }

        /// <summary>How far the cluster before this one had uploaded.</summary>
        public long? InheritedEnd { get; set; }

        /// <summary>Where that cluster started, if the store has no mark of it.</summary>
        public long? UnmarkedStart { get; set; }

        public ObjectNames Names => new(Remote!.Folder, Index);

        public bool MayHaveLost(ReadRecord record) => !Ledger.IsFirm(record.Offset, record.Epoch)
            || Ledger.MaySkipTo(record.Offset) || record.Offset >= InheritedEnd;
    }
}
