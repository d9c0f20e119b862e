using FastLog.Broker.Authentication;
using FastLog.Broker.Authorization;
using FastLog.Broker.Changes;
using FastLog.Broker.Configs;
using FastLog.Broker.Fetching;
using FastLog.Broker.Groups;
using FastLog.Broker.Mirrors;
using FastLog.Broker.Nodes;
using FastLog.Broker.Producers;
using FastLog.Broker.Quotas;
using FastLog.Broker.Replicas;
using FastLog.Broker.Requests;
using FastLog.Broker.Shares;
using FastLog.Broker.Streams;
using FastLog.Broker.Telemetry;
using FastLog.Broker.Topics;
using FastLog.Broker.Transactions;
using FastLog.Records;

namespace FastLog.Broker.Listeners;

/// <summary>Gathers the APIs that the features declare, and makes the handlers of a listener from them.</summary>
internal static class ApiTable
{
    /// <summary>All APIs that a node can serve.</summary>
    public static IReadOnlyList<Api> All { get; } =
    [
        .. ProducerApis.All,
        .. FetchApis.All,
        .. TopicApis.All,
        .. ReplicaApis.All,
        .. MirrorApis.All,
        .. GroupApis.All,
        .. TransactionApis.All,
        .. ShareApis.All,
        .. StreamsApis.All,
        .. ConfigApis.All,
        .. QuotaApis.All,
        .. TelemetryApis.All,
        .. AclApis.All,
        .. ChangeApis.All,
        .. LoginApis.All,
        .. NodeApis.All,
    ];

    /// <summary>The handlers of one kind of listener. Its ApiVersions names exactly these.</summary>
    /// <param name="create">Makes an API's handler; gives null for an API that is not served there.</param>
    public static List<RequestHandler> CreateHandlers(Func<Api, RequestHandler?> create)
    {
        List<RequestHandler> handlers = [];
        foreach (var api in All)
        {
            if (create(api) is { } handler)
            {
                Invariant.Check(handler.ApiKey == api.Key, "a handler answers the API that it is declared for");
                handlers.Add(handler);
            }
        }

        handlers.OfType<ApiVersionsHandler>().Single().Advertise(handlers);
        return handlers;
    }
}
