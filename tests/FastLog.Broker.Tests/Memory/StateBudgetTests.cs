using FastLog.Broker.Memory;
using FastLog.Broker.Tests.Harness;
using FastLog.Cluster.Health;
using FastLog.Hosting;
using FastLog.Platform.Memory;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security;
using FastLog.Storage;
using FastLog.Testing.Brokers;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Broker.Tests.Memory;

/// <summary>Clients fill brokers that are told of a tiny heap.</summary>
public sealed class StateBudgetTests
{
    private const long HeapBytes = 1 << 20;
    private const int PartitionsCount = 10;
    private const int TriesMax = 1000;
    private const ErrorCode NoRoom = ErrorCode.CoordinatorLoadInProgress;

    private static readonly string[] Properties =
    [
        "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
        "share.coordinator.state.topic.num.partitions=1",
    ];

    [Fact]
    public async Task Short_lived_producers_are_named_and_then_refused_and_all_others_go_on()
    {
        await using var broker = await StartAsync();
        using var leaking = broker.Connect();
        using var other = broker.Connect();
        using var look = new Look(broker.Server.AttachMetrics());
        Assert.Null(FindCheck(broker.Server));

        var (count, warning) = (0, (string?)null);
        while (Write(++count).All(error => error == ErrorCode.None))
        {
            Assert.True(count < TriesMax);
            warning = FindCheck(broker.Server)?.Reason;
        }

        Assert.Contains("mostly for producer ids; topic 't' has", warning);
        Assert.Contains("client 'job-* of User:ANONYMOUS', last at 127.0.0.1", warning);
        Assert.DoesNotContain("refused", warning);
        Assert.Contains("was refused more for topic 't'", FindCheck(broker.Server)!.Reason);
        Assert.Contains(
            other.Send(new DescribeClusterRequest { IncludeAilments = true }, 2).Ailments,
            ailment => ailment.Kind == "client-state");
        Assert.InRange(look.Now("fastlog.client.state.used.ratio{}"), 0.78, 0.82);
        Assert.InRange(
            look.Now("fastlog.client.state.entries{kind=producer-ids}") / PartitionsCount, count - 1, count);
        Assert.Equal(
            look.Now("fastlog.client.state{kind=producer-ids}"),
            look.Now("fastlog.client.state.largest{type=topic,name=t}"));
        Assert.True(look.Now("fastlog.client.state.refusals{kind=producer-ids}") > 0);

        // A later batch of a refused producer must not overtake its first, on whatever connection.
        using var again = broker.Connect();
        again.ClientId = leaking.ClientId;
        Assert.Equal([ErrorCode.NotEnoughReplicas], leaking.Write("t", TriesMax));
        Assert.Equal([ErrorCode.NotEnoughReplicas], again.Write("t", TriesMax, sequence: 1));

        Assert.Equal([ErrorCode.None], leaking.Write("t", producerId: 1, sequence: 1));
        Assert.Equal(0, leaking.Produce("t", TestBatch.Idempotent(1, 0, 0, "v")));
        leaking.Produce("t", TestBatch.Of("without a producer id"));
        Assert.Equal([ErrorCode.None], other.Write("t", TriesMax + 1));
        Assert.Equal([ErrorCode.None], other.Commit("group", "t", 0));

        ErrorCode[] Write(int number)
        {
            leaking.ClientId = $"job-{number:D4}";
            return leaking.Write("t", number, PartitionsCount);
        }
    }

    [Theory]
    [InlineData("job-", "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789", true)]
    [InlineData("job-", "abcdefghijklmnopqrstuvwxyz", true)]
    [InlineData("", "abcdefghijklmnopqrstuvwxyz", true)]
    [InlineData("", "abcdefghijklmnopqrstuvwxyz0123456789-_", false)]
    public async Task A_leak_with_random_names_leaves_room_for_another_program_of_its_user_and_address(
        string prefix, string letters, bool isJava)
    {
        await using var broker = await StartAsync();
        using var client = broker.Connect();
        var (random, refusedCount) = (new Random(1), 0);

        // A leak does not give up when it is refused.
        for (var i = 0; i < 500; i++)
        {
            refusedCount += Commit(prefix + random.GetString(letters, 10)) == NoRoom ? 1 : 0;
        }

        broker.Server.Budget!.Count();
        var census = broker.Server.Budget.Report().Census;
        Assert.InRange(refusedCount, 400, 499);
        Assert.InRange(census.UsedBytes, 0, census.BoundBytes * 92 / 100);
        Assert.Equal(ErrorCode.None, Commit("billing"));
        Assert.Equal(ErrorCode.None, client.Init("payments"));
        Assert.Equal([ErrorCode.None], client.Write("t", producerId: 1));

        ErrorCode Commit(string groupId)
        {
            client.ClientId = isJava ? $"consumer-{groupId}-1" : "rdkafka";
            return client.Commit(groupId, "t", 0)[0];
        }
    }

