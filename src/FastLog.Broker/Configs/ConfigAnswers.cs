using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Configs;

/// <summary>Between AlterConfigs or IncrementalAlterConfigs and what decides on them.</summary>
internal static class ConfigAnswers
{
    /// <summary>What a part of the request wants.</summary>
    public static ConfigAlteration ToAlteration(IncrementalAlterConfigsRequest.AlterConfigsResource resource) => new(
        ResourceOf(resource.ResourceType, resource.ResourceName),
        [
            .. resource.Configs.Select(config => new ConfigOperation(
                config.Name, (ConfigOperationKind)config.ConfigOperation, config.Value) { SetBy = config.SetBy }),
        ]);

    /// <summary>The same for the older request, which replaces all that is set.</summary>
    public static ConfigAlteration ToAlteration(AlterConfigsRequest.AlterConfigsResource resource) => new(
        ResourceOf(resource.ResourceType, resource.ResourceName),
        [.. resource.Configs.Select(config => new ConfigOperation(config.Name, ConfigOperationKind.Set, config.Value))],
        ReplacesAll: true);

    /// <summary>What either request wants.</summary>
    public static List<ConfigAlteration> AlterationsOf(IRequest request) => request is AlterConfigsRequest older
        ? [.. older.Resources.Select(ToAlteration)]
        : [.. ((IncrementalAlterConfigsRequest)request).Resources.Select(ToAlteration)];

    /// <summary>Takes resources out of either request.</summary>
    public static void Remove(IRequest request, HashSet<ConfigResource> resources)
    {
        (request as AlterConfigsRequest)?.Resources
            .RemoveAll(one => resources.Contains(ResourceOf(one.ResourceType, one.ResourceName)));
        (request as IncrementalAlterConfigsRequest)?.Resources
            .RemoveAll(one => resources.Contains(ResourceOf(one.ResourceType, one.ResourceName)));
    }

    /// <summary>The resources that either request has changed, by its response.</summary>
    public static HashSet<ConfigResource> StoredBy(IRequest request, IResponse response) => (request, response) switch
    {
        (AlterConfigsRequest { ValidateOnly: false }, AlterConfigsResponse older) =>
        [
            .. older.Responses.Where(one => one.ErrorCode == ErrorCode.None)
                .Select(one => ResourceOf(one.ResourceType, one.ResourceName)),
        ],
        (IncrementalAlterConfigsRequest { ValidateOnly: false }, IncrementalAlterConfigsResponse newer) =>
        [
            .. newer.Responses.Where(one => one.ErrorCode == ErrorCode.None)
                .Select(one => ResourceOf(one.ResourceType, one.ResourceName)),
        ],
        _ => [],
    };

    /// <summary>NONE when the sender of a request has the right to a resource that the request needs. What is no
    /// topic's and no group's is the cluster's.</summary>
    public static ErrorCode Check(in RequestContext context, sbyte resourceType, string name) =>
        (ConfigResourceType)resourceType switch
        {
            ConfigResourceType.Topic => context.Check(AclResourceType.Topic, name),
            ConfigResourceType.Group => context.Check(AclResourceType.Group, name),
            _ => context.CheckCluster(),
        };

    /// <summary>The same for a change. Who names a dead letter topic has the broker write to it, so must be allowed to
    /// write there. Only a node, or a user who can change all ACLs anyway, may name somebody else as its author.
    /// </summary>
    public static ErrorCode Check(RequestContext context, ConfigAlteration alteration)
    {
        var refusal = Check(context, (sbyte)alteration.Resource.Type, alteration.Resource.Name);
        return refusal != ErrorCode.None ? refusal
            : alteration.Operations.Any(IsForbidden) ? ErrorCode.TopicAuthorizationFailed
            : alteration.Operations.Any(NamesAuthor) && !context.MayBeNode()
                && !context.Allows(AclOperation.Alter, AclResourceType.Cluster, AclBinding.ClusterName)
                ? ErrorCode.ClusterAuthorizationFailed
            : ErrorCode.None;

        bool NamesAuthor(ConfigOperation set) =>
            set.SetBy is not null && ConfigAuthor.IsKeptFor(alteration.Resource.Type, set.Name);

        bool IsForbidden(ConfigOperation set) =>
            set.Name == GroupConfig.DeadLetterTopicKey && set.Value?.Trim() is { Length: > 0 } topic
            && !context.Allows(AclOperation.Write, AclResourceType.Topic, topic);
    }

    /// <summary>The change with its sender as the author. Without ACLs it has none: everybody could read everything,
    /// and the config must go on working when ACLs are switched on.</summary>
    public static ConfigAlteration Signed(in RequestContext context, ConfigAlteration alteration)
    {
        var sender = context.Access is null ? null : ConfigAuthor.Of(context.Principal, context.Requester.Host);
        return alteration with
        {
            Operations = [.. alteration.Operations.Select(one => one with { SetBy = one.SetBy ?? sender })],
        };
    }

    /// <summary>Adds what became of a resource to either response.</summary>
    public static void Add(IResponse response, ConfigAlterationResult result)
    {
        var message = result.Error.MessageOrNull(result.Message);
        var told = ((sbyte)result.Resource.Type, result.Resource.Name, result.Error, message);
        if (response is AlterConfigsResponse older)
        {
            var entry = older.Responses.Add();
            (entry.ResourceType, entry.ResourceName, entry.ErrorCode, entry.ErrorMessage) = told;
        }
        else
        {
            var entry = ((IncrementalAlterConfigsResponse)response).Responses.Add();
            (entry.ResourceType, entry.ResourceName, entry.ErrorCode, entry.ErrorMessage) = told;
        }
    }

    private static ConfigResource ResourceOf(sbyte type, string name) => new((ConfigResourceType)type, name);
}
