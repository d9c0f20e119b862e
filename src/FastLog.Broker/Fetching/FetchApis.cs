using FastLog.Broker.FetchSessions;
using FastLog.Broker.Listeners;
using FastLog.Protocol;
using static FastLog.Broker.Authorization.Needs;
using static FastLog.Security.Authorization.AclOperation;

namespace FastLog.Broker.Fetching;

/// <summary>The APIs that read records and find offsets.</summary>
internal static class FetchApis
{
    public static Api[] All =>
    [
        // Followers are nodes, consumers are not.
        Api.OfBrokers(
            ApiKey.Fetch,
            Parts(Topic(Read), OnCluster(ClusterAction)),
            broker => new FetchHandler(
                broker.Node.Replicas,
                broker.Wheel,
                new FetchSessionCache(broker.Config.FetchSessionCacheSlotsMax, broker.Time)
                {
                    HeapBytesMax = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes,
                    Warnings = broker.Warnings,
                },
                broker.Config.FetchBytesMax,
                broker.Hints)
            {
                Rivals = () => broker.Node.Rivals,
            }),
        Api.OfBrokers(
            ApiKey.ListOffsets,
            Parts(Topic(Describe, ClusterAction)),
            broker => new ListOffsetsHandler(broker.Node.Replicas, () => broker.Node.Rivals)),
        Api.OfBrokers(
            ApiKey.OffsetForLeaderEpoch,
            Parts(Topic(Describe, ClusterAction)),
            broker => new OffsetForLeaderEpochHandler(broker.Node.Replicas, () => broker.Node.Rivals)),
    ];
}