    [Fact]
    public async Task Producers_with_random_client_ids_leave_room_for_another_program_in_their_topic()
    {
        await using var broker = await StartAsync();
        using var client = broker.Connect();
        var random = new Random(1);
        Fill(
            number =>
            {
                client.ClientId = random.GetString("abcdefghijklmnopqrstuvwxyz", 12);
                return client.Write("t", number, PartitionsCount)[0];
            },
            ErrorCode.NotEnoughReplicas);

        client.ClientId = "billing";

        Assert.Equal([ErrorCode.None], client.Write("t", TriesMax));
    }

    [Fact]
    public async Task Running_groups_and_producers_get_further_partitions_when_newcomers_are_refused()
    {
        await using var broker = await StartAsync();
        using var client = broker.Connect();
        client.CreateTopic("other", 1);
        Assert.Equal([ErrorCode.None], client.Write("t", producerId: 7));

        Fill(number => client.Commit(new string('g', number), "t", 0)[0], NoRoom);
        Fill(number => client.Write("t", TriesMax + number)[0], ErrorCode.NotEnoughReplicas);
        Assert.Equal([NoRoom], client.Commit("billing", "t", 0));

        using var reconnected = broker.Connect();
        Assert.Equal([ErrorCode.None], reconnected.Commit("first", "other", 0));
        Assert.Equal([ErrorCode.None], reconnected.Write("other", producerId: 7));
        Assert.Equal([ErrorCode.NotEnoughReplicas], reconnected.Write("other", producerId: 8));
    }

    [Fact]
    public async Task Admitted_groups_that_go_on_to_commit_many_partitions_leave_room_for_others()
    {
        await using var broker = await StartAsync();
        using var client = broker.Connect();
        var count = Fill(number => client.Commit($"job-{number:D3}", "t", 0)[0], NoRoom);
        var all = Enumerable.Range(0, PartitionsCount).ToArray();

        var errors = Enumerable.Range(1, count - 1).SelectMany(number => client.Commit($"job-{number:D3}", "t", all));

        Assert.Contains(NoRoom, errors.ToList());
        Assert.InRange(UsedRatio(broker.Server), 0.8, 0.9);
        Assert.Equal([ErrorCode.None], client.Commit("billing-service", "t", 0));
    }

    [Fact]
    public async Task A_leak_of_producers_does_not_pass_as_running_by_way_of_a_small_topic()
    {
        await using var broker = await StartAsync();
        using var client = broker.Connect();
        client.CreateTopic("log", 1);
        for (var id = 1; id <= 120; id++)
        {
            client.Write("log", id);
            client.Write("t", id, PartitionsCount);
        }

        Assert.InRange(UsedRatio(broker.Server), 0.8, 0.92);
        client.ClientId = "billing-service-of-the-shop";
        Assert.Equal([ErrorCode.None], client.Write("log", TriesMax));
    }

    [Fact]
    public void The_replicas_are_not_asked_again_about_a_refused_producer()
    {
        var askedCount = 0;
        using var budget = new StateBudget(1, heapBytes: 0, _ => { }, new ManualClock(), NullLogger.Instance)
        {
            KnowsProducer = _ => ++askedCount < 0,
        };
        var room = new ClientRoom(budget, new KafkaPrincipal("User", "app"), "app", "host");

        Assert.False(room.AdmitsProducer("t", [], producerId: 7));
        Assert.False(room.AdmitsProducer("t", [], producerId: 7));
        Assert.Equal(1, askedCount);
        room.AddProducer("other", producerId: 7);
        Assert.False(budget.IsStranger(7));
    }

