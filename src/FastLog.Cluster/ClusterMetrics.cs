using System.Diagnostics.Metrics;
using FastLog.Cluster.Health;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Replication;

namespace FastLog.Cluster;

/// <summary>
/// The instruments of this room: the partitions this node leads, summed by topic and one by one, and the state of the
/// cluster. All of them read what is there anyway when somebody asks.
/// </summary>
/// <remarks>
/// What a page of metrics may grow to is bounded: topics beyond <see cref="TopicSeriesMax"/> have no series of their
/// own, and with more than <see cref="PartitionSeriesMax"/> partitions no partition has; how many are left out is a
/// metric.
/// </remarks>
public static class ClusterMetrics
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "FastLog.Cluster";

    /// <summary>So many topics, the first by their names, have series of their own.</summary>
    public const int TopicSeriesMax = 1000;

    /// <summary>Up to so many partitions have series of their own: all of them, or with more of them none.</summary>
    public const int PartitionSeriesMax = 1000;

    /// <summary>Makes the instruments; they live as long as the meter.</summary>
    /// <param name="meter">The broker's meter of this room.</param>
    /// <param name="node">The node.</param>
    public static void Attach(Meter meter, ClusterNode node)
    {
        ArgumentNullException.ThrowIfNull(meter);
        ArgumentNullException.ThrowIfNull(node);
        var figures = new PartitionGauges(node.Replicas, TopicSeriesMax, PartitionSeriesMax);
        AttachTopics(meter, figures);
        AttachHealth(meter, new ClusterHealth(node));
        AttachCluster(meter, node);
        HealthMetrics.Attach(meter, node);
        if (node.Replication is { } replication)
        {
            AttachReplication(meter, replication);
            RepairMetrics.Attach(meter, replication.Scrubber, replication.Repairs);
        }

        if (node.Tiering is { } tiering)
        {
            TieringMetrics.Attach(meter, node, tiering, figures);
        }
    }

    internal static void AttachTopics(Meter meter, PartitionGauges figures)
    {
        meter.CreateObservableCounter(
            "fastlog.topic.received", () => figures.ByTopic(partition => partition.Log.Totals.Bytes), "By",
            "Bytes of record batches appended, by topic.");
        meter.CreateObservableCounter(
            "fastlog.topic.records", () => figures.ByTopic(partition => partition.Log.Totals.Records), null,
            "Records appended, by topic.");
        meter.CreateObservableCounter(
            "fastlog.topic.batches", () => figures.ByTopic(partition => partition.Log.Totals.Batches), null,
            "Record batches appended, by topic.");
        meter.CreateObservableCounter(
            "fastlog.topic.sent",
            () => figures.ByTopic(partition => partition.ConsumedBytes),
            "By",
            "Bytes of records returned to consumers and share groups, by topic.");
        meter.CreateObservableCounter(
            "fastlog.topic.replicated",
            () => figures.ByTopic(partition => partition.ReplicatedBytes),
            "By",
            "Bytes of records returned to followers, by topic.");
        meter.CreateObservableGauge(
            "fastlog.topic.size", () => figures.ByTopic(partition => partition.Log.SizeInBytes), "By",
            "Bytes of all local segments led here, by topic.");
        meter.CreateObservableGauge(
            "fastlog.topic.partitions", () => figures.ByTopic(_ => 1), null, "Partitions led here, by topic.");
        meter.CreateObservableGauge(
            "fastlog.topic.series.hidden",
            () => figures.HiddenTopicsCount,
            null,
            "Topics whose series are hidden because there are too many.");
        meter.CreateObservableGauge(
            "fastlog.partition.size", () => figures.ByPartition(partition => partition.Log.SizeInBytes), "By",
            "Bytes of all local segments, by partition.");
        meter.CreateObservableGauge(
            "fastlog.partition.segments", () => figures.ByPartition(partition => partition.Log.SegmentCount), null,
            "Segments, by partition.");
        meter.CreateObservableGauge(
            "fastlog.partition.start.offset", () => figures.ByPartition(partition => partition.LogStartOffset), null,
            "Log start offset, by partition.");
        meter.CreateObservableGauge(
            "fastlog.partition.end.offset", () => figures.ByPartition(partition => partition.Log.LogEndOffset), null,
            "Log end offset, by partition.");
        meter.CreateObservableGauge(
            "fastlog.partition.high.watermark", () => figures.ByPartition(partition => partition.HighWatermark), null,
            "High watermark: consumers read up to it, by partition.");
        meter.CreateObservableGauge(
            "fastlog.partition.series.hidden",
            () => figures.HiddenPartitionsCount,
            null,
            "Partitions whose series are hidden because there are too many.");
    }

    /// <summary>How well partitions are: those led here, and those of the whole cluster. Of the latter every node tells
    /// the same, so that it is known as long as one answers.</summary>
    private static void AttachHealth(Meter meter, ClusterHealth health)
    {
        meter.CreateObservableGauge(
            "fastlog.partitions.leader", () => health.LedCount, null, "Partitions led by this broker.");
        meter.CreateObservableGauge(
            "fastlog.partitions.under.replicated", () => health.UnderReplicatedCount, null,
            "Partitions led here with replicas that are not in sync.");
        meter.CreateObservableGauge(
            "fastlog.partitions.under.min.isr",
            () => health.UnderMinIsrCount,
            null,
            "Partitions led here that reject acks=all: fewer in-sync replicas than min.insync.replicas.");
        meter.CreateObservableGauge(
            "fastlog.partitions.at.min.isr",
            () => health.AtMinIsrCount,
            null,
            "Partitions led here that would reject acks=all if one more replica fell out of sync.");
        meter.CreateObservableGauge(
            "fastlog.partitions.reassigning",
            () => health.ReassigningCount,
            null,
            "Partitions led here that are being reassigned.");
        meter.CreateObservableGauge(
            "fastlog.replicas.offline",
            () => health.OfflineReplicasCount,
            null,
            "Replicas of this broker that are damaged or in an offline log directory.");
        meter.CreateObservableCounter(
            "fastlog.replicas.damaged", () => health.DamagedReplicasCount, null,
            "Replicas of this broker that were found damaged or gone.");
        meter.CreateObservableGauge(
            "fastlog.partitions.offline",
            () => health.OfflineCount,
            null,
            "Partitions of the cluster that have no leader, or whose log failed here.");
        meter.CreateObservableGauge(
            "fastlog.partitions.not.preferred",
            () => health.NotPreferredCount,
            null,
            "Partitions of the cluster that are not led by their preferred leader.");
        meter.CreateObservableCounter(
            "fastlog.leader.elections", () => health.ElectionsCount, null, "Leader elections in the cluster.");
        meter.CreateObservableCounter(
            "fastlog.leader.elections.unclean",
            () => health.UncleanElectionsCount,
            null,
            "Unclean leader elections in the cluster: the new leader may lack acknowledged records.");
    }

    private static void AttachCluster(Meter meter, ClusterNode node)
    {
        meter.CreateObservableGauge(
            "fastlog.controller.active", () => node.Quorum.Leader.LeaderId == node.NodeId ? 1 : 0, null,
            "1 on the node that is the active controller.");
        meter.CreateObservableGauge(
            "fastlog.controller.silence", () => node.Quorum.LeaderSilenceMs / 1000.0, "s",
            "Time since an active controller last answered this node. Its figures of the cluster may be that old.");
        meter.CreateObservableGauge(
            "fastlog.cluster.topics", () => node.Image.TopicsCount, null, "Topics of the cluster.");
        meter.CreateObservableGauge(
            "fastlog.cluster.brokers", () => node.Image.Brokers.Length, null, "Registered brokers of the cluster.");
        meter.CreateObservableGauge(
            "fastlog.cluster.brokers.fenced",
            () => FencedCount(node.Image),
            null,
            "Registered brokers that are fenced: they are down or have not caught up.");
        meter.CreateObservableGauge(
            "fastlog.cluster.ailments",
            () => Enum.GetValues<AilmentKind>().Select(kind => new Measurement<int>(
                node.Ailments.Count(ailment => ailment.Kind == kind),
                new KeyValuePair<string, object?>("kind", Ailment.NameOf(kind)))),
            null,
            "Nodes that are silent or cut off and disks that are slow or full, as this node sees them, by kind.");
        meter.CreateObservableGauge(
            "fastlog.cluster.brokers.cordoned",
            () => node.Image.Brokers.ToArray().Count(broker => node.Image.IsCordoned(broker.Id)),
            null,
            "Registered brokers that get no new replicas.");
        meter.CreateObservableGauge(
            "fastlog.balance.partitions", () => node.Balancing.PartitionsCount, null,
            "Partitions in the running plan of automatic balancing, on the active controller.");
        meter.CreateObservableGauge(
            "fastlog.balance.stuck", () => node.Balancing.IsStuck ? 1 : 0, null,
            "1 on the active controller while automatic balancing cannot do what is needed.");
        meter.CreateObservableCounter(
            "fastlog.events",
            () => node.Events.OwnCounts.Select(count =>
                new Measurement<long>(count.Value, new KeyValuePair<string, object?>("kind", count.Key))),
            null,
            "Cluster events that this node has logged, by kind.");
    }

    private static void AttachReplication(Meter meter, BrokerReplication replication)
    {
        meter.CreateObservableGauge(
            "fastlog.replicas.refusing", () => replication.RefusingCount, null,
            "Replicas of this broker that do not follow their leader, because it lacks committed records.");
        meter.CreateObservableCounter(
            "fastlog.truncations.unclean",
            () => replication.Replicator.Context.UncleanTruncationsCount,
            null,
            "Replicas of this broker that truncated committed records after an unclean election.");
        meter.CreateObservableCounter(
            "fastlog.isr.shrinks", () => replication.IsrShrinksCount, null, "ISR shrinks of partitions led here.");
        meter.CreateObservableCounter(
            "fastlog.isr.expands", () => replication.IsrExpandsCount, null, "ISR expansions of partitions led here.");
        meter.CreateObservableCounter(
            "fastlog.isr.failures",
            () => replication.IsrFailuresCount,
            null,
            "ISR changes that the controller rejected or did not receive.");
        meter.CreateObservableCounter(
            "fastlog.replication.received", () => replication.FetchedBytes, "By",
            "Bytes of records fetched from other brokers.");
        meter.CreateObservableGauge(
            "fastlog.replication.lag.max",
            () => replication.LagMax,
            null,
            "Largest lag of a follower on this broker, in committed records.");
        meter.CreateObservableGauge(
            "fastlog.replicas.unfetched",
            () => replication.UnfetchedCount,
            null,
            "Follower replicas on this broker that are not fetching from any leader.");
    }

    private static int FencedCount(MetadataImage image)
    {
        var count = 0;
        foreach (var broker in image.Brokers)
        {
            count += broker.IsFenced ? 1 : 0;
        }

        return count;
    }
}
