using FastLog.Simulation.Brokers;
using FastLog.Simulation.Checks;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;
using FastLog.Storage;

namespace FastLog.Simulation.Disks;

/// <summary>
/// One history in which old segments rot on all disks at once, each in other places, among crashes and cut links. No
/// replica need be whole at any time. Yet no reader gets a wrong record, and all are whole and equal at the end.
/// </summary>
internal sealed class RotHistory
{
    private const int QuietMsMax = 120_000;
    private const int LookMs = 500;

    // A start reads the newest segments for producers and epochs. Damage there is the subject of DiskHistory.
    private const int SparedSegmentsCount = 3;

    private readonly SimulatedWorld _world;
    private readonly BrokerCluster _cluster;
    private readonly PartitionFolder _folder = new(0);
    private readonly List<(long FirstOffset, long EndOffset)> _hit = [];
    private bool _hasEnded;

    private RotHistory(int seed, Action<string>? tell)
    {
        _world = new SimulatedWorld(seed, tell);
        _cluster = new BrokerCluster(seed, _world, DrawPlan, BrokerMistake.None);
    }

    /// <summary>Runs one history and tells what failed in it; null when nothing did.</summary>
    /// <param name="seed">The seed.</param>
    /// <param name="tell">Gets the events as lines.</param>
    public static string? FindFailure(int seed, Action<string>? tell = null) =>
        HistoryRuns.FindFailure(new RotHistory(seed, tell).Run);

    private static BrokerPlan DrawPlan(SimulatedWorld world)
    {
        var (plan, replicasCount) = (BrokerPlan.Draw(world), world.Pick([2, 3]));
        return plan with
        {
            HasRot = true,
            Replication = plan.Replication with { ScrubPeriodMs = world.Pick([2_000, 6_000]) },
            BrokersCount = replicasCount,
            ReplicasCount = replicasCount,
            InsyncReplicasMin = world.Pick([1, 2]),
            PartitionsCount = 1,
            HasGroup = false,
            HasDenseIndexes = world.Happens(0.7),
            SegmentBytes = 1_000,
            NoiseMs = 8_000,
            CalmMsMax = world.Pick([3_000, 30_000]),
            ProduceMsMax = world.Pick([50, 150]),
            SyncMsMax = world.Pick([1, 5]),
            CheckpointMsMax = 500,
            CheckpointsRecoveryPoints = true,
        };
    }

    private static long BaseOffsetOf(string path) =>
        SegmentNames.TryParse(Path.GetFileName(path), SegmentNames.Log, out var offset) ? offset : -1;

    private static PartitionLog? LogOf(BrokerMachine broker) =>
        broker.Replicas?.FindReplica(new TopicPartition(BrokerCluster.Topic, 0))?.Log;

    private void Run()
    {
        _cluster.SetUp();
        var machines = _cluster.Brokers.Concat<SimulatedMachine>(_cluster.Controllers).ToList();
        var misfortune = new Misfortune(_world, _cluster.Network, machines, _cluster.Plan.CalmMsMax);
        new ControllerMajority(_world, _cluster).Begin();
        misfortune.Begin();
        Rot();
        _world.RunUntil(_world.NowMs + _cluster.Plan.NoiseMs, static () => false);
        misfortune.End();
        _hasEnded = _cluster.IsEnding = true;
        for (var waitedMs = 0; FindLack() is { } lack; waitedMs += LookMs)
        {
            if (waitedMs >= QuietMsMax)
            {
                throw new SimulationFailure($"after {QuietMsMax} ms in which nothing went wrong: {lack}");
            }

            _world.RunUntil(_world.NowMs + LookMs, static () => false);
        }

        var logs = new LogBytesCheck();
        foreach (var broker in _cluster.Brokers)
        {
            logs.Add(broker.Id, LogOf(broker)!, LogOf(broker)!.LogEndOffset);
            _cluster.CheckOf(BrokerCluster.Topic, 0).CheckAll(broker.Id, RecordText.Read(LogOf(broker)!));
        }
    }

    private void Rot() => _world.After(_world.Random.Next(1_000), () =>
    {
        if (!_hasEnded)
        {
            var wholeEnd = _cluster.Brokers.Min(broker =>
                broker.Disk.HasStopped ? 0 : _folder.ReadCheckpoint(broker.Disk, OffsetCheckpointFile.RecoveryPoint));
            foreach (var broker in _cluster.Brokers.Where(broker => wholeEnd > 0 && _world.Happens(0.7)))
            {
                Flip(broker, wholeEnd);
            }

            Rot();
        }
    });

    private void Flip(BrokerMachine broker, long wholeEnd)
    {
        var paths = _folder.Files(broker.Disk).Where(_folder.IsSegment).ToList();
        var committedEnd = _cluster.Brokers.Min(
            one => one.Replicas?.FindReadable(BrokerCluster.Topic, 0)?.HighWatermark ?? 0);
        if (paths.Count <= SparedSegmentsCount)
        {
            return;
        }

        var number = _world.Random.Next(paths.Count - SparedSegmentsCount);
        var (path, bytes) = (paths[number], broker.Disk.ReadAll(paths[number]));
        var (firstOffset, endOffset) = (BaseOffsetOf(path), BaseOffsetOf(paths[number + 1]));
        var batches = StoredBatch.Split(bytes).ToList();
        if (batches.Count == 0 || endOffset >= Math.Min(wholeEnd, committedEnd))
        {
            return;
        }

        var index = _world.Random.Next(batches.Count);
        var inBatch = _world.Random.Next(_world.Happens(0.5) ? 27 : batches[index].SizeBytes);
        // A wrong length or offset may hide the rest of the segment.
        var hit = inBatch >= 27 ? (batches[index].Offset, batches[index].NextOffset) : (firstOffset, endOffset);
        if (_hit.Exists(other => other.FirstOffset < hit.Item2 && hit.Item1 < other.EndOffset))
        {
            return;
        }

        _hit.Add(hit);
        var position = batches.Take(index).Sum(batch => batch.SizeBytes) + inBatch;
        _world.History.Note(
            $"DAMAGE on broker {broker.Id}: {path}, byte {inBatch} of the batch at offset {batches[index].Offset}");
        broker.Disk.FlipBit(path, position, _world.Random.Next(8));
        // This disk has no page cache, which would keep the good bytes for as long as they are trusted.
        foreach (var segment in LogOf(broker)?.CurrentSegments ?? [])
        {
            segment.Verified.Forget(segment.SizeInBytes);
        }
    }

    private string? FindLack()
    {
        var image = _cluster.Journal.Image.FindTopic(BrokerCluster.Topic)!.Partitions[0];
        if (image.Leader < 0 || image.Isr.Length < image.Replicas.Length
            || _cluster.Brokers.Any(broker => !broker.IsServing || LogOf(broker) is null))
        {
            return $"{_folder.Name} is {BrokerCluster.Describe(image)}";
        }

        var led = _folder.ReadWhole(_cluster.Brokers[image.Leader - 1].Disk);
        var endOffset = LogOf(_cluster.Brokers[image.Leader - 1])!.LogEndOffset;
        foreach (var broker in _cluster.Brokers)
        {
            var whole = _folder.ReadWhole(broker.Disk);
            var common = StoredBatch.CountCommon(whole, led);
            if ((common == 0 ? 0 : whole[common - 1].NextOffset) is var equalEnd && equalEnd != endOffset)
            {
                return $"the disks of broker {broker.Id} and leader {image.Leader} are whole and equal to offset "
                    + $"{equalEnd} of {endOffset}";
            }
        }

        return _cluster.FindComplaint();
    }
}
