using FastLog.Broker.Tests.Groups;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Handlers;

/// <summary>Produce 13, and OffsetCommit and OffsetFetch 10, which have the ids of topics and no names.</summary>
public sealed class TopicIdTests(BrokerFixture fixture) : HandlerTests(fixture)
{
    [Fact]
    public void Records_for_a_deleted_topic_never_reach_a_new_one_of_its_name()
    {
        var name = NewName();
        var deleted = Client.CreateTopic(name);
        Client.DeleteTopic(name);
        var id = Client.CreateTopic(name);
        var request = RecordRequests.Produce("", -1, (0, TestBatch.Of("late")));
        request.TopicData[0].TopicId = deleted;
        request.TopicData.Add(
            RecordRequests.Produce("", -1, (0, TestBatch.Of("new")), (1, TestBatch.Of("nowhere"))).TopicData[0]);
        request.TopicData[1].TopicId = id;

        var response = Client.Send(request, 13);

        Assert.Equal(
            [(deleted, ErrorCode.UnknownTopicId), (id, ErrorCode.None), (id, ErrorCode.UnknownTopicOrPartition)],
            response.Responses.SelectMany(
                topic => topic.PartitionResponses.Select(partition => (topic.TopicId, partition.ErrorCode))));
        Assert.Equal(1, Client.EndOffset(name));
    }

    [Fact]
    public void A_transaction_begins_by_a_produce_to_an_id_whatever_else_it_names()
    {
        var name = NewName();
        var id = Client.CreateTopic(name);
        var producer = new TransactionalClient(Client, name);
        producer.Init();
        var request = producer.Request(name, "kept");
        request.TopicData[0].TopicId = id;
        request.TopicData.Add(producer.Request("unknown", "refused").TopicData[0]);
        request.TopicData[1].TopicId = Guid.NewGuid();

        var response = Client.Send(request, 13);

        Assert.Equal(
            [ErrorCode.None, ErrorCode.UnknownTopicId],
            response.Responses.Select(topic => topic.PartitionResponses[0].ErrorCode));
        Assert.Equal(ErrorCode.None, producer.End(isCommit: true, version: 5));
    }

    [Fact]
    public void Offsets_are_the_same_by_id_and_by_name_and_end_with_their_topic()
    {
        var name = NewName();
        OffsetRequests.Prepare(Client, name);
        var id = Broker.Server.Image.FindTopic(name)!.Id;
        var commit = OffsetRequests.Commit(name, "", (0, 7), (9, 1));
        commit.Topics[0].TopicId = id;

        var committed = Client.Send(commit, 10);

        Assert.Equal(id, committed.Topics[0].TopicId);
        Assert.Equal([ErrorCode.None, ErrorCode.UnknownTopicOrPartition], OffsetRequests.ErrorsOf(committed));
        Assert.Equal(7, OffsetRequests.Fetch(Client, name)[(name, 0)]);
        Assert.Equal([(id, 7L, ErrorCode.None)], Fetch(name, id));
        Assert.Equal([(id, 7L, ErrorCode.None)], Fetch(name, null));

        Client.DeleteTopic(name);
        var next = Client.CreateTopic(name);

        Assert.Equal(
            [ErrorCode.UnknownTopicId, ErrorCode.UnknownTopicId], OffsetRequests.ErrorsOf(Client.Send(commit, 10)));
        Assert.Equal([(id, -1L, ErrorCode.UnknownTopicId)], Fetch(name, id));
        Assert.Equal([(next, -1L, ErrorCode.None)], Fetch(name, next));
        Assert.Empty(Fetch(name, null));
    }

    private List<(Guid, long, ErrorCode)> Fetch(string group, Guid? topicId)
    {
        var request = new OffsetFetchRequest { Groups = { new() { GroupId = group, Topics = null } } };
        if (topicId is { } id)
        {
            request.Groups[0].Topics = [new() { TopicId = id, PartitionIndexes = { 0 } }];
        }

        var answer = Assert.Single(Client.Send(request, 10).Groups);
        Assert.Equal(ErrorCode.None, answer.ErrorCode);
        return
        [
            .. answer.Topics.SelectMany(
                topic => topic.Partitions.Select(found => (topic.TopicId, found.CommittedOffset, found.ErrorCode))),
        ];
    }
}
