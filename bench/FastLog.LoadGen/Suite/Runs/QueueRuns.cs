using FastLog.LoadGen.Queues;
using FastLog.LoadGen.Suite.Targets;

namespace FastLog.LoadGen.Suite.Runs;

/// <summary>What a share group is compared with, and how a scenario is fitted to each of them.</summary>
internal static class QueueRuns
{
    private const string ConsumerKind = "consumer";

    /// <summary>The share groups of all brokers, a consumer group of the first, and the other queues.</summary>
    public static IReadOnlyList<Target> Targets(IReadOnlyList<Target> brokers, IReadOnlyList<Target> peerQueues) =>
        [.. brokers, brokers[0] with { Name = "consumer-group", QueueKind = ConsumerKind }, .. peerQueues];

    public static LoadOrder Fit(LoadOrder order)
    {
        var load = order.Scenario.Load;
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
        var divisor = order.Target.QueueKind == PeerQueues.Redis ? (isBatched ? 4 : 1) : (isBatched ? 30 : 3);
        return order with
        {
            Topic = order.Scenario.Name,
            RecordsCount = Math.Max(1, order.RecordsCount / divisor),
            WarmupRecordsCount = order.WarmupRecordsCount / divisor,
        };
    }
}