    [Fact]
    public async Task A_refused_producer_is_taken_once_others_have_expired()
    {
        await using var broker = await StartAsync();
        using var client = broker.Connect();
        Fill(number => client.Write("t", number, PartitionsCount)[0], ErrorCode.NotEnoughReplicas);
        Assert.Equal([ErrorCode.NotEnoughReplicas], client.Write("t", TriesMax));

        foreach (var replica in broker.Server.Replicas.Replicas)
        {
            replica.Log.ExpireProducers(expirationMs: -60_000);
        }

        broker.Server.Budget!.Count();
        Assert.Equal([ErrorCode.None], client.Write("t", TriesMax));
        Assert.Equal([ErrorCode.None], client.Write("t", TriesMax, sequence: 1));
    }

    [Fact]
    public async Task A_transaction_is_not_kept_open_for_lack_of_room_in_a_further_partition()
    {
        await using var broker = await StartAsync();
        using var client = broker.Connect();
        var producer = new TransactionalClient(client, "billing");
        producer.Init();
        Assert.Equal(ErrorCode.None, producer.Produce(client, "t", "v", version: 12));
        Fill(number => client.Write("t", TriesMax + number)[0], ErrorCode.NotEnoughReplicas);

        var response = client.Send(producer.Request("t", "v", partition: 1), 12);

        Assert.Equal(ErrorCode.None, response.Responses[0].PartitionResponses[0].ErrorCode);
        Assert.Equal(ErrorCode.None, producer.End(isCommit: true, version: 5));
    }

    [Fact]
    public async Task A_start_takes_more_than_fits_and_only_its_holder_is_refused()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        string[] properties = [ScratchDirectory.SmallJournal, .. Properties];
        await using (var roomy = await NodeHost.StartAsync(scratch.Path, properties))
        {
            using var filling = new TestClient(roomy.EndPoints[0].EndPoint);
            filling.CreateTopic("t", PartitionsCount);
            filling.CreateTopic("other", 1);
            filling.AwaitCoordinators("t");
            for (var id = 1; id <= 100; id++)
            {
                Assert.All(filling.Write("t", id, PartitionsCount), error => Assert.Equal(ErrorCode.None, error));
            }
        }

