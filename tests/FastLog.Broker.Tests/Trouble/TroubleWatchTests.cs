using System.Buffers.Binary;
using FastLog.Broker.Producers;
using FastLog.Broker.Tests.Authentication;
using FastLog.Broker.Tests.Harness;
using FastLog.Broker.Trouble;
using FastLog.Cluster.Health;
using FastLog.Hosting;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authentication;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Tests.Trouble;

public sealed class TroubleWatchTests
{
    private const sbyte BrokerLoggers = 8;

    [Fact]
    public async Task Writes_that_get_no_answer_are_listed_as_lost_and_routine_errors_apart()
    {
        await using var broker = await TestBroker.StartAsync("socket.request.max.bytes=100000");
        using var admin = broker.Connect();
        admin.CreateTopic("t");
        using var careless = broker.Connect();
        careless.SendOnly(careless.Frame(RecordRequests.Produce("t", acks: 0, (7, TestBatch.Of("v"))), 9, "careless"));
        Assert.True(careless.IsClosedByBroker());
        using var huge = broker.Connect();
        huge.ClientId = "huge";
        huge.TryProduce("t", TestBatch.Of("v"), partition: 7);
        var frame = huge.Frame(RecordRequests.Produce("t", acks: -1, (0, TestBatch.Sized(200_000))), 9, "huge");
        huge.SendOnly(frame.AsSpan(..200));
        Assert.True(huge.IsClosedByBroker());
        using var browser = broker.Connect();
        browser.SendOnly("GET / HTTP/1.1\r\n\r\n"u8);
        Assert.True(browser.IsClosedByBroker());

        var refusals = Ask(admin).Refusals;

        Assert.Equal(
            [
                "careless t UNKNOWN_TOPIC_OR_PARTITION LostWrite", "huge t MESSAGE_TOO_LARGE LostWrite",
                "huge t UNKNOWN_TOPIC_OR_PARTITION Routine",
            ],
            refusals.Select(one => $"{one.Subject.ClientId} {one.Subject.Topic} {one.Error} {(ErrorEffect)one.Effect}")
                .Order(StringComparer.Ordinal));
        Assert.Contains(refusals, one => one.Message.Contains("socket.request.max.bytes"));
    }

    [Fact]
    public async Task An_oversized_request_names_its_user_although_it_is_the_first_after_the_login()
    {
        await using var broker = new SaslBroker();
        await broker.InitializeAsync();
        using var alice = broker.Connect(new PlainClient("alice", "secret"), SaslMechanism.Plain);
        var head = alice.Frame(RecordRequests.Produce("t", acks: -1, (0, TestBatch.Of("v"))), 9);
        BinaryPrimitives.WriteInt32BigEndian(head, 1 << 30);
        alice.SendOnly(head);
        Assert.True(alice.IsClosedByBroker());

        using var admin = broker.ConnectPlaintext();
        var subject = Assert.Single(Ask(admin).Refusals).Subject;
        Assert.Equal("User:alice test 127.0.0.1", $"{subject.Principal} {subject.ClientId} {subject.Host}");
    }

    [Fact]
    public async Task Refused_writes_leave_a_node_in_sync_and_are_no_ailment_for_older_tools()
    {
        await using var broker = await TestBroker.StartAsync("message.max.bytes=1000");
        using var client = broker.Connect();
        client.CreateTopic("t");
        Assert.Equal(ErrorCode.MessageTooLarge, client.TryProduce("t", TestBatch.Sized(2_000)).ErrorCode);

        Assert.Contains(RefusedWritesCheck.Name, Ailments(isKnown: true));
        Assert.DoesNotContain(RefusedWritesCheck.Name, Ailments(isKnown: false));
        var health = HealthReport.Of(NodeFacts.Read(broker.Server.Node));
        Assert.Contains(health.Checks, check => check.Name == RefusedWritesCheck.Name);
        Assert.True(health.IsInSync());

        IEnumerable<string> Ailments(bool isKnown) => client
            .Send(new DescribeClusterRequest { IncludeAilments = true, IncludeRefusedWrites = isKnown }, 1)
            .Ailments.Select(one => one.Kind);
    }

