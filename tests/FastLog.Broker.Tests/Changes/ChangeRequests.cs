using FastLog.Broker.Tests.Harness;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Changes;

internal static class ChangeRequests
{
    /// <summary>The entries that match, the oldest first.</summary>
    public static List<Change> History(this TestClient client, DescribeChangesRequest request) =>
        [.. client.Send(request, 0).Changes.Select(entry => Change.Decode(entry.Data)!).Reverse()];

    /// <summary>The kinds and details of a resource's entries, the oldest first.</summary>
    public static List<string> HistoryOf(this TestClient client, string resource) => client
        .History(new() { Resource = resource })
        .ConvertAll(change => string.Join("; ", change.Details.Prepend(change.Kind)));

    /// <summary>Commits as no member of the group, once it has a coordinator.</summary>
    public static void CommitAlone(this TestClient client, string group, string topic, long offset, string member = "")
    {
        var commit = new OffsetCommitRequest { GroupId = group, MemberId = member };
        commit.Topics.Add(new() { Name = topic, Partitions = { new() { CommittedOffset = offset } } });
        client.Send(new FindCoordinatorRequest { Key = group }, 3);
        Wait.Until(() => client.Send(commit, 9).Topics[0].Partitions[0].ErrorCode == ErrorCode.None);
    }

    public static ErrorCode DeleteRecordsBefore(this TestClient client, string topic, long offset)
    {
        var request = new DeleteRecordsRequest { TimeoutMs = 30_000 };
        request.Topics.Add(new() { Name = topic, Partitions = { new() { Offset = offset } } });
        return client.Send(request, 2).Topics[0].Partitions[0].ErrorCode;
    }

    /// <summary>Asks for a topic as a producer does.</summary>
    public static ErrorCode UseTopic(this TestClient client, string topic) => client
        .Send(new MetadataRequest { AllowAutoTopicCreation = true, Topics = [new() { Name = topic }] }, 12)
        .Topics[0].ErrorCode;
}