        await using var host = await NodeHost.StartAsync(scratch.Path, properties, new() { HeapBytes = HeapBytes });
        using var client = new TestClient(host.EndPoints[0].EndPoint);
        client.AwaitCoordinators("t");
        Wait.Until(() => client.Write("t", producerId: 100, sequence: 1) is [ErrorCode.None]);
        Wait.Until(() => client.Write("other", TriesMax) is [ErrorCode.None]);
        Assert.Contains("topic 't' has", FindCheck(host.Server)!.Reason);
        Assert.Equal([ErrorCode.NotEnoughReplicas], client.Write("t", TriesMax + 1));
    }

    [Fact]
    public async Task A_leader_refuses_producers_for_a_follower_that_is_short_of_memory()
    {
        await using var cluster = new BrokerCluster(2, _ => [])
        {
            OptionsOf = id => new() { HeapBytes = id == 2 ? HeapBytes : 1L << 30 },
        };
        await cluster.InitializeAsync();
        using var client = new TestClient(cluster[1].EndPoints[0].EndPoint);
        var request = new CreateTopicsRequest { TimeoutMs = 30_000 };
        foreach (var (name, replicas) in new (string, int[])[] { ("t", [1, 2]), ("alone", [1]), ("small", [1, 2]) })
        {
            var topic = request.Topics.Add();
            (topic.Name, topic.NumPartitions, topic.ReplicationFactor) = (name, -1, -1);
            for (var i = 0; i < PartitionsCount; i++)
            {
                var assignment = topic.Assignments.Add();
                assignment.PartitionIndex = i;
                assignment.BrokerIds.AddRange(replicas);
            }
        }

        Assert.All(client.Send(request, 7).Topics, topic => Assert.Equal(ErrorCode.None, topic.ErrorCode));
        await cluster.AgreeAsync();
        var (follower, id) = (cluster[2].Budget!, 0);
        while (follower.FreeBytesIfShort < 0 && ++id < TriesMax)
        {
            client.Write("t", id, PartitionsCount);
            follower.Count();
        }

        Wait.Until(() => cluster[1].Budget!.IsShort);
        while (cluster[1].Budget!.Report().Refused is null && ++id < TriesMax)
        {
            client.Write("t", id, PartitionsCount);
            follower.Count();
        }

        Assert.Contains("a replica on broker 2 is short of memory", FindCheck(cluster[1])!.Reason);
        Assert.Contains("topic 't' has", FindCheck(cluster[2])!.Reason);
        Assert.Equal([ErrorCode.None], client.Write("alone", TriesMax));
        client.ClientId = "other";
        Assert.Equal([ErrorCode.None], client.Write("small", TriesMax + 1));
    }

    [Fact]
    public async Task New_transactional_ids_of_a_leak_are_refused_and_known_ones_are_not()
    {
        await using var broker = await StartAsync();
        using var client = broker.Connect();
        Fill(number => client.Init($"job-{number}"), NoRoom);

        Assert.Contains("transactional-id 'job-*' has", FindCheck(broker.Server)!.Reason);
        Assert.Equal(ErrorCode.None, client.Init("job-1"));
        Assert.Equal(ErrorCode.None, client.Init("billing"));
    }

    [Fact]
    public async Task No_request_makes_another_group_of_a_leak_until_some_are_deleted()
    {
        await using var broker = await StartAsync();
        using var client = broker.Connect();
        using var look = new Look(broker.Server.AttachMetrics());
        broker.Server.Budget!.Count();
        string[] keys = ["fastlog.client.state{kind=groups}", "fastlog.client.state{kind=offsets}"];
        var before = Array.ConvertAll(keys, look.Now);
        var count = Fill(number => client.Commit($"reader-{number}", "t", 0)[0], NoRoom);

        Assert.Contains("group 'reader-*' has", FindCheck(broker.Server)!.Reason);
        const string New = "reader-99";
        Assert.Equal([NoRoom], client.Commit(New, "t", 0));
        Assert.Equal(NoRoom, client.Join(New));
        Assert.Equal(NoRoom, client.JoinConsumers(New, "t"));
        Assert.Equal(NoRoom, client.JoinShare(New, "t"));
        Assert.Equal(NoRoom, client.JoinStreams(New, "t"));
        Assert.Equal(NoRoom, CommitInTransaction(client, New, version: 3));
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, CommitInTransaction(client, New, version: 1));

        var deletion = new DeleteGroupsRequest();
        deletion.GroupsNames.AddRange([.. Enumerable.Range(1, count).Select(number => $"reader-{number}")]);
        client.Send(deletion, 2);
        broker.Server.Budget.Count();
        Assert.Equal(before, Array.ConvertAll(keys, look.Now));
        Assert.Equal(ErrorCode.None, client.JoinConsumers(New, "t"));
    }

    [Fact]
    public async Task An_offset_counts_with_the_measuring_of_its_lag_at_once_and_in_a_census()
    {
        await using var broker = await StartAsync();
        using var client = broker.Connect();
        var budget = broker.Server.Budget!;
        budget.Count();
        var before = budget.Report().Holders[0].Bytes;

        client.Commit("first", "t", 1, 2);
        var admitted = budget.Report().Holders[0].Bytes;
        budget.Count();

        Assert.Equal(2 * (StateCosts.OfOffset("") + StateCensus.LagBytesPerOffset), admitted - before);
        Assert.Equal(admitted, budget.Report().Holders[0].Bytes);
    }

    [Fact]
    public async Task A_known_group_and_groups_of_other_names_take_members_beside_a_leak()
    {
        await using var broker = await StartAsync();
        using var client = broker.Connect();
        Fill(number => client.Commit($"reader-{number}", "t", 0)[0], NoRoom);

        Assert.Equal(ErrorCode.None, client.JoinConsumers("reader-1", "t"));
        Assert.Equal(ErrorCode.MemberIdRequired, client.Join("billing"));
        Assert.Equal(ErrorCode.None, client.JoinStreams("counter", "t"));
    }

    [Fact]
    public async Task Fetches_go_on_without_a_session()
    {
        await using var broker = await StartAsync();
        using var client = broker.Connect();
        client.Produce("t", TestBatch.Of("v"));
        var small = client.FetchInSession("t", 1).SessionId;
        var count = 0;
        FetchResponse response;
        while ((response = client.FetchInSession("t", PartitionsCount)).SessionId != 0)
        {
            Assert.True(++count < 100);
        }

        Assert.Equal(ErrorCode.None, response.ErrorCode);
        Assert.True(response.Responses[0].Partitions[0].Records.SizeInBytes > 0);
        Assert.Contains("mostly for fetch sessions", FindCheck(broker.Server)!.Reason);
        Assert.Equal(small, client.FetchInSession("t", 1, small, epoch: 1).SessionId);
        Assert.Equal(ErrorCode.FetchSessionIdNotFound, client.FetchInSession("t", 100, small, epoch: 2).ErrorCode);
        client.ClientId = "other";
        Assert.NotEqual(0, client.FetchInSession("t", PartitionsCount).SessionId);
    }

    [Fact]
    public async Task Share_sessions_of_a_leak_are_refused_and_a_running_one_may_grow()
    {
        await using var broker = await StartAsync();
        using var client = broker.Connect();
        var topicId = broker.Server.Image.FindTopic("t")!.Id;
        Assert.Equal(ErrorCode.None, client.OpenShareSession("workers", "running", topicId, 1));
        Fill(
            number => client.OpenShareSession("workers", $"m{number}", topicId, PartitionsCount),
            ErrorCode.ShareSessionLimitReached);

        Assert.Contains("group 'workers' has", FindCheck(broker.Server)!.Reason);
        Assert.Equal(ErrorCode.None, client.OpenShareSession("others", "m", topicId, PartitionsCount));
        var further = StateRequests.ShareFetch("workers", "running", topicId, PartitionsCount + 2);
        further.ShareSessionEpoch = 1;
        Assert.Equal(ErrorCode.None, client.Send(further, 1).ErrorCode);
    }

    [Fact]
    public async Task A_refused_share_fetch_waits_because_its_client_comes_again_at_once()
    {
        var clock = new ManualClock { NowMs = TestBatch.NowMs };
        await using var broker = await TestBroker.StartAsync(new PosixFileSystem(), _ => Properties, clock, HeapBytes);
        using var client = broker.Connect();
        var request = StateRequests.ShareFetch("workers", "m", Guid.NewGuid(), partitionsCount: 1000);
        request.MaxWaitMs = int.MaxValue;

        // An answer that does not wait has left by the time that the broker reads later requests.
        foreach (var count in Enumerable.Range(1, 10))
        {
            client.SendOnly(client.Frame(request, 1));
            Wait.Until(() => broker.Server.Budget!.Report().RefusalsCounts[(int)StateKind.ShareSessions] == count);
        }

        Assert.False(client.HasResponse);
        Wait.Until(() =>
        {
            clock.Advance(100);
            return client.HasResponse;
        });
        Assert.Equal(
            ErrorCode.ShareSessionLimitReached, client.Receive<ShareFetchResponse>(ApiKey.ShareFetch, 1).ErrorCode);
    }

    private static async Task<TestBroker> StartAsync()
    {
        var broker = await TestBroker.StartAsync(new PosixFileSystem(), _ => Properties, heapBytes: HeapBytes);
        using var client = broker.Connect();
        client.CreateTopic("t", PartitionsCount);
        client.AwaitCoordinators("t");
        return broker;
    }

    /// <returns>The number of the first request that was refused.</returns>
    private static int Fill(Func<int, ErrorCode> add, ErrorCode refusal)
    {
        var (number, error) = (0, ErrorCode.None);
        while (error == ErrorCode.None && ++number < TriesMax)
        {
            error = add(number);
        }

        Assert.Equal(refusal, error);
        return number;
    }

    private static double UsedRatio(BrokerServer server)
    {
        server.Budget!.Count();
        var census = server.Budget.Report().Census;
        return (double)census.UsedBytes / census.BoundBytes;
    }

    private static HealthCheck? FindCheck(BrokerServer server)
    {
        server.Budget!.Count();
        return server.AttachMetrics().CheckHealth().Checks.SingleOrDefault(check => check.Name == "client-state");
    }

    private static ErrorCode CommitInTransaction(TestClient client, string groupId, short version)
    {
        var id = $"with-version-{version}";
        var producer = new TransactionalClient(client, id);
        producer.Init();
        Assert.Equal(ErrorCode.None, producer.Add("__consumer_offsets"));
        var request = new TxnOffsetCommitRequest
        {
            TransactionalId = id,
            GroupId = groupId,
            ProducerId = producer.ProducerId,
            ProducerEpoch = producer.Epoch,
        };
        var topic = request.Topics.Add();
        topic.Name = "t";
        topic.Partitions.Add();
        return client.Send(request, version).Topics[0].Partitions[0].ErrorCode;
    }
}
