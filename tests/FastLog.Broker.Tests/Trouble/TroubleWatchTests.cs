using FastLog.Broker.Tests.Harness;
using FastLog.Broker.Trouble;
using FastLog.Hosting;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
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
