using System.Net;
using FastLog.Broker.Authorization;
using FastLog.Protocol;

namespace FastLog.Broker.Requests;

/// <summary>The caller of a REST proxy whose requests a connection carries for now.</summary>
internal sealed record Guest(Requester Who, IPAddress Address)
{
    /// <summary>Whether a proxy ever sends that. ClusterAction must not become every right of every user.</summary>
    public static bool MayAsk(ApiKey api) => api
        is ApiKey.Produce or ApiKey.Fetch or ApiKey.ListOffsets or ApiKey.Metadata
        or ApiKey.ActFor or ApiKey.SaslHandshake or ApiKey.SaslAuthenticate;
}
