using System.Collections;
using FastLog.Protocol.Messages;

namespace FastLog.Protocol.Tests.Model;

/// <summary>The generated error answers of every API and version, against where Kafka's clients look for the error.
/// </summary>
public sealed class ErrorResponseTests
{
    private const ErrorCode Error = ErrorCode.RequestTimedOut;
    private const int RequestsPerVersion = 30;
    private const string Indexes = "Topics:Name/Partitions:PartitionIndex";
    private const string Resources = ":ResourceType,ResourceName";
    private const string States = ":TopicId/Partitions:Partition";

    // The items that get an error each: lists from the outside in, each with the fields that name an item. Every other
    // API and version has one error at the top of its response, and no items.
    private static readonly Items[] ItemsOfApis =
    [
        new(ApiKey.Produce, "TopicData:Name/PartitionData:Index", "Responses:Name/PartitionResponses:Index"),
        new(ApiKey.Fetch, "Topics:Topic/Partitions:Partition", "Responses:Topic/Partitions:PartitionIndex", Last: 12),
        new(ApiKey.ListOffsets, Indexes, Indexes),
        new(ApiKey.Metadata, "Topics:Name,TopicId", "Topics:Name,TopicId"),
        new(ApiKey.OffsetCommit, Indexes, Indexes),
        new(ApiKey.OffsetFetch, "Topics:Name/PartitionIndexes", Indexes, Last: 1),
        new(ApiKey.OffsetFetch, "Groups:GroupId", "Groups:GroupId", First: 8),
        new(ApiKey.FindCoordinator, "CoordinatorKeys", "Coordinators:Key", First: 4),
        new(ApiKey.DescribeGroups, "Groups", "Groups:GroupId"),
        new(ApiKey.CreateTopics, "Topics:Name", "Topics:Name"),
        new(ApiKey.DeleteTopics, "TopicNames", "Responses:Name", Last: 5),
        new(ApiKey.DeleteTopics, "Topics:Name,TopicId", "Responses:Name,TopicId", First: 6),
        new(ApiKey.DeleteRecords, Indexes, Indexes),
        new(ApiKey.OffsetForLeaderEpoch, "Topics:Topic/Partitions:Partition", "Topics:Topic/Partitions:Partition"),
        new(
            ApiKey.AddPartitionsToTxn,
            "V3AndBelowTopics:Name/Partitions",
            "ResultsByTopicV3AndBelow:Name/ResultsByPartition:PartitionIndex",
            Last: 3),
        new(ApiKey.WriteTxnMarkers, "Markers:ProducerId/Topics:Name/PartitionIndexes", "Markers:ProducerId/" + Indexes),
        new(ApiKey.TxnOffsetCommit, Indexes, Indexes),
        new(ApiKey.CreateAcls, "Creations:", "Results:"),
        new(ApiKey.DeleteAcls, "Filters:", "FilterResults:"),
        new(ApiKey.DescribeConfigs, "Resources" + Resources, "Results" + Resources),
        new(ApiKey.AlterConfigs, "Resources" + Resources, "Responses" + Resources),
        new(ApiKey.AlterReplicaLogDirs, "Dirs:/Topics:Name/Partitions", "Results:TopicName/Partitions:PartitionIndex"),
        new(ApiKey.CreatePartitions, "Topics:Name", "Results:Name"),
        new(ApiKey.DeleteGroups, "GroupsNames", "Results:GroupId"),
        new(
            ApiKey.ElectLeaders,
            "TopicPartitions:Topic/Partitions",
            "ReplicaElectionResults:Topic/PartitionResult:PartitionId"),
        new(ApiKey.IncrementalAlterConfigs, "Resources" + Resources, "Responses" + Resources),
        new(ApiKey.AlterPartitionReassignments, Indexes, "Responses:Name/Partitions:PartitionIndex"),
        new(ApiKey.AlterClientQuotas, "Entries:", "Entries:"),
        new(ApiKey.AlterUserScramCredentials, "Deletions:Name+Upsertions:Name", "Results:User"),
        new(ApiKey.DescribeProducers, "Topics:Name/PartitionIndexes", Indexes),
        new(ApiKey.DescribeTransactions, "TransactionalIds", "TransactionStates:TransactionalId"),
        new(ApiKey.ConsumerGroupDescribe, "GroupIds", "Groups:GroupId"),
        new(ApiKey.DescribeTopicPartitions, "Topics:Name", "Topics:Name"),
        new(ApiKey.StreamsGroupDescribe, "GroupIds", "Groups:GroupId"),
        new(ApiKey.ShareGroupDescribe, "GroupIds", "Groups:GroupId"),
        new(ApiKey.InitializeShareGroupState, "Topics" + States, "Results" + States),
        new(ApiKey.ReadShareGroupState, "Topics" + States, "Results" + States),
        new(ApiKey.WriteShareGroupState, "Topics" + States, "Results" + States),
        new(ApiKey.DeleteShareGroupState, "Topics" + States, "Results" + States),
        new(ApiKey.ReadShareGroupStateSummary, "Topics" + States, "Results" + States),
        new(ApiKey.DescribeShareGroupOffsets, "Groups:GroupId", "Groups:GroupId"),
    ];

