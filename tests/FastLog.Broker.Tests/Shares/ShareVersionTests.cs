using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Shares;

public sealed class ShareVersionTests
{
    [Theory]
    [InlineData(0, 29, false)]
    [InlineData(1, 29, true)]
    [InlineData(1, 25, false)]
    public void Kafkas_records_wait_for_the_level_and_for_a_broker_that_cannot_read_them_even_if_it_is_down(
        short level, short metadataVersionMax, bool areUsed)
    {
        var broker = new RegisterBrokerRecord { BrokerId = 1, Fenced = true };
        broker.Features.Add(new() { Name = FeatureLevels.ShareVersion, MaxSupportedVersion = 1 });
        broker.Features.Add(new() { Name = FeatureLevels.MetadataVersion, MaxSupportedVersion = metadataVersionMax });
        var draft = new MetadataDraft(MetadataImage.Empty("c"));
        draft.Apply(broker, offset: 0, epoch: 1);
        draft.Apply(new FeatureLevelRecord { Name = FeatureLevels.ShareVersion, FeatureLevel = level }, 1, epoch: 1);
        Assert.Equal(areUsed, FeatureLevels.UsesKafkaShareRecords(draft.ToDelta().After));
    }
}
