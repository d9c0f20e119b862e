using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Cluster;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Handlers;

/// <summary>Between IncrementalAlterConfigs and what decides on it.</summary>
internal static class ConfigAnswers
{
    /// <summary>What a part of the request wants.</summary>
    public static ConfigAlteration ToAlteration(IncrementalAlterConfigsRequest.AlterConfigsResource resource) => new(
        new ConfigResource((ConfigResourceType)resource.ResourceType, resource.ResourceName),
        [
            .. resource.Configs.Select(config => new ConfigOperation(
                config.Name, (ConfigOperationKind)config.ConfigOperation, config.Value)),
        ]);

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
    /// write there.</summary>
    public static ErrorCode Check(
        RequestContext context, sbyte resourceType, string name, IEnumerable<(string Key, string? Value)> values)
    {
        var refusal = Check(context, resourceType, name);
        return refusal == ErrorCode.None && values.Any(IsForbidden) ? ErrorCode.TopicAuthorizationFailed : refusal;

        bool IsForbidden((string Key, string? Value) set) =>
            set.Key == GroupConfig.DeadLetterTopicKey && set.Value?.Trim() is { Length: > 0 } topic
            && !context.Allows(AclOperation.Write, AclResourceType.Topic, topic);
    }

    /// <summary>Adds what became of it.</summary>
    public static void Add(IncrementalAlterConfigsResponse response, ConfigAlterationResult result)
    {
        var entry = response.Responses.Add();
        entry.ResourceType = (sbyte)result.Resource.Type;
        entry.ResourceName = result.Resource.Name;
        entry.ErrorCode = result.Error;
        entry.ErrorMessage = result.Error == ErrorCode.None ? null : result.Message ?? result.Error.Message();
    }
}
