using FastLog.Broker.Authentication;
using FastLog.Broker.Authorization;
using FastLog.Broker.Configs;
using FastLog.Broker.Forwarding;
using FastLog.Broker.Loggers;
using FastLog.Broker.Quotas;
using FastLog.Broker.Requests;
using FastLog.Cluster;
using FastLog.Protocol;
using FastLog.Security;

namespace FastLog.Broker.Listeners;

/// <summary>What a node answers as a controller. On a node without that role it has no handlers.</summary>
internal sealed class ControllerService : NodeService
{
    /// <summary>Wires the parts.</summary>
    /// <param name="node">The node.</param>
    /// <param name="view">The same, as handlers see it.</param>
    /// <param name="authorizer">Knows who may do what; null when everybody may do everything.</param>
    /// <param name="loggers">The loggers of this process.</param>
    /// <param name="channels">Its certificates.</param>
    /// <param name="logins">How clients log in.</param>
    /// <param name="warnings">Logs the limits that clients reach.</param>
    /// <param name="time">The clock.</param>
    public ControllerService(
        ClusterNode node,
        IBrokerView view,
        Authorizer? authorizer,
        LoggerConfigs loggers,
        ListenerChannels channels,
        Logins logins,
        LimitWarnings warnings,
        TimeProvider time)
        : base(node, view, authorizer, loggers, logins, time)
    {
        var config = node.LiveConfig.Given;
        PartitionQuotas = new PartitionQuotas(config.Quotas, new QuotasInForce(node.Metadata), time, warnings);
        var apis = config.IsController ? ApiTable.All : [];
        Local = new LocalController(
            () => node.Controller.IsActive,
            apis.Select(api => api.OnActiveController?.Invoke(this)).OfType<IMessageHandler>(),
            authorizer is null ? null : new AccessControl(ApiRights.OfControllers, authorizer));
        Configs = new BrokerConfigGate(node, channels, Local.AnswerAsync) { PassesOtherBrokers = true };
    }

    /// <summary>Counts the partitions that clients create and delete, whichever way their requests come.</summary>
    public PartitionQuotas PartitionQuotas { get; }

    /// <summary>Answers forwarded requests while this node is the active controller.</summary>
    public LocalController Local { get; }

    /// <inheritdoc/>
    public override BrokerConfigGate Configs { get; }

    /// <summary>Makes the handlers of the controller's own listeners.</summary>
    public List<RequestHandler> CreateHandlers() => ApiTable.CreateHandlers(api => api.OnControllers?.Invoke(this));

    /// <summary>
    /// Answers what this node asks its own controller, with the handler that other nodes reach through the listener.
    /// The node needs no rights; a client's request comes in an Envelope, and is checked there.
    /// </summary>
    public async Task<IResponse> AnswerOwnAsync(IRequest request)
    {
        var version = ApiCatalog.Get(request.ApiKey).MaxVersion;
        var declared = ApiTable.All.FirstOrDefault(api => api.Key == request.ApiKey && api.OnControllers is not null);
        if (declared?.OnControllers?.Invoke(this) is not IMessageHandler handler)
        {
            return request.ErrorResponse(ErrorCode.InvalidRequest, version);
        }

        var header = new RequestHeader(request.ApiKey, version, 0, null);
        var context = RequestContext.WithoutConnection(header, KafkaPrincipal.Anonymous);
        return await handler.AnswerAsync(context, request).ConfigureAwait(false);
    }
}
