using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Tests.Control;

public sealed class UndeleteTests
{
    private const long DayMs = 86_400_000;

    private readonly TestCluster _cluster = new(brokers: 0);
    private readonly Guid _id;

    public UndeleteTests()
    {
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster.Register(TestCluster.Registration(id) with { Features = [Deletions.Feature] });
        }

        _id = _cluster
            .Create(new() { Name = "t", Assignments = [new(0, [1, 2, 3])], Configs = [new("retention.ms", "5")] })
            .TopicId;
    }

    private MetadataImage Image => _cluster.Image;

    // Each copy is "broker:end:trust". Brokers 1 and 2 were in sync, and 10 records are known to be committed.
    [Theory]
    [InlineData("1:10:2 2:12:2 3:4:2", "2 1")]
    [InlineData("2:10:2", "2")]
    [InlineData("3:12:2", "")]
    [InlineData("1:9:2", "")]
    [InlineData("1:10:1", "")]
    [InlineData("1:10:1 2:11:0", "2")]
    [InlineData("1:10:1 2:10:1", "1 2")]
    public void Only_a_copy_that_had_every_committed_record_counts(string copies, string chosen)
    {
        var partition = Image.FindPartition("t", 0)! with { Isr = [1, 2] };
        var reported = copies.Split(' ').Select(copy => Array.ConvertAll(copy.Split(':'), sbyte.Parse)).Select(copy =>
            new ReportedCopy(copy[0], 0, new() { EndOffset = copy[1], HighWatermark = 10, Trust = copy[2] }));

        var complete = new CompleteCopies(Image, new("t", _id, [partition], TopicImage.NoOverrides), reported);

        Assert.Equal(chosen, string.Join(' ', complete.ByPartition[0].Select(copy => copy.BrokerId)));
        Assert.Equal(chosen == "" ? "no running broker has a complete replica of t-0" : null, complete.Problem);
    }

    [Fact]
    public void A_snapshot_keeps_deletions_in_records_that_other_nodes_skip()
    {
        Delete();
        var end = new EndDeletedTransactionRequest { TopicId = _id, ProducerId = 7, IsCommitted = true };
        _cluster.Apply(ControllerState.EndDeletedTransaction(Image, end).Records);
        var heirId = Restore("u").NewTopicId;
        Delete("u");

        var records = ImageRecords.Of(Image);
        var draft = new MetadataDraft(MetadataImage.Empty(Image.ClusterId));
        draft.ApplySnapshot([.. MetadataCodec.Encode(records).Select(MetadataCodec.Decode)], 100, epoch: 1);
        var deletions = draft.ToDelta().After.Deletions;

        Assert.DoesNotContain(records, one => one.Record is TopicRecord or ConfigRecord or PartitionRecord);
        var kept = Assert.Single(deletions.Restorable);
        Assert.Equal(("u", heirId, 1 + DayMs), (kept.Name, kept.Id, kept.ExpiresMs));
        Assert.Equal("5", kept.Topic!.Overrides["retention.ms"]);
        Assert.True(kept.Topic.FindPartition(0) is { Leader: 2, LeaderEpoch: 1, Isr: [2], Replicas: [1, 2, 3] });
        var first = Assert.Single(deletions.Before(heirId));
        Assert.True(first is { Name: "t", FirstEpochs: [1] } && first.Ends[7].IsCommitted);
    }

    [Fact]
    public void A_node_that_keeps_nothing_ends_what_is_kept_and_all_keeping()
    {
        Delete();

        _cluster.StartBroker(3);

        Assert.Equal([_id], _cluster.LastDelta!.ErasedTopicIds);
        Assert.Equal(ErrorCode.UnknownTopicId, Restore("t").ErrorCode);
        Assert.Equal(0, _cluster.State.KeepingMsIn(Image, _ => true));
    }

    [Fact]
    public void A_topic_is_purged_when_its_day_is_over()
    {
        Delete();

        Assert.Empty(_cluster.State.PurgeExpired(Image, DayMs).Records);
        _cluster.Apply(_cluster.State.PurgeExpired(Image, 1 + DayMs).Records);

        Assert.True(Image.Deletions.IsEmpty);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_snapshot_names_each_id_of_a_purged_topic(bool isAtOnce)
    {
        Delete();
        var heirId = Restore("u").NewTopicId;
        _cluster.Apply(_cluster.State
            .DeleteTopics(Image, [new("u", Guid.Empty) { IsPurged = isAtOnce }], null, unixMs: 1, DayMs).Records);
        Assert.Equal(isAtOnce, Image.PurgedTopicIds.Any());
        _cluster.Apply(_cluster.State.PurgeExpired(Image, 1 + DayMs).Records);

        var draft = new MetadataDraft(MetadataImage.Empty(Image.ClusterId));
        draft.ApplySnapshot([.. MetadataCodec.Encode(ImageRecords.Of(Image)).Select(MetadataCodec.Decode)], 100, 1);

        Assert.Equal([heirId, _id], draft.ToDelta().After.PurgedTopicIds);
    }

    [Fact]
    public void Neither_a_deletion_that_is_not_kept_nor_a_topic_that_exists_counts_as_purged()
    {
        var otherId = _cluster.Create(new() { Name = "u" }).TopicId;

        _cluster.Apply(_cluster.State.DeleteTopics(Image, [new("t", Guid.Empty)]).Records);
        _cluster.Apply([new MetadataRecord(DeletionRecords.Purge(otherId), 0)]);

        Assert.Empty(Image.PurgedTopicIds);
    }

    [Fact]
    public void Only_the_newest_purges_are_remembered()
    {
        var ids = Enumerable.Range(1, Deletions.PurgedIdsMax + 1).Select(n => new Guid(n, 0, 0, new byte[8])).ToList();

        _cluster.Apply([.. ids.Select(id => new MetadataRecord(DeletionRecords.Purge(id), 0))]);

        Assert.Equal(ids.Skip(1), Image.PurgedTopicIds);
    }

    [Fact]
    public void A_report_of_a_broker_that_has_restarted_since_restores_nothing()
    {
        Delete();

        Assert.Equal(ErrorCode.ReplicaNotAvailable, Restore("t", brokerEpoch: 99).ErrorCode);
        Assert.Equal(ErrorCode.InvalidTopicException, Restore(InternalTopics.ConsumerOffsets).ErrorCode);
        Assert.Equal(ErrorCode.InvalidTopicException, Restore(InternalTopics.Schemas).ErrorCode);
        Assert.Equal(0, Image.TopicsCount);
    }

    // The topic keeps its records for 5 ms, which the rules forbid by now.
    [Theory]
    [InlineData("none", "t", ErrorCode.None)]
    [InlineData("none", "team-t", ErrorCode.None)]
    [InlineData("none", "u", ErrorCode.PolicyViolation)]
    [InlineData("t|u", "u", ErrorCode.None)]
    [InlineData("t|u", "team-t", ErrorCode.PolicyViolation)]
    public void An_old_topic_may_come_back_but_an_exempt_name_is_no_way_round_the_rules(
        string exempt, string name, ErrorCode expected)
    {
        ConfigOperation[] rules =
        [
            new("topic.rules.min.retention.ms", ConfigOperationKind.Set, "1000"),
            new("topic.rules.name.pattern", ConfigOperationKind.Set, "team-.*"),
            new("topic.rules.exempt.pattern", ConfigOperationKind.Set, exempt),
        ];
        var alteration = new ConfigAlteration(ConfigResource.AllBrokers, rules, false);
        Assert.Equal(ErrorCode.None, _cluster.Alter(alteration).Error);
        Delete();

        Assert.Equal(expected, Restore(name).ErrorCode);
    }

    [Fact]
    public void A_restored_topic_replaces_the_replica_of_a_broker_that_has_left_meanwhile()
    {
        Delete("t");
        _cluster.Register(TestCluster.Registration(4) with { Features = [Deletions.Feature] });
        _cluster.Apply([RecordVersions.Versioned(new UnregisterBrokerRecord { BrokerId = 3, BrokerEpoch = -1 })]);
        Assert.Equal(ErrorCode.None, Restore("t").ErrorCode);

        _cluster.Apply(_cluster.State.FollowDefaults(Image, new(() => null)).Records);

        Assert.Equal([1, 2, 4], Image.FindPartition("t", 0)!.TargetReplicas.Order());
    }

    [Fact]
    public void The_largest_new_topic_comes_back_whatever_the_memory_of_the_controller()
    {
        const int SegmentBytesMin = 8 << 20;
        const int Count = ControllerState.PartitionsPerRequestMax;
        var id = _cluster.Create(new() { Name = "wide", PartitionsCount = Count, ReplicationFactor = 3 }).TopicId;
        Delete("wide");
        var copies = Image.Brokers.ToArray().Select(broker => new AlterDeletedTopicRequest.ReplicaData
        {
            BrokerId = broker.Id,
            BrokerEpoch = broker.Epoch,
            DirectoryId = broker.LogDirectoryIds[0],
        }).ToList();
        var request = new AlterDeletedTopicRequest { TopicId = id };
        for (var index = 0; index < Count; index++)
        {
            request.Partitions.Add().Replicas.AddRange(copies);
        }

        var records = _cluster.State.AlterDeletedTopic(Image, request).Records;
        _cluster.Apply(records);

        // The request has 40,000 elements, and a node with 512 MiB takes fewer from a client.
        Assert.True(new RequestHeader(ApiKey.AlterDeletedTopic, 0, 1, "any").IsBetweenNodes());
        Assert.InRange(MetadataCodec.Encode([.. records]).Sum(value => value.Length), Count, SegmentBytesMin / 4);
        Assert.Equal(Count, Image.FindTopic("wide")!.PartitionsCount);
    }

    private void Delete(string name = "t") => _cluster.Apply(_cluster.State
        .DeleteTopics(Image, [new(name, Guid.Empty)], null, unixMs: 1, _cluster.State.KeepingMsIn(Image, _ => true))
        .Records);

    private AlterDeletedTopicResponse Restore(string name, long? brokerEpoch = null)
    {
        var (request, broker) = (new AlterDeletedTopicRequest { TopicId = _id, NewName = name }, Image.FindBroker(2)!);
        request.Partitions.Add().Replicas.Add(
            new() { BrokerId = 2, BrokerEpoch = brokerEpoch ?? broker.Epoch, DirectoryId = broker.LogDirectoryIds[0] });
        var decision = _cluster.State.AlterDeletedTopic(Image, request);
        _cluster.Apply(decision.Records);
        return decision.Result;
    }
}