    [Fact]
    public async Task A_gap_in_the_sequence_loses_a_write_unless_a_batch_before_it_was_too_large()
    {
        await using var broker = await TestBroker.StartAsync("message.max.bytes=1000");
        using var skipping = broker.Connect();
        using var splitting = broker.Connect();
        (skipping.ClientId, splitting.ClientId) = ("skipping", "splitting");
        skipping.CreateTopic("t");
        var half = new string('v', 600);
        skipping.Produce("t", TestBatch.Idempotent(1, 0, 0, "a"));
        skipping.TryProduce("t", TestBatch.Idempotent(1, 0, 3, "d"));
        splitting.Produce("t", TestBatch.Idempotent(2, 0, 0, "a"));
        splitting.TryProduce("t", TestBatch.Idempotent(2, 0, 1, half, half));
        splitting.TryProduce("t", TestBatch.Idempotent(2, 0, 3, "d"));

        Assert.Equal(
            ["skipping LostWrite", "splitting Routine"],
            Ask(skipping).Refusals.Where(one => one.Error == "OUT_OF_ORDER_SEQUENCE_NUMBER")
                .Select(one => $"{one.Subject.ClientId} {(ErrorEffect)one.Effect}").Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Only_a_recent_and_final_refusal_explains_a_gap()
    {
        var refused = new RefusedBatches();
        Assert.False(ExplainsAfter(ErrorCode.NotEnoughReplicas, afterMs: 1));
        Assert.True(ExplainsAfter(ErrorCode.InvalidRecord, afterMs: 1));
        Assert.False(ExplainsAfter(ErrorCode.MessageTooLarge, afterMs: RefusedBatches.InFlightMsMax));

        bool ExplainsAfter(ErrorCode error, long afterMs)
        {
            refused.NoteGap(error, 0);
            refused.NoteGap(ErrorCode.OutOfOrderSequenceNumber, afterMs);
            return refused.ExplainsGap;
        }
    }

    [Fact]
    public async Task A_deletion_of_records_blames_the_disk_that_it_waits_for()
    {
        var files = new FaultyFileSystem();
        await using var broker = await TestBroker.StartAsync(files, _ => []);
        using var client = broker.Connect();
        client.CreateTopic("t");
        client.Produce("t", TestBatch.Of("a", "b"));
        files.Fault = (call, _) =>
        {
            Thread.Sleep(call is "fdatasync" or "fsync" ? 300 : 0);
            return 0;
        };
        var request = new DeleteRecordsRequest { TimeoutMs = 30_000 };
        request.Topics.Add(new() { Name = "t", Partitions = { new() { Offset = 1 } } });
        client.Send(request, 2);
        files.Fault = null;

        await Wait.UntilAsync(() => Ask(client).SlowRequests.Any(
            one => one is { Subject.Api: "DeleteRecords", Phase: (sbyte)RequestPhase.Disk }));
    }

    [Fact]
    public async Task A_message_that_repeats_what_the_client_has_sent_is_not_kept()
    {
        await using var broker = await TestBroker.StartAsync();
        using var client = broker.Connect();
        client.CreateTopic("t");

        Assert.Contains("hunter2", client.Configure(2, "t", ("retention.ms", "hunter2")).ErrorMessage);

        Assert.Equal(ErrorCode.InvalidConfig.Message(), Assert.Single(Ask(client).Refusals).Message);
    }

    [Fact]
    public async Task A_slow_disk_and_a_quota_are_blamed_but_a_fetch_that_waits_for_records_is_not_slow()
    {
        var files = new FaultyFileSystem();
        await using var broker = await TestBroker.StartAsync(files, _ => []);
        using var client = broker.Connect();
        client.CreateTopic("t");
        client.Produce("t", TestBatch.Of("first"));
        client.Send(RecordRequests.Fetch(maxWaitMs: 1_500).From("t", 1), 12);
        files.Fault = (call, _) =>
        {
            Thread.Sleep(call == "fdatasync" ? 500 : 0);
            return 0;
        };
        client.ClientId = "on-slow-disk";
        client.Produce("t", TestBatch.Of("second"));
        files.Fault = null;
        await Wait.UntilAsync(() => Slow("on-slow-disk", RequestPhase.Disk) is not null);
        client.SetQuota("producer_byte_rate", 1_000, ("client-id", "greedy"));
        using var greedy = broker.Connect();
        greedy.ClientId = "greedy";
        greedy.Produce("t", TestBatch.Sized(100_000));

        await Wait.UntilAsync(() => Slow("greedy", RequestPhase.Quota) is { RequestBytes: > 100_000 });
        Assert.InRange(Slow("on-slow-disk", RequestPhase.Disk)!.PhaseMs[(int)RequestPhase.Disk], 499, double.MaxValue);

        // On a busy machine the fetch may be slow to handle, but not by the time that it has waited.
        Assert.DoesNotContain(
            Ask(client).SlowRequests,
            one => one.Subject.Api == "Fetch" && one.PhaseMs.Sum() - one.PhaseMs[(int)RequestPhase.Handling] >= 1_400);

        DescribeClusterResponse.DescribedSlowRequest? Slow(string clientId, RequestPhase phase) =>
            Ask(client).SlowRequests.SingleOrDefault(one => one.Phase == (sbyte)phase
                && one.Subject is { Api: "Produce", Topic: "t" } && one.Subject.ClientId == clientId);
    }

    [Fact]
    public async Task The_request_logger_is_switched_at_run_time_and_logs_no_records()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        using var loggers = new StandardErrorLoggers(LogLevel.Information, TextWriter.Null);
        await using var host = await NodeHost.StartAsync(
            scratch.Path, [ScratchDirectory.SmallJournal], new() { Loggers = loggers });
        using var client = new TestClient(host.Server.EndPoints[0].EndPoint);
        client.CreateTopic("t");
        SetLevel("root", "DEBUG");
        client.Produce("t", TestBatch.Of("not logged"));
        Assert.Empty(Lines());

        SetLevel(RequestLog.Category, "DEBUG");
        client.Produce("t", TestBatch.Of("hunter2"));

        await Wait.UntilAsync(() => Lines().Any(line => line.Contains("Completed Produce")));
        Assert.Contains(Lines(), line => line.Contains("User:ANONYMOUS, client 'test'") && line.Contains("topic 't'"));
        Assert.DoesNotContain(loggers.Recent!.ToArray(), line => line.Contains("hunter2"));

        void SetLevel(string name, string level) =>
            Assert.Equal(ErrorCode.None, client.Configure(BrokerLoggers, "1", (name, level)).ErrorCode);

        IEnumerable<string> Lines() => loggers.Recent!.ToArray()
            .Where(line => line.EndsWith($"({RequestLog.Category})", StringComparison.Ordinal));
    }

    private static DescribeClusterResponse Ask(TestClient client) =>
        client.Send(new DescribeClusterRequest { TroubleWindowMs = 60_000 }, 1);
}
