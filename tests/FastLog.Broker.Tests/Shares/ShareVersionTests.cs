using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Shares;

public sealed class ShareVersionTests
{
    [Theory]
    [InlineData(0, "delete", false)]
    [InlineData(1, "delete", true)]
    [InlineData(1, "compact", false)]
    public void Kafkas_records_wait_for_the_level_and_the_end_of_compaction(short level, string policy, bool areUsed)
    {
        var draft = new MetadataDraft(MetadataImage.Empty("c"));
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
