using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Groups;

public sealed class EmptyGroupIdTests(BrokerFixture fixture) : HandlerTests(fixture)
{
    [Fact]
    public void The_group_that_a_commit_makes_can_be_described_and_deleted()
    {
        OffsetRequests.Prepare(Client, "t");
        Assert.Equal([ErrorCode.None], OffsetRequests.ErrorsOf(Client.Send(OffsetRequests.Commit("", "t", (0, 5)), 8)));
        Assert.Equal(5, OffsetRequests.Fetch(Client, "")[("t", 0)]);
        Assert.Equal("Empty", Client.Send(new DescribeGroupsRequest { Groups = { "" } }, 5).Groups[0].GroupState);

        var deleted = Client.Send(new DeleteGroupsRequest { GroupsNames = { "" } }, 2);

        Assert.Equal(ErrorCode.None, deleted.Results[0].ErrorCode);
        Assert.Empty(OffsetRequests.Fetch(Client, ""));
    }

    [Fact]
    public void Later_APIs_refuse_it()
    {
        ErrorCode[] errors =
        [
            Client.Send(new OffsetDeleteRequest(), 0).ErrorCode,
            Client.Send(new ConsumerGroupDescribeRequest { GroupIds = { "" } }, 0).Groups[0].ErrorCode,
            Client.Send(new ShareGroupDescribeRequest { GroupIds = { "" } }, 1).Groups[0].ErrorCode,
            Client.Send(new DeleteShareGroupOffsetsRequest(), 0).ErrorCode,
        ];

        Assert.All(errors, error => Assert.Equal(ErrorCode.InvalidGroupId, error));
    }
}
