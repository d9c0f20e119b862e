using FastLog.Broker.Authorization;
using FastLog.Broker.Listeners;
using FastLog.Broker.Requests;
using FastLog.Cluster;
using FastLog.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Configs;

/// <summary>
/// Stands before the controller for AlterConfigs and IncrementalAlterConfigs. Only a node itself knows its file and its
/// certificates, so it judges a change of its configuration before the controller stores it, and answers when the
/// change is in force here.
/// </summary>
/// <param name="node">This node.</param>
/// <param name="channels">Its certificates.</param>
/// <param name="askController">Has the active controller decide on what passes.</param>
public sealed class BrokerConfigGate(
    ClusterNode node, ListenerChannels channels, Func<RequestContext, IRequest, ValueTask<IResponse>> askController)
{
    /// <summary>Whether other brokers' keys pass unjudged: the way over a controller is for a broker that is down.
    /// </summary>
    public bool PassesOtherBrokers { get; init; }

    /// <summary>Completes when this node's metadata is as wanted, or has had its time; null where it is at once.
    /// </summary>
    public Func<Func<MetadataImage, bool>, Task>? WhenKnownAsync { get; init; }

    /// <summary>Answers either request.</summary>
    public async ValueTask<IResponse> AskAsync(RequestContext context, IRequest request)
    {
        var alterations = ConfigAnswers.AlterationsOf(request);
        var verdicts = alterations
            .GroupBy(alteration => alteration.Resource)
            // The controller refuses a resource that stands there twice.
            .Where(same => same.Key.Type == ConfigResourceType.Broker && same.Count() == 1)
            .Select(same => Judge(context, same.Single()))
            .ToList();
        var refused = verdicts.Select(verdict => verdict.Result).Where(one => one.Error != ErrorCode.None).ToList();
        refused.AddRange(alterations.Select(alteration => JudgeBatchSize(context, alteration))
            .OfType<ConfigAlterationResult>().ExceptBy([.. refused.Select(one => one.Resource)], one => one.Resource));
        ConfigAnswers.Remove(request, [.. refused.Select(result => result.Resource)]);
        var response = refused.Count == 0 || refused.Count < alterations.Count
            ? await askController(context, request).ConfigureAwait(false)
            : ApiCatalog.CreateResponse(request.ApiKey);
        var stored = ConfigAnswers.StoredBy(request, response);
        verdicts.RemoveAll(verdict => verdict.Values is null || !stored.Contains(verdict.Result.Resource));
        if (verdicts.Count > 0 && WhenKnownAsync is not null)
        {
            await WhenKnownAsync(image => verdicts.TrueForAll(verdict => verdict.IsIn(image))).ConfigureAwait(false);
        }

        refused.ForEach(result => ConfigAnswers.Add(response, result));
        return response;
    }

    private Verdict Judge(in RequestContext context, ConfigAlteration alteration)
    {
        var (resource, config, image) = (alteration.Resource, node.LiveConfig, node.Image);
        // First, so that nobody without the right has a file read.
        if (context.CheckCluster() is not ErrorCode.None and var denial)
        {
            return new Verdict(new ConfigAlterationResult(resource, denial, null));
        }

        if (resource != config.ThisBroker && resource != ConfigResource.AllBrokers)
        {
            return new Verdict(PassesOtherBrokers || alteration.Operations.All(NeedsNoFile)
                ? new ConfigAlterationResult(resource, ErrorCode.None, null)
                : new ConfigAlterationResult(
                    resource,
                    ErrorCode.InvalidRequest,
                    $"Unexpected broker id, expected {config.ThisBroker.Name}, but received {resource.Name}"));
        }

        var result = ControllerState.Preview(config, image, alteration, out var values);
        try
        {
            if (result.Error == ErrorCode.None && resource == config.ThisBroker)
            {
                channels.Check(config.WithOwn(image, values), [.. alteration.Operations.Select(one => one.Name)]);
            }

            return new Verdict(result, values);
        }
        catch (ConfigException e)
        {
            return new Verdict(new ConfigAlterationResult(resource, ErrorCode.InvalidConfig, e.Message));
        }
    }

    // A value that is stored already passes, since AlterConfigs repeats all that is to stay.
    private ConfigAlterationResult? JudgeBatchSize(RequestContext context, ConfigAlteration alteration)
    {
        // A restore, and a mirror that follows its source, only repeat what was chosen for another cluster.
        if (MemoryDefaults.CopiesLimits(context.Header.ClientId)
            || (alteration.Resource.Type == ConfigResourceType.Topic
                && node.Image.FindTopic(alteration.Resource.Name) is { Mirror: not null }))
        {
            return null;
        }

        var stored = node.Image.FindConfigs(alteration.Resource);
        var reason = alteration.Operations
            .Where(one => one.Kind == ConfigOperationKind.Set && stored.GetValueOrDefault(one.Name) != one.Value)
            .Select(one => MemoryDefaults.WhyBatchesDoNotFit(node.Config, one.Name, one.Value))
            .FirstOrDefault(why => why is not null);
        return reason is not null && ConfigAnswers.Check(context, alteration) == ErrorCode.None
            ? new ConfigAlterationResult(alteration.Resource, ErrorCode.InvalidConfig, reason)
            : null;
    }

    // No file has a say in a throttle, and a move sets it on brokers that may be down.
    private static bool NeedsNoFile(ConfigOperation operation) =>
        operation.Kind == ConfigOperationKind.Delete || ReplicationConfig.ThrottleKeys.Contains(operation.Name)
        || (operation.Name == BalanceConfig.CordonKey && !Cordons.HasPaths(operation.Value));

    /// <summary>What this node says to a change, and all that the resource has after it; null for another node's.
    /// </summary>
    private sealed record Verdict(ConfigAlterationResult Result, IReadOnlyDictionary<string, string>? Values = null)
    {
        public bool IsIn(MetadataImage image) => image.FindConfigs(Result.Resource).ToHashSet().SetEquals(Values!);
    }
}
