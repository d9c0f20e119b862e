using FastLog.Metadata.Control;
using FastLog.Replication.Partitions;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Checks;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Machines;
using FastLog.Storage;

namespace FastLog.Simulation.Disks;

/// <summary>
/// The end of a history, when nothing goes wrong any more: without an operator each partition that has a whole copy
/// gets a leader and takes writes, and all its replicas are in sync with the same records.
/// </summary>
internal sealed class RecoveryCheck(SimulatedWorld world, BrokerCluster cluster, DiskWatch disks)
{
    private const int QuietMsMax = 60_000;
    private const int PatienceMs = 10_000;
    private const int LookMs = 1_100;

    /// <exception cref="SimulationFailure">Something did not hold.</exception>
    public void Run()
    {
        world.After(PatienceMs, Operate);
        var commitsCounts = Array.ConvertAll(disks.Partitions, partition => partition.CommitsCount);
        Await(partition => FindLeaderless(partition)
            ?? (partition.CommitsCount > commitsCounts[partition.Index] + 1 ? null : "it takes no writes"));

        // A slow follower catches up only when the producers have ended.
        cluster.IsEnding = true;
        Await(partition => FindLeaderless(partition) ?? FindBehind(partition));

        // Scrubbing finds what no reader has met. Reading all disks after each event would take too long.
        var untilMs = world.NowMs + QuietMsMax;
        bool IsScrubbingOver() => world.NowMs >= untilMs || disks.Partitions.All(IsWholeAndEqual);
        do
        {
            while (!IsScrubbingOver())
            {
                world.RunUntil(world.NowMs + LookMs, () => false);
            }

            // A replica that was found in doubt just now is given up within a second. A leader that was alone with its
            // rot may get followers back meanwhile, and only then can it be mended.
            world.RunUntil(world.NowMs + LookMs, () => false);
            Await(partition => FindLeaderless(partition) ?? FindBehind(partition));
        }
        while (!IsScrubbingOver());

        foreach (var partition in disks.Partitions.Where(partition => !IsBlockedByRot(partition)))
        {
            CheckRecords(partition);
        }
    }

    private static Partition? Find(BrokerMachine broker, PartitionCopies partition) =>
        broker.Replicas?.FindReadable(BrokerCluster.Topic, partition.Index);

    // A partition may wait for a person only when records are lost, or when the bad disk was the only one in sync:
    // nobody can know then that it had acknowledged nothing more.
    private bool MayElectUncleanly(PartitionCopies partition) =>
        partition.HasLostLastCopy
        || (disks.Damage is { } damage && partition.Image.Holders.SequenceEqual([damage.Broker.Id]));

    private IEnumerable<BrokerMachine> BrokersOf(PartitionCopies partition) =>
        partition.Image.Replicas.Select(id => cluster.Brokers[id - 1]);

    private void Operate()
    {
        foreach (var partition in disks.Partitions)
        {
            if (partition.Image.Leader < 0 && MayElectUncleanly(partition) && cluster.ActiveController is { } machine)
            {
                world.History.Note($"the operator asks for an unclean election in {partition.Folder.Name}");
                partition.IsUncleanAsked = true;
                machine.Begin(() => machine.Controller!.ElectLeadersAsync(
                    ElectionType.Unclean, [new TopicPartition(BrokerCluster.Topic, partition.Index)]).AsTask());
            }

            // The bad disk has records that it takes for committed, and no leader knows them: as its log line says.
            if (disks.Damage?.Broker is { } broker && Find(broker, partition)?.Replica.Following?.RefusesLeader == true)
            {
                broker.Stop();
                disks.OnDamaged(DiskVandal.LoseFolder(broker, partition), "by the operator, as it refused all leaders");
                broker.Start();
            }
        }

        world.After(PatienceMs, Operate);
    }

    private void Await(Func<PartitionCopies, string?> findLack)
    {
        PartitionCopies? FindLacking() =>
            Array.Find(disks.Partitions, partition => findLack(partition) is not null && !IsBlockedByRot(partition));

        world.RunUntil(world.NowMs + QuietMsMax, () => FindLacking() is null);
        if (FindLacking() is { } lacking)
        {
            throw new SimulationFailure(
                $"{lacking.Folder.Name}: {findLack(lacking)} after {QuietMsMax} ms in which nothing went wrong; "
                + Describe(lacking));
        }
    }

    private string? FindLeaderless(PartitionCopies partition)
    {
        var image = partition.Image;
        if (image.Leader < 0)
        {
            return MayElectUncleanly(partition) ? "no leader in spite of an unclean election" : "no leader";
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

    // The only replica in sync has nobody to mend its old data from, and followers cannot get past it.
    private bool IsBlockedByRot(PartitionCopies partition)
    {
        if (disks.Damage?.Broker is not { IsServing: true } broker || partition.Image.Leader != broker.Id
            || partition.Image.Isr.Length > 1 || Find(broker, partition) is not { } leader)
        {
            return false;
        }

        // No follower gets past the damage, so each has all that can be read before it.
        var readableEnd = partition.Folder.ReadWhole(broker.Disk).LastOrDefault()?.NextOffset ?? 0;
        return (readableEnd < leader.Log.LogEndOffset || partition.HasWrongEpoch)
            && BrokersOf(partition).Any(follower => follower != broker
                && (partition.HasWrongEpoch || Find(follower, partition)?.Log.LogEndOffset >= readableEnd))
            && (leader.Log.Damage.Offset is not null || disks.FindRot(broker, partition) is not null);
    }

    private bool IsWholeAndEqual(PartitionCopies partition)
    {
        var logs = BrokersOf(partition).Select(broker => partition.Folder.ReadWhole(broker.Disk)).ToList();
        return IsBlockedByRot(partition)
            || (BrokersOf(partition).All(broker => Find(broker, partition) is { Log.Damage.Offset: null } replica
                    && partition.Folder.FindHole(broker.Disk) is null
                    && (logs[0].LastOrDefault()?.NextOffset ?? 0) == replica.Log.LogEndOffset)
                && logs.All(log => log.Count == logs[0].Count && StoredBatch.CountCommon(log, logs[0]) == log.Count));
    }

    private void CheckRecords(PartitionCopies partition)
    {
        var logs = new LogBytesCheck();
        foreach (var broker in BrokersOf(partition))
        {
            if (partition.FindLacking(broker.Disk) is { } lacking)
            {
                throw new SimulationFailure(
                    $"{partition.Folder.Name}: replica {broker.Id} is in sync, and its disk lacks the committed record "
                    + $"{lacking.Records.First().Value} at {lacking.Offset}; {Describe(partition)}");
            }

            // Of two replicas that differ in an epoch, nobody can tell which is right.
            var replica = Find(broker, partition)!;
            var compared = partition.HasWrongEpoch && partition.Image.Replicas.Length < 3 ? new LogBytesCheck() : logs;
            compared.Add(broker.Id, replica.Log, replica.HighWatermark);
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
