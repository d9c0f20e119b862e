using FastLog.Replication.Partitions;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Checks;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Disks;

/// <summary>
/// The end of a history, when nothing goes wrong any more: with no more help than health asks for, each partition
/// gets a leader and takes writes, all its replicas are in sync with the same records, and health is ok.
/// </summary>
internal sealed class RecoveryCheck(SimulatedWorld world, BrokerCluster cluster, DiskWatch disks)
{
    private const int QuietMsMax = 60_000;
    private const int LookMs = 1_100;

    /// <exception cref="SimulationFailure">Something did not hold.</exception>
    public void Run()
    {
        new AdvisedOperator(world, cluster, disks).Begin();
        var commitsCounts = Array.ConvertAll(disks.Partitions, partition => partition.CommitsCount);
        Await(partition => FindLeaderless(partition)
            ?? (partition.CommitsCount > commitsCounts[partition.Index] + 1 ? null : "it takes no writes"));

        // A slow follower catches up only when the producers have ended.
        cluster.IsEnding = true;
        Await(partition => FindLeaderless(partition) ?? FindBehind(partition));

        // Scrubbing finds what no reader has met. Reading all disks after each event would take too long.
        // It looks twice, since a replica that was found in doubt just now is given up within a second.
        // A wrong epoch in an only copy is no flaw that the files show, so scrubbing gets the time to come to it.
        world.Wait(disks.Partitions.Any(one => one.HasWrongEpoch) ? 2 * cluster.Plan.Replication.ScrubPeriodMs : 0);
        var untilMs = world.NowMs + QuietMsMax;
        for (var wellCount = 0; wellCount < 2;)
        {
            world.Wait(LookMs);
            var lack = FindLack(partition =>
                FindLeaderless(partition) ?? FindBehind(partition) ?? cluster.FindComplaint() ?? FindFlaw(partition));
            wellCount = lack is null ? wellCount + 1 : world.NowMs < untilMs ? 0 : throw lack;
        }

        Array.ForEach(disks.Partitions, CheckRecords);
    }

    private static Partition? Find(NodeMachine broker, PartitionCopies partition) =>
        broker.Replicas?.FindReadable(BrokerCluster.Topic, partition.Index);

    private IEnumerable<NodeMachine> BrokersOf(PartitionCopies partition) =>
        partition.Image.Replicas.Select(id => cluster.Brokers[id - 1]);

    private void Await(Func<PartitionCopies, string?> findLack)
    {
        world.RunUntil(world.NowMs + QuietMsMax, () => disks.Partitions.All(partition => findLack(partition) is null));
        if (FindLack(findLack) is { } lack)
        {
            throw lack;
        }
    }

    private SimulationFailure? FindLack(Func<PartitionCopies, string?> findLack) =>
        Array.Find(disks.Partitions, partition => findLack(partition) is not null) is { } lacking
            ? new SimulationFailure(
                $"{lacking.Folder.Name}: {findLack(lacking)} after {QuietMsMax} ms in which nothing went wrong; "
                + $"{cluster.FindComplaint() ?? "health is ok"}; {Describe(lacking)}")
            : null;

    private string? FindLeaderless(PartitionCopies partition)
    {
        var image = partition.Image;
        if (image.Leader < 0)
        {
            return partition.IsUncleanAsked ? "no leader in spite of an unclean election" : "no leader";
        }

        return cluster.Brokers[image.Leader - 1].Replicas?.Find(BrokerCluster.Topic, partition.Index) is null
            ? $"leader {image.Leader} serves nothing"
            : null;
    }

    private string? FindBehind(PartitionCopies partition)
    {
        var image = partition.Image;
        if (BrokersOf(partition).FirstOrDefault(one => !one.IsServing || !image.Isr.Contains(one.Id)) is { } absent)
        {
            return $"replica {absent.Id} is not back in sync";
        }

        var end = Find(cluster.Brokers[image.Leader - 1], partition)!.Log.LogEndOffset;
        return BrokersOf(partition).FirstOrDefault(one => Find(one, partition)?.HighWatermark != end) is { } behind
            ? $"replica {behind.Id} is behind"
            : null;
    }

    // Reads the files alone: by now all that was gathered has to be there.
    private string? FindFlaw(PartitionCopies partition)
    {
        var led = partition.Folder.ReadSound(cluster.Brokers[partition.Image.Leader - 1].Disk);
        foreach (var broker in BrokersOf(partition))
        {
            var (found, log) = (partition.Folder.ReadSound(broker.Disk), Find(broker, partition)!.Log);
            if (partition.FindLacking(found) is { } lacking)
            {
                return $"replica {broker.Id} lacks the committed record {lacking}";
            }

            var start = Math.Min(found.FirstOrDefault()?.Offset ?? long.MaxValue, log.LogStartOffset);
            if (!found.Select(batch => batch.Offset).Append(log.LogEndOffset)
                .SequenceEqual(found.Select(batch => batch.NextOffset).Prepend(start)))
            {
                return $"replica {broker.Id} has a hole";
            }

            if (!found.Where(batch => !batch.IsEmpty).SequenceEqual(led.Where(batch => !batch.IsEmpty)))
            {
                return $"replica {broker.Id} differs from its leader";
            }
        }

        return null;
    }

    private void CheckRecords(PartitionCopies partition)
    {
        var logs = new LogBytesCheck();
        foreach (var broker in BrokersOf(partition))
        {
            var replica = Find(broker, partition)!;
            logs.Add(broker.Id, replica.Log, replica.HighWatermark);
            partition.Check.CheckAll(broker.Id, RecordText.Read(replica.Log));
        }
    }

    private string Describe(PartitionCopies partition)
    {
        var replicas = BrokersOf(partition).Select(broker =>
        {
            var log = Find(broker, partition) is { } found
                ? $"log {found.Log.LogStartOffset} to {found.Log.LogEndOffset}"
                : "no log served";
            var whole = partition.Folder.ReadWhole(broker.Disk).LastOrDefault()?.NextOffset ?? 0;
            return $"{broker.Id}: {log}, disk whole to {whole}";
        });
        return $"it is {BrokerCluster.Describe(partition.Image)}, committed to {partition.CommittedEnd} "
            + $"({string.Join("; ", replicas)})";
    }
}
