using FastLog.Broker.Tests.Authorization;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Tests.Trouble;

public sealed class MetadataTroubleTests(GuardedBroker broker) : IClassFixture<GuardedBroker>
{
    [Theory]
    [InlineData("producer", ErrorEffect.LostWrite)]
    [InlineData("transactional", ErrorEffect.LostWrite)]
    [InlineData("old", ErrorEffect.Refused)]
    [InlineData("tool", ErrorEffect.Refused)]
    [InlineData("member", ErrorEffect.Refused)]
    [InlineData("seeker", ErrorEffect.Refused)]
    [InlineData("fetcher", ErrorEffect.Refused)]
    [InlineData("consumer-billing-1", ErrorEffect.Refused)]
    public void Refused_metadata_is_a_lost_write_only_for_a_client_that_may_be_a_producer(
        string user, ErrorEffect effect)
    {
        using var client = broker.ConnectAs(user);
        client.ClientId = user;
        var java = new ApiVersionsRequest { ClientSoftwareName = "apache-kafka-java", ClientSoftwareVersion = "1" };
        client.Send(java, 3);
        _ = user switch
        {
            "transactional" => client.Send(new FindCoordinatorRequest { Key = "id", KeyType = 1 }, 3),
            "tool" => client.Send(new DescribeClusterRequest(), 1),
            "member" => client.Send(new FindCoordinatorRequest { Key = "group" }, 3),
            "seeker" => client.Send(new ListOffsetsRequest { ReplicaId = -1 }, 5),
            "fetcher" => client.Send(RecordRequests.Fetch(), 12),
            _ => default(IResponse),
        };

        client.Send(Metadata("secret"), user == "old" ? (short)3 : (short)9);
        client.Send(Metadata("secret"), user == "old" ? (short)3 : (short)9);

        var refusal = Assert.Single(RefusalsOf(user));
        Assert.Equal((effect, 2L), ((ErrorEffect)refusal.Effect, refusal.Subject.Count));
    }

    [Fact]
    public void Each_topic_names_the_right_that_is_missing_for_it()
    {
        broker.Allow(new AclBinding(
            AclResourceType.Topic, "missing", AclPatternType.Literal, "User:writer", "*", AclOperation.Write,
            AclPermissionType.Allow));
        using var client = broker.ConnectAs("writer");

        client.Send(Metadata("missing", "secret"), 9);

        Assert.Equal(
            ["missing: The user lacks Create on the topic.", "secret: The user lacks Describe on the topic."],
            RefusalsOf("writer").Select(one => $"{one.Subject.Topic}: {one.Message}").Order(StringComparer.Ordinal));
    }

    private static MetadataRequest Metadata(params string[] topics)
    {
        var request = new MetadataRequest { AllowAutoTopicCreation = true, Topics = [] };
        foreach (var topic in topics)
        {
            request.Topics.Add().Name = topic;
        }

        return request;
    }

    private IEnumerable<DescribeClusterResponse.DescribedRefusal> RefusalsOf(string user) => broker.Admin
        .Send(new DescribeClusterRequest { TroubleWindowMs = 60_000 }, 1).Refusals
        .Where(one => one.Subject.Api == "Metadata" && one.Subject.Principal == $"User:{user}");
}
