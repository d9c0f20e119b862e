using FastLog.Broker.Requests;
using FastLog.Network;
using FastLog.Protocol;

namespace FastLog.Broker.Coordinators;

/// <summary>
/// Sends away the clients of coordinators that may be replaced and cannot learn it, as in a network partition or when
/// the metadata disk hangs. Such a coordinator keeps its state and its waiting writes, because it would not load them
/// again in the same epoch. A client that loses its connection looks for the coordinator anew.
/// </summary>
internal static class ReplacedCoordinatorNotice
{
    public const string Reason =
        "this broker has given up its coordinators and does not know the new ones, so the client must ask another";

    /// <summary>Ends the connections whose last request was for a coordinator, answered or not.</summary>
    public static void Tell(CoordinatorHost coordinators, IEnumerable<Connection> connections)
    {
        foreach (var connection in coordinators.IsAnyReplaced ? connections : [])
        {
            if (connection.State is ConnectionState state && IsForCoordinator(state.LastApi))
            {
                connection.Close(Reason);
            }
        }
    }

    private static bool IsForCoordinator(ApiKey api) => api
        is ApiKey.JoinGroup or ApiKey.SyncGroup or ApiKey.Heartbeat or ApiKey.LeaveGroup
        or ApiKey.ConsumerGroupHeartbeat or ApiKey.ShareGroupHeartbeat or ApiKey.StreamsGroupHeartbeat
        or ApiKey.OffsetCommit or ApiKey.OffsetFetch or ApiKey.TxnOffsetCommit
        or ApiKey.InitProducerId or ApiKey.AddPartitionsToTxn or ApiKey.AddOffsetsToTxn or ApiKey.EndTxn;
}
