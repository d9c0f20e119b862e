using FastLog.Broker.Coordinators;
using FastLog.Configs;
using FastLog.Coordination;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Broker.Groups;

/// <summary>Makes the group coordinator of a broker from its configuration and its metadata.</summary>
internal static class GroupSetup
{
    public static GroupCoordinator Create(CoordinatorContext context, BrokerConfig config)
    {
        var node = context.Node;
        var latest = TopicsOf(node.Image);
        var isConsumerNamed = config.GroupRebalanceProtocols.Contains("consumer");
        var options = OptionsFrom(config) with
        {
            IsConsumerEnabled = () =>
                isConsumerNamed && node.Image.Features.GetValueOrDefault(FeatureLevels.GroupVersion) > 0,
            ConsumerLimitsOf = groupId =>
            {
                var settings = node.LiveConfig.GroupSettingsIn(node.Image, groupId);
                return new ConsumerGroupLimits(settings.ConsumerSessionTimeoutMs, settings.ConsumerHeartbeatIntervalMs);
            },
            UsesKafkaShareRecords = () => FeatureLevels.UsesKafkaShareRecords(node.Image),
            ShareLimitsOf = groupId =>
            {
                var settings = node.LiveConfig.ShareSettingsIn(node.Image, groupId);
                return new ConsumerGroupLimits(settings.SessionTimeoutMs, settings.HeartbeatIntervalMs);
            },
            StreamsLimitsOf = groupId =>
            {
                var (sessionMs, heartbeatMs, standbys, delayMs) =
                    node.LiveConfig.StreamsSettingsIn(node.Image, groupId);
                return new StreamsGroupLimits(sessionMs, heartbeatMs, standbys, delayMs);
            },
        };
        var runnerOptions = context.RunnerOptions("groups", (CompressionType)config.OffsetsTopicCompressionCodec);
        return new GroupCoordinator(options, CurrentTopics, NodeEnvironment.Current.NewId, runnerOptions);

        ImageTopics TopicsOf(MetadataImage image) =>
            new(image, config.Replication.SelectsByRack, id => node.Replicas.IsBeingRestored(id));

        ImageTopics CurrentTopics()
        {
            var (image, topics) = (node.Image, Volatile.Read(ref latest));
            if (!ReferenceEquals(topics.Image, image))
            {
                Volatile.Write(ref latest, topics = TopicsOf(image));
            }

            return topics;
        }
    }

    private static GroupCoordinatorOptions OptionsFrom(BrokerConfig config) => new()
    {
        IsClassicEnabled = config.GroupRebalanceProtocols.Contains("classic"),
        ClassicSessionTimeoutMsMin = config.GroupSessionTimeoutMsMin,
        ClassicSessionTimeoutMsMax = config.GroupSessionTimeoutMsMax,
        InitialRebalanceDelayMs = config.GroupInitialRebalanceDelayMs,
        ClassicMembersMax = config.GroupMembersMax,
        ConsumerMembersMax = config.GroupConsumerMembersMax,
        ShareMembersMax = config.Shares.MembersMax,
        StreamsMembersMax = config.GroupStreamsMembersMax,
        ConsumerAssignors = config.GroupConsumerAssignors,
        MayUpgrade = config.GroupConsumerMigrationPolicy.HasFlag(GroupMigrationPolicy.Upgrade),
        MayDowngrade = config.GroupConsumerMigrationPolicy.HasFlag(GroupMigrationPolicy.Downgrade),
        OffsetMetadataBytesMax = config.OffsetMetadataBytesMax,
        OffsetsRetentionMs = config.OffsetsRetentionMs,
        OffsetsRetentionCheckIntervalMs = config.OffsetsRetentionCheckIntervalMs,
    };
}
