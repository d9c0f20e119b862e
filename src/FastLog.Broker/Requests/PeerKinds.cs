using FastLog.Network;
using FastLog.Protocol;

namespace FastLog.Broker.Requests;

/// <summary>Tells nodes, operators and applications apart by what they ask. This proves nothing about the sender: it
/// decides only which share of the memory a connection uses, and each share has a bound.</summary>
internal static class PeerKinds
{
    public static PeerKind Of(in RequestHeader header) => (ApiKey)header.ApiKey switch
    {
        _ when IsOfNode(header.ClientId) => PeerKind.Node,

        // Everybody asks these.
        ApiKey.ApiVersions or ApiKey.SaslHandshake or ApiKey.SaslAuthenticate or ApiKey.Metadata
            or ApiKey.FindCoordinator or ApiKey.ListOffsets or ApiKey.OffsetForLeaderEpoch or ApiKey.OffsetFetch
            or ApiKey.OffsetCommit or ApiKey.GetTelemetrySubscriptions or ApiKey.PushTelemetry => PeerKind.Unknown,
        ApiKey.Produce or ApiKey.Fetch or ApiKey.ShareFetch or ApiKey.ShareAcknowledge
            or ApiKey.JoinGroup or ApiKey.SyncGroup or ApiKey.Heartbeat or ApiKey.ConsumerGroupHeartbeat
            or ApiKey.ShareGroupHeartbeat or ApiKey.StreamsGroupHeartbeat
            or ApiKey.InitProducerId or ApiKey.AddPartitionsToTxn or ApiKey.AddOffsetsToTxn
            or ApiKey.TxnOffsetCommit or ApiKey.EndTxn or ApiKey.ActFor => PeerKind.Client,
        _ => PeerKind.Operator,
    };

    // Followers call themselves broker-2-fetcher or the like, Kafka's too.
    private static bool IsOfNode(string? clientId) =>
        HasNumberAfter(clientId, "broker-") || HasNumberAfter(clientId, "fastlog-node-");

    private static bool HasNumberAfter(string? text, string prefix) =>
        text is not null && text.Length > prefix.Length && char.IsAsciiDigit(text[prefix.Length])
        && text.StartsWith(prefix, StringComparison.Ordinal);
}
