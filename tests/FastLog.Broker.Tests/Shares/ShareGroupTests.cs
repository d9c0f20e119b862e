using FastLog.Broker.Tests.Harness;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using static FastLog.Broker.Tests.Shares.Worker;

namespace FastLog.Broker.Tests.Shares;

[Trait("Speed", "Slow")]
public sealed class ShareGroupTests : QueueTests
{
    [Fact]
    public void A_group_is_listed_and_described()
    {
        var listed = Assert.Single(Client.Send(new ListGroupsRequest(), 5).Groups);
        Assert.Equal(("g", "share", "Stable"), (listed.GroupId, listed.GroupType, listed.GroupState));
        Assert.Single(Client.Send(new ListGroupsRequest { StatesFilter = { " stable " } }, 5).Groups);
        Assert.Empty(Client.Send(new ListGroupsRequest { StatesFilter = { " empty " } }, 5).Groups);
        var groups = Client.Send(new ShareGroupDescribeRequest { GroupIds = { "g", "other" } }, 1).Groups;
        Assert.Equal("jobs", Assert.Single(Assert.Single(groups[0].Members).Assignment.TopicPartitions).TopicName);
        Assert.Equal(ErrorCode.GroupIdNotFound, groups[1].ErrorCode);
    }

    [Fact]
    public void Only_an_operator_raises_the_feature_that_keeps_Kafka_4_0_out()
    {
        Assert.DoesNotContain(FeatureLevels.ShareVersion, Broker.Server.Image.Features.Keys);
        var request = new UpdateFeaturesRequest();
        request.FeatureUpdates.Add(new() { Feature = FeatureLevels.ShareVersion, MaxVersionLevel = 1 });
        Assert.Equal(ErrorCode.None, Client.Send(request, 2).ErrorCode);
        Assert.Equal(1, Broker.Server.Image.Features[FeatureLevels.ShareVersion]);
    }

    [Theory]
    [InlineData(null, "2+0")]
    [InlineData("by_duration:PT1H", "1+1")]
    public void A_new_group_starts_where_it_is_told_to(string? reset, string progress)
    {
        Configure("share.auto.offset.reset", reset);
        Client.Produce("jobs", TestBatch.At(TestBatch.NowMs - 7_200_000, "old"));
        Produce("young");
        Assert.Equal("-1+-1", Client.Progress("g"));
        NewWorker().Poll();
        Wait.Until(() => Client.Progress("g") == progress);
    }

    [Fact]
    public async Task From_share_version_1_on_an_unread_partition_has_no_offset_and_yet_skips_nothing()
    {
        Client.SetShareVersion(1);
        Configure("share.auto.offset.reset", "latest");
        Produce("old");
        NewWorker().Poll();
        var read = new ReadShareGroupStateRequest { GroupId = "g" };
        var leaderEpoch = Broker.Server.Image.FindPartition("jobs", 0)!.LeaderEpoch;
        read.Topics.Add(new() { TopicId = TopicId, Partitions = { new() { LeaderEpoch = leaderEpoch } } });
        Wait.Until(() => Client.Send(read, 0).Results[0].Partitions[0].StartOffset == 1);
        Assert.Equal("-1+-1", Client.Progress("g"));
        Produce("a");
        await RestartAsync();
        var worker = NewWorker();
        Assert.Equal("a1", worker.Fetch());
        worker.Say(1, Accept);
        Wait.Until(() => Client.Progress("g") == "2+0");
    }

    [Fact]
    public void An_added_partition_is_delivered_from_its_beginning()
    {
        Configure("share.auto.offset.reset", "latest");
        var growth = new CreatePartitionsRequest { TimeoutMs = 30_000 };
        growth.Topics.Add(new() { Name = "jobs", Count = 2, Assignments = null });
        Client.Send(growth, 3);
        Client.Produce("jobs", TestBatch.Of("a"), partition: 1);
        Client.Join("g", "jobs", partitions: 2);
        Assert.Equal("a1", NewWorker(partition: 1).Fetch());
    }

    [Theory]
    [InlineData("reset", "b1 c1")]
    [InlineData("offsets", "a1 b1 c1")]
    [InlineData("group", "a1 b1 c1")]
    public void An_empty_group_starts_anew_after_a_reset_or_a_deletion(string what, string expected)
    {
        Produce("a", "b", "c");
        var old = NewWorker();
        old.Fetch();
        old.Say(0, Accept, Accept);
        Assert.Equal(ErrorCode.NonEmptyGroup, Change());
        Client.Leave("g");
        Assert.Equal(ErrorCode.None, Change());
        Assert.Equal(what == "reset" ? "1+2" : "", Client.Progress("g"));
        Client.Join("g", "jobs");
        Assert.Equal(expected, NewWorker().Fetch());
        Assert.Equal(ErrorCode.InvalidRecordState, old.TrySay(2, Accept));

        ErrorCode Change() => what switch
        {
            "reset" => Client.Send(ShareRequests.AlterOffset("g", "jobs", 1), 0).ErrorCode,
            "offsets" => Client.Send(ShareRequests.DeleteOffsets("g", "jobs"), 0).ErrorCode,
            _ => Client.DeleteGroup("g"),
        };
    }

    [Theory]
    [InlineData("jobs", 0, ErrorCode.None, "0+0")]
    [InlineData("jobs", -2, ErrorCode.InvalidRequest, "")]
    [InlineData("missing", 0, ErrorCode.UnknownTopicOrPartition, "")]
    public void A_valid_reset_makes_its_group(string topic, long offset, ErrorCode error, string progress)
    {
        var response = Client.Send(ShareRequests.AlterOffset("new", topic, offset), 0);
        Assert.Equal((error, progress), (response.Responses[0].Partitions[0].ErrorCode, Client.Progress("new")));
    }

    [Fact]
    public void A_purged_topic_takes_its_state_along()
    {
        Produce("a");
        var worker = NewWorker();
        worker.Fetch();
        worker.BeginFetch();
        Client.DeleteTopic("jobs", purges: true);
        Assert.Equal("", worker.EndFetch());
        var summary = new ReadShareGroupStateSummaryRequest { GroupId = "g" };
        summary.Topics.Add(new() { TopicId = TopicId, Partitions = { new() } });
        Wait.Until(() => Client.Send(summary, 1).Results[0].Partitions[0].StartOffset == -1);
        TopicId = Client.CreateTopic("jobs");
        Produce("b");
        Client.Join("g", "jobs");
        Assert.Equal("b1", NewWorker().Fetch());
    }
}
