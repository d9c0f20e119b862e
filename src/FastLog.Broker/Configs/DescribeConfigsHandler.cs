using System.Globalization;
using FastLog.Broker.Loggers;
using FastLog.Broker.Requests;
using FastLog.Broker.Topics;
using FastLog.Configs;
using FastLog.Configs.Stored;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Configs;

/// <summary>
/// DescribeConfigs: of topics, of this broker and its loggers, of what is set for all brokers (empty broker name), of groups
/// and of subscriptions to client metrics.
/// </summary>
internal sealed class DescribeConfigsHandler(IBrokerView broker, LiveBrokerConfig config, LoggerConfigs loggers)
    : RequestHandler<DescribeConfigsRequest, DescribeConfigsResponse>
{
    private const short FirstVersionWithDocumentation = 3;

    internal override ValueTask<DescribeConfigsResponse> HandleAsync(
        RequestContext context, DescribeConfigsRequest request)
    {
        var response = new DescribeConfigsResponse();
        foreach (var resource in request.Resources)
        {
            var result = response.Results.Add();
            result.ResourceType = resource.ResourceType;
            result.ResourceName = resource.ResourceName;
            var (image, type, name) = (broker.Image, (ConfigResourceType)resource.ResourceType, resource.ResourceName);
            if (ConfigAnswers.Check(context, resource.ResourceType, name) is not ErrorCode.None and var refusal)
            {
                (result.ErrorCode, result.ErrorMessage) = (refusal, refusal.Message());
            }
            else if (Check(image, type, name) is { } fault)
            {
                (result.ErrorCode, result.ErrorMessage) = fault;
            }
            else
            {
                Add(result, Describe(image, type, name, NamesIn(resource)), request, context.Version);
                var signed = result.Configs.Where(one => ConfigAuthor.IsKeptFor(type, one.Name));
                foreach (var entry in request.IncludeAuthors ? signed : [])
                {
                    entry.SetBy = image.ConfigAuthorOf(new(type, name), entry.Name) ?? "";
                }
            }
        }

        return ValueTask.FromResult(response);
    }

    /// <summary>Why a resource cannot be described; null when it can.</summary>
    private (ErrorCode, string?)? Check(MetadataImage image, ConfigResourceType type, string name) => type switch
    {
        ConfigResourceType.Topic when TopicNames.Check(name) is { } reason => (ErrorCode.InvalidTopicException, reason),
        ConfigResourceType.Topic when image.FindTopic(name) is null =>
            (ErrorCode.UnknownTopicOrPartition, ErrorCode.UnknownTopicOrPartition.Message()),
        ConfigResourceType.Broker when name.Length > 0 && !IsThisBroker(name) => (
            ErrorCode.InvalidRequest,
            $"Unexpected broker id, expected {broker.NodeId} or empty string, but received {name}"),
        ConfigResourceType.BrokerLogger => loggers.Check(name),
        ConfigResourceType.Group when name.Length == 0 => (ErrorCode.InvalidRequest, "Group name must not be empty"),
        ConfigResourceType.ClientMetrics when name.Length == 0 =>
            (ErrorCode.InvalidRequest, "Client metrics subscription name must not be empty"),
        ConfigResourceType.Topic or ConfigResourceType.Broker or ConfigResourceType.Group
            or ConfigResourceType.ClientMetrics => null,
        _ => (ErrorCode.InvalidRequest, $"Unsupported resource type: {(sbyte)type}"),
    };

    private bool IsThisBroker(string name) =>
        int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var id) && id == broker.NodeId;

    private IEnumerable<ConfigEntry> Describe(
        MetadataImage image, ConfigResourceType type, string name, List<string>? keys) => type switch
        {
            ConfigResourceType.Topic when image.FindTopic(name) is { } topic =>
                DescribedTopic.Of(config.TopicIn(image, topic.Overrides), topic.HasDefaultMinimum, keys),
            ConfigResourceType.Broker when name.Length == 0 =>
                ConfigDescriber.DescribeAllBrokers(config.In(image).Values, keys),
            ConfigResourceType.Broker => ConfigDescriber.DescribeBroker(ValuesInForce(image), keys),
            ConfigResourceType.BrokerLogger => loggers.Describe(keys),
            ConfigResourceType.Group =>
                ConfigDescriber.DescribeGroup(config.In(image).Values, image.FindConfigs(new(type, name)), keys),
            _ => ConfigDescriber.DescribeClientMetrics(image.FindConfigs(new(type, name)), keys),
        };

    // Some tools create their topics with the default.replication.factor that they read here.
    private BrokerConfigValues ValuesInForce(MetadataImage image)
    {
        const string Key = "default.replication.factor";
        var current = config.In(image);
        var factor = TopicCreation.CappedFactor(current.DefaultReplicationFactor, image);
        return current.Values.IsSet(Key)
            ? current.Values
            : current.Values.WithDefaults(new Dictionary<string, string>(current.Values.OwnDefaults)
            {
                [Key] = factor.ToString(CultureInfo.InvariantCulture),
            });
    }

    private static List<string>? NamesIn(DescribeConfigsRequest.DescribeConfigsResource resource) =>
        resource.ConfigurationKeys is null ? null : [.. resource.ConfigurationKeys];

    private static void Add(
        DescribeConfigsResponse.DescribeConfigsResult result,
        IEnumerable<ConfigEntry> entries,
        DescribeConfigsRequest request,
        short version)
    {
        foreach (var entry in entries)
        {
            var config = result.Configs.Add();
            config.Name = entry.Name;
            config.Value = entry.Value;
            config.ReadOnly = entry.IsReadOnly;
            config.ConfigSource = (sbyte)entry.Source;
            config.IsSensitive = entry.IsSensitive;
            config.ConfigType = (sbyte)entry.Type;
            var hasProblem = version >= FirstVersionWithDocumentation
                && UnusableConfig.ProblemIn(entry.Documentation) is not null;
            config.Documentation = request.IncludeDocumentation || hasProblem ? entry.Documentation : null;
            if (request.IncludeSynonyms)
            {
                foreach (var synonym in entry.Synonyms)
                {
                    var described = config.Synonyms.Add();
                    described.Name = synonym.Name;
                    described.Value = synonym.Value;
                    described.Source = (sbyte)synonym.Source;
                }
            }
        }
    }
}