    public static TheoryData<ApiKey> Apis => new(ApiCatalog.All.Select(api => api.Key));

    [Theory]
    [MemberData(nameof(Apis))]
    public void The_answer_on_the_wire_has_the_error_for_each_item_of_the_request(ApiKey api)
    {
        var model = Schemas.Get($"{api}Request");
        var top = Schemas.Get($"{api}Response").Root.Fields.Find(field => field.Name == "ErrorCode");
        var requests = new RandomMessages(new Random((int)api));
        foreach (var version in Schemas.VersionsOf(model))
        {
            var items = Array.Find(ItemsOfApis, one => one.Api == api && version >= one.First && version <= one.Last);
            var hasTop = top?.Has(version) == true;
            var toldCount = 0;
            for (var i = 0; i < RequestsPerVersion; i++)
            {
                var request = (IRequest)requests.Next(model, version);

                var response = OverTheWire(request.ErrorResponse(Error, version), version);

                var answered = Walk(response, items?.Answered);
                var asked = Walk(request, items?.Asked).Select(item => item.Name);
                Assert.Equal(
                    (api == ApiKey.AlterUserScramCredentials ? asked.Distinct() : asked).Order(StringComparer.Ordinal),
                    answered.Select(item => item.Name).Order(StringComparer.Ordinal));
                var errors = new Errors();
                response.CollectErrors(errors);
                Assert.Equal(Enumerable.Repeat(Error, answered.Count + (hasTop ? 1 : 0)), errors);
                Assert.All(answered, item => Assert.Equal(
                    Error, Get(item.Value, api == ApiKey.AddPartitionsToTxn ? "PartitionErrorCode" : "ErrorCode")));
                toldCount += errors.Count;
            }

            // These two versions have no place for an error of the whole request; Kafka answers with an empty list.
            Assert.Equal(api != ApiKey.DescribeLogDirs || version >= 3, toldCount > 0);
        }
    }

    [Fact]
    public void Results_are_not_taken_for_names()
    {
        var offsets = new ListOffsetsRequest();
        offsets.Topics.Add().Partitions.Add().Timestamp = 7;
        var epochs = new OffsetForLeaderEpochRequest();
        epochs.Topics.Add().Partitions.Add().LeaderEpoch = 7;
        var produce = new ProduceRequest();
        produce.TopicData.Add().PartitionData.Add();
        var coordinator = new FindCoordinatorRequest().ErrorResponse(Error, 3);

        Assert.Equal(-1, offsets.ErrorResponse(Error, 10).Topics[0].Partitions[0].Timestamp);
        Assert.Equal(-1, epochs.ErrorResponse(Error, 4).Topics[0].Partitions[0].LeaderEpoch);
        Assert.Equal(-1, produce.ErrorResponse(Error, 12).Responses[0].PartitionResponses[0].BaseOffset);
        Assert.Equal((-1, -1, Error.Message()), (coordinator.NodeId, coordinator.Port, coordinator.ErrorMessage));
    }

