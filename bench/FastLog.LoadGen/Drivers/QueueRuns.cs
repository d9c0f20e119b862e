using FastLog.LoadGen.Queues;
using FastLog.LoadGen.Targets;

namespace FastLog.LoadGen.Drivers;

/// <summary>What a share group is compared with, and how a scenario is fitted to each of them.</summary>
internal static class QueueRuns
{
    private const string ConsumerKind = "consumer";

    /// <summary>A share group and a consumer group of FastLog, and the other queues. Peers of the Kafka protocol are
    /// left out, because most have no share groups.</summary>
    public static IReadOnlyList<Target> Targets(Target own, IReadOnlyList<Target> peerQueues) =>
        [own, own with { Name = "consumer-group", QueueKind = ConsumerKind }, .. peerQueues];

    public static LoadOrder Fit(LoadOrder order)
    {
        var load = order.Load;
        if (order.Target.QueueKind == ConsumerKind)
        {
            // A consumer group has no work for more members than partitions.
            load = load with { PartitionsCount = load.MembersPerGroup };
            return order with { Scenario = order.Scenario with { Load = load } };
        }

        if (!order.Target.IsPeerQueue)
        {
            return order;
        }

        // Fewer records make their runs about as long as FastLog's, and a short queue is RabbitMQ's best case.
        var isBatched = load.AcknowledgedRecordsMax > 1;
        var divisor = order.Target.QueueKind == PeerQueues.Redis ? (isBatched ? 4 : 1) : (isBatched ? 20 : 3);
        return order with
        {
            Topic = order.Scenario.Name,
            RecordsCount = Math.Max(1, order.RecordsCount / divisor),
            WarmupRecordsCount = order.WarmupRecordsCount / divisor,
        };
    }
}
