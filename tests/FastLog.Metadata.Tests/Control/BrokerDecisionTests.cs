using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft;

namespace FastLog.Metadata.Tests.Control;

public sealed class BrokerDecisionTests
{
    [Fact]
    public void A_new_cluster_begins_with_its_feature_levels_and_only_once()
    {
        var cluster = new TestCluster(brokers: 0);

        cluster.Apply(ControllerState.Bootstrap(cluster.Image));

        Assert.Equal(25, cluster.Image.Features["metadata.version"]);
        Assert.Equal(1, cluster.Image.Features["group.version"]);
        Assert.Equal(2, cluster.Image.Features["transaction.version"]);
        Assert.Empty(ControllerState.Bootstrap(cluster.Image));
    }

    [Fact]
    public void A_cluster_begins_as_its_directory_was_formatted()
    {
        var cluster = new TestCluster();
        var level = new FeatureLevelRecord { Name = FeatureLevels.MetadataVersion, FeatureLevel = 20 };
        var user = new UserScramCredentialRecord { Name = "alice", Mechanism = 1 };
        var records = ControllerState.Bootstrap(cluster.Image, [level, user]);
        Assert.Equal([level, user], records.Select(record => record.Record));
    }

    [Theory]
    [InlineData(FeatureLevels.MetadataVersion, 34)]
    [InlineData(FeatureLevels.MetadataVersion, 6)]
    [InlineData(FeatureLevels.ShareVersion, 3)]
    [InlineData("streams.version", 2)]
    [InlineData("unknown.version", 1)]
    public void Features_that_cannot_be_used_are_refused(string name, short level)
    {
        var refusal = Assert.Throws<RaftException>(() => FeatureLevels.Check(new Dictionary<string, short> { [name] = level }));
        Assert.Contains($"{name} at level {level}", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Producer_ids_come_in_blocks_that_follow_each_other()
    {
        var cluster = new TestCluster();
        var epoch = cluster.Image.FindBroker(1)!.Epoch;

        var first = ControllerState.AllocateProducerIds(cluster.Image, 1, epoch, 0);
        cluster.Apply(first.Records);
        var second = ControllerState.AllocateProducerIds(cluster.Image, 1, epoch, 0);
        cluster.Apply(second.Records);

        Assert.Equal(new ProducerIdBlock(ErrorCode.None, 0, 1000), first.Result);
        Assert.Equal(new ProducerIdBlock(ErrorCode.None, 1000, 1000), second.Result);
        Assert.Equal(2000, cluster.Image.NextProducerId);
    }

    [Fact]
    public void Producer_ids_keep_up_with_the_clock_and_do_not_go_back_with_it()
    {
        var cluster = new TestCluster();

        Assert.Equal((50_000L, 51_000L, 52_000L, 90_000L), (TakeAt(50), TakeAt(50), TakeAt(-7), TakeAt(90)));

        long TakeAt(long unixMs)
        {
            var block = ControllerState.AllocateProducerIds(
                cluster.Image, 1, cluster.Image.FindBroker(1)!.Epoch, unixMs);
            cluster.Apply(block.Records);
            return block.Result.FirstId;
        }
    }

    [Fact]
    public void Only_a_broker_in_its_present_run_gets_producer_ids()
    {
        var cluster = new TestCluster();
        var epoch = cluster.Image.FindBroker(1)!.Epoch;

        var stranger = ControllerState.AllocateProducerIds(cluster.Image, 7, epoch, 0);
        var earlier = ControllerState.AllocateProducerIds(cluster.Image, 1, epoch - 1, 0);

        Assert.Equal(ErrorCode.BrokerIdNotRegistered, stranger.Result.Error);
        Assert.Equal(ErrorCode.StaleBrokerEpoch, earlier.Result.Error);
        Assert.Empty(stranger.Records);
        Assert.Empty(earlier.Records);
    }

    [Fact]
    public void The_last_producer_id_is_not_given_out_twice()
    {
        var cluster = new TestCluster();
        var record = new Protocol.Messages.ProducerIdsRecord { BrokerId = 1, NextProducerId = long.MaxValue - 999 };
        cluster.Apply([new MetadataRecord(record, 0)]);

        var decision =
            ControllerState.AllocateProducerIds(cluster.Image, 1, cluster.Image.FindBroker(1)!.Epoch, 0);

        Assert.Equal(ErrorCode.UnknownServerError, decision.Result.Error);
        Assert.Empty(decision.Records);
    }
}