    [Fact]
    public void A_quota_is_named_by_its_whole_entity()
    {
        var request = new AlterClientQuotasRequest();
        var entity = request.Entries.Add().Entity;
        entity.Add(new() { EntityType = "user", EntityName = null });
        entity.Add(new() { EntityType = "client-id", EntityName = "c" });

        var entry = Assert.Single(request.ErrorResponse(Error).Entries);

        Assert.Equal(
            [("user", null), ("client-id", "c")], entry.Entity.Select(part => (part.EntityType, part.EntityName)));
    }

    [Fact]
    public void An_answer_that_fails_keeps_its_names_and_loses_its_results()
    {
        var group = new DescribeGroupsResponse.DescribedGroup { GroupId = "g", GroupState = "Stable" };
        group.Members.Add();
        var producer = new InitProducerIdResponse { ProducerId = 7, ProducerEpoch = 1 };

        group.Fail(Error);
        producer.Fail(Error);

        Assert.Equal((Error, "g", "", 0), (group.ErrorCode, group.GroupId, group.GroupState, group.Members.Count));
        Assert.Equal((Error, -1L, (short)-1), (producer.ErrorCode, producer.ProducerId, producer.ProducerEpoch));
    }

    [Fact]
    public void Partitions_that_had_failed_keep_their_own_error()
    {
        var response = new OffsetCommitResponse();
        var partitions = response.Topics.Add().Partitions;
        partitions.Add(new() { PartitionIndex = 3, ErrorCode = ErrorCode.OffsetMetadataTooLarge });
        partitions.Add(new() { PartitionIndex = 4 });

        response.Fail(Error);

        Assert.Equal(
            [(3, ErrorCode.OffsetMetadataTooLarge), (4, Error)],
            partitions.Select(partition => (partition.PartitionIndex, partition.ErrorCode)));
    }

    [Theory]
    [MemberData(nameof(Apis))]
    public void An_answer_that_fails_can_be_encoded_in_its_version(ApiKey api)
    {
        var model = Schemas.Get($"{api}Response");
        var responses = new RandomMessages(new Random((int)api));
        foreach (var version in Schemas.VersionsOf(model))
        {
            var response = (IResponse)responses.Next(model, version);

            (response as IFailable)?.Fail(Error);

            Assert.Equal(response.ToArray(version), OverTheWire(response, version).ToArray(version));
        }
    }

    private static IResponse OverTheWire(IResponse response, short version)
    {
        var decoded = ApiCatalog.CreateResponse(response.ApiKey);
        var reader = new MessageReader(response.ToArray(version));
        decoded.Decode(ref reader, version);
        return decoded;
    }

    private static object? Get(object owner, string field) => owner.GetType().GetProperty(field)!.GetValue(owner);

    private static List<(string Name, object Value)> Walk(object message, string? paths) =>
    [
        .. (paths?.Split('+') ?? []).SelectMany(path => path.Split('/').Aggregate(
            new[] { (Name: "", Value: message) }.AsEnumerable(),
            (owners, step) => owners.SelectMany(owner => ItemsOf(owner.Name, owner.Value, step.Split(':'))))),
    ];

    private static IEnumerable<(string Name, object Value)> ItemsOf(string name, object owner, string[] step) =>
        from item in ((IEnumerable?)Get(owner, step[0]))?.Cast<object>() ?? []
        let names = step.Length == 1
            ? [item]
            : step[1].Split(',', StringSplitOptions.RemoveEmptyEntries).Select(field => Get(item, field))
        select (name + string.Concat(names.Select(one => $"/{one}")), item);

    private sealed record Items(ApiKey Api, string Asked, string Answered, int First = 0, int Last = short.MaxValue);

    private sealed class Errors : List<ErrorCode>, IErrorCollector;
}
