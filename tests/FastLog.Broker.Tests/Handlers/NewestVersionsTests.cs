using FastLog.Broker.Forwarding;
using FastLog.Broker.Tests.Groups;
using FastLog.Broker.Tests.Harness;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;

namespace FastLog.Broker.Tests.Handlers;

/// <summary>What the versions mean that Kafka 4.1 to 4.4 added, or brought back.</summary>
public sealed class NewestVersionsTests(BrokerFixture fixture) : HandlerTests(fixture)
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_member_joins_and_is_assigned_in_the_oldest_versions(short version)
    {
        await using var broker = await TestBroker.StartAsync("group.initial.rebalance.delay.ms=0");
        using var client = broker.Connect();
        OffsetRequests.Prepare(client);
        var join = new JoinGroupRequest
        {
            GroupId = "g",
            SessionTimeoutMs = 300_000,
            RebalanceTimeoutMs = version == 0 ? -1 : 300_000,
            ProtocolType = "t",
            Protocols = { new() { Name = "p", Metadata = new byte[] { 1 } } },
        };

        var joined = client.Send(join, version);

        Assert.Equal((ErrorCode.None, 1, joined.MemberId), (joined.ErrorCode, joined.GenerationId, joined.Leader));
        var sync = new SyncGroupRequest
        {
            GroupId = "g",
            GenerationId = 1,
            MemberId = joined.MemberId,
            Assignments = { new() { MemberId = joined.MemberId, Assignment = new byte[] { 7 } } },
        };
        Assert.Equal([7], client.Send(sync, 0).Assignment.ToArray());
    }

    [Theory]
    [InlineData(10, ErrorCode.UnsupportedVersion)]
    [InlineData(11, ErrorCode.None)]
    public void No_record_waits_for_remote_storage(short version, ErrorCode expected)
    {
        var name = NewName();
        Client.CreateTopic(name);
        Client.Produce(name, TestBatch.Of("v"));
        var request = new ListOffsetsRequest
        {
            ReplicaId = -1,
            Topics = { new() { Name = name, Partitions = { new() { Timestamp = -6 } } } },
        };

        var found = Client.Send(request, version).Topics[0].Partitions[0];

        Assert.Equal((expected, -1L), (found.ErrorCode, found.Offset));
    }

    [Fact]
    public void What_can_be_configured_is_listed_by_its_kind()
    {
        var name = NewName();
        Client.CreateTopic(name);
        Client.Configure(32, "g", ("consumer.session.timeout.ms", "50000"));
        Client.Configure(16, "m", ("interval.ms", "1000"));

        Assert.Equal(["32 g", "16 m", "8 1", "4 1"], List(1, 4, 8, 16, 32, 4));
        Assert.Contains($"2 {name}", List(1, 2));
        Assert.Equal(List(1, 2, 4, 8, 16, 32), List(1));
        Assert.Equal(["16 m"], List(0));
        var unknown = new ListClientMetricsResourcesRequest { ResourceTypes = { 2, 3 } };
        Assert.Equal(ErrorCode.UnsupportedVersion, Client.Send(unknown, 1).ErrorCode);

        List<string> List(short version, params sbyte[] types)
        {
            var request = new ListClientMetricsResourcesRequest();
            request.ResourceTypes.AddRange(types.AsSpan());
            var found = Client.Send(request, version).ClientMetricsResources;
            return [.. found.Select(resource => $"{resource.ResourceType} {resource.Name}")];
        }
    }

    [Fact]
    public void Transactions_are_listed_by_a_pattern_of_whole_ids()
    {
        foreach (var id in (string[])["pay-1", "pay-é", "repay-1"])
        {
            new TransactionalClient(Client, id).Init();
        }

        Assert.Equal(["pay-1", "pay-é"], Ids("pay-.*"));
        Assert.Empty(Ids("pay"));
        Assert.Contains("repay-1", Ids(""));
        Assert.Equal(ErrorCode.InvalidRegularExpression, List("(").ErrorCode);
        Assert.Equal(ErrorCode.InvalidRegularExpression, List(new string('a', 5_000)).ErrorCode);

        ListTransactionsResponse List(string pattern) =>
            Client.Send(new ListTransactionsRequest { TransactionalIdPattern = pattern }, 2);

        IEnumerable<string> Ids(string pattern) =>
            List(pattern).TransactionStates.Select(found => found.TransactionalId).Order(StringComparer.Ordinal);
    }

    [Theory]
    [InlineData(2, 0, ErrorCode.InvalidProducerEpoch)]
    [InlineData(2, 1, ErrorCode.None)]
    [InlineData(0, 0, ErrorCode.None)]
    public void A_marker_of_transaction_version_2_ends_no_transaction_of_its_own_epoch(
        sbyte transactionVersion, int epochsAhead, ErrorCode expected)
    {
        var name = NewName();
        Client.CreateTopic(name);
        var producer = new TransactionalClient(Client, name);
        producer.Init();
        Assert.Equal(ErrorCode.None, producer.Add(name));
        Assert.Equal(ErrorCode.None, producer.Produce(Client, name, "open", version: 11));
        var request = new WriteTxnMarkersRequest();
        var marker = request.Markers.Add();
        (marker.ProducerId, marker.ProducerEpoch) = (producer.ProducerId, (short)(producer.Epoch + epochsAhead));
        marker.TransactionVersion = transactionVersion;
        marker.Topics.Add(new() { Name = name, PartitionIndexes = { 0 } });

        // The second is a copy, which finds nothing open if the first was taken.
        for (var copy = 0; copy < 2; copy++)
        {
            Client.SendOnly(Client.Frame(request, 2, clientId: "broker-2-txn-marker-sender"));
            var response = Client.Receive<WriteTxnMarkersResponse>(ApiKey.WriteTxnMarkers, 2);
            Assert.Equal(expected, response.Markers[0].Topics[0].Partitions[0].ErrorCode);
        }
    }

    [Theory]
    [InlineData(25, true, 0, 0)]
    [InlineData(25, false, null, null)]
    [InlineData(27, false, 1, null)]
    [InlineData(29, false, 1, 1)]
    public void An_older_controller_is_sent_no_version_that_it_lacks(
        short metadataVersionMax, bool isAsInVersion0, int? ofReassignments, int? ofVoters)
    {
        var controller = new ControllerImage(1, Guid.NewGuid(), [], [new("metadata.version", 7, metadataVersionMax)]);
        var reassign = new AlterPartitionReassignmentsRequest { AllowReplicationFactorChange = isAsInVersion0 };
        var add = new AddRaftVoterRequest { AckWhenCommitted = isAsInVersion0 };

        Assert.Equal(ofReassignments, (int?)ForwardedVersions.Choose(reassign, 1, controller));
        Assert.Equal(ofVoters, (int?)ForwardedVersions.Choose(add, 1, controller));
        Assert.Null(ForwardedVersions.Choose(new UnregisterControllerRequest(), 0, controller));
    }

    [Fact]
    public void A_transaction_commits_offsets_by_the_ids_of_topics()
    {
        var name = NewName();
        Guid[] ids = [Client.CreateTopic(name), Guid.NewGuid()];
        OffsetRequests.Prepare(Client);
        var producer = new TransactionalClient(Client, name);
        producer.Init();
        var request = new TxnOffsetCommitRequest
        {
            TransactionalId = name,
            GroupId = name,
            ProducerId = producer.ProducerId,
            ProducerEpoch = producer.Epoch,
            GenerationId = 3,
            Topics = { new() { TopicId = ids[0], Partitions = { new() { CommittedOffset = 7 } } } },
        };
        Wait.Until(() => Client.Send(request, 6).Topics[0].Partitions[0].ErrorCode == ErrorCode.GroupIdNotFound);

        request.GenerationId = -1;
        request.Topics.Add(new() { TopicId = ids[1], Partitions = { new() { CommittedOffset = 8 } } });

        Assert.Equal(
            [(ids[0], ErrorCode.None), (ids[1], ErrorCode.UnknownTopicId)],
            Client.Send(request, 6).Topics.Select(topic => (topic.TopicId, topic.Partitions[0].ErrorCode)));
        Assert.Equal(ErrorCode.None, producer.End(isCommit: true, 5));
        var fetch = new OffsetFetchRequest { GroupId = name };
        fetch.Topics = [new() { Name = name, PartitionIndexes = { 0 } }];
        Wait.Until(() => Client.Send(fetch, 7).Topics[0].Partitions[0].CommittedOffset == 7);
    }

    [Fact]
    public void No_description_of_a_topology_is_stored() => Assert.Equal(
        ErrorCode.UnsupportedVersion,
        Client.Send(new StreamsGroupTopologyDescriptionUpdateRequest { GroupId = "g" }, 0).ErrorCode);

    [Fact]
    public async Task A_cordoned_directory_gets_no_new_replica()
    {
        await using var broker = await TestBroker.StartAsync(
            new PosixFileSystem(), path => [$"log.dirs={path}/a,{path}/b", "broker.heartbeat.interval.ms=50"]);
        using var client = broker.Connect();
        var (a, b) = ($"{broker.DirectoryPath}/a", $"{broker.DirectoryPath}/b");
        Assert.Contains("need metadata.version 30", Cordon(a), StringComparison.Ordinal);
        var raise = new UpdateFeaturesRequest();
        raise.FeatureUpdates.Add(new() { Feature = "metadata.version", MaxVersionLevel = 30 });
        Assert.Equal(ErrorCode.None, client.Send(raise, 2).ErrorCode);
        Assert.Contains("directories of log.dirs", Cordon($"{a},/elsewhere"), StringComparison.Ordinal);

        Assert.Null(Cordon(a + "/"));
        Wait.Until(() => broker.Server.Image.FindBroker(1)!.CordonedDirectoryIds.Count == 1);
        client.CreateTopic("t", 4);

        Wait.Until(() => Directory.GetDirectories(b, "t-?").Length == 4);
        Assert.Equal([true, false], client.Send(new DescribeLogDirsRequest(), 5).Results.Select(one => one.IsCordoned));
        var move = new AlterReplicaLogDirsRequest();
        move.Dirs.Add(new() { Path = a, Topics = { new() { Name = "t", Partitions = { 0 } } } });
        Assert.Equal(ErrorCode.InvalidReplicaAssignment, client.Send(move, 2).Results[0].Partitions[0].ErrorCode);
        Assert.Null(Cordon($"{a},{b}"));
        Wait.Until(() => broker.Server.Image.IsCordoned(1));
        Assert.Null(Cordon(null));
        Wait.Until(() => broker.Server.Image.FindBroker(1)!.CordonedDirectoryIds.Count == 0);

        string? Cordon(string? value) => client.Configure(4, "1", ("cordoned.log.dirs", value)).ErrorMessage;
    }
}
