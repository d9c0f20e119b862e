using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Shares;

public sealed class ShareVersionTests
{
    [Theory]
    [InlineData(0, 29, "delete", false)]
    [InlineData(1, 29, "delete", true)]
    [InlineData(1, 29, "compact", false)]
    [InlineData(1, 25, "delete", false)]
    public void Kafkas_records_wait_for_the_level_the_end_of_compaction_and_an_older_broker_even_if_it_is_down(
        short level, short metadataVersionMax, string policy, bool areUsed)
    {
        var broker = new RegisterBrokerRecord { BrokerId = 1, Fenced = true };
        broker.Features.Add(new() { Name = FeatureLevels.ShareVersion, MaxSupportedVersion = 1 });
        broker.Features.Add(new() { Name = FeatureLevels.MetadataVersion, MaxSupportedVersion = metadataVersionMax });
        var draft = new MetadataDraft(MetadataImage.Empty("c"));
        draft.Apply(broker, offset: 0, epoch: 1);
        draft.Apply(new FeatureLevelRecord { Name = FeatureLevels.ShareVersion, FeatureLevel = level }, 1, epoch: 1);
        var config = new ConfigRecord
        {
            ResourceType = (sbyte)ConfigResourceType.Topic,
            ResourceName = InternalTopics.ShareGroupState,
            Name = "cleanup.policy",
            Value = policy,
        };
        draft.Apply(new TopicRecord { Name = config.ResourceName, TopicId = Guid.NewGuid() }, offset: 2, epoch: 1);
        draft.Apply(config, offset: 3, epoch: 1);
        Assert.Equal(areUsed, FeatureLevels.UsesKafkaShareRecords(draft.ToDelta().After));
    }
}
