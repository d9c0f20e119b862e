using FastLog.Cluster.Health;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;
using FastLog.Storage;

namespace FastLog.Simulation.Scenarios;

/// <summary>
/// A device hangs under a single node, so no other broker takes over. The node must name the device, and go on with its
/// healthy disk. Each of its two disks has one partition.
/// </summary>
public sealed class HungSingleNodeTests
{
    private const string Topic = BrokerCluster.Topic;

    private static readonly BrokerPlan Plan = Plans.Brokers(1) with
    {
        IsCombined = true,
        HasDefaultTimeouts = true,
        HasTwoDirectories = true,
        HasJournalVolume = true,
        CommitJournalBytes = 64 * 1024,
        PartitionsCount = 2,
        Replication = new(),
    };

    [Theory]
    [InlineData(NodeMachine.SecondRoot, null)]
    [InlineData(NodeDevices.JournalRoot, "fdatasync")]
    public void An_idle_device_that_hangs_is_named_until_it_is_cured(string device, string? call) =>
        Scenario.Run(Plan, s =>
        {
            s.Cluster.StartNodes();

            s.HangDevice(1, device, call);

            s.Await(() => Warns(s, "disk-stuck", $"UTC, at {device}"));
            var report = HealthOf(s);
            s.Expect(report is { Status: HealthStatus.Warning, Ready: true } && report.IsServing());
            s.Expect(report.LogDirectories.All(directory => directory.FreeBytes > 0));
            s.Expect(s.HasEvent($"UTC, at {device}"));
            s.Node(1).EndHang();
            s.Await(() => HealthOf(s).Status == HealthStatus.Ok);
        });

    [Fact]
    public void A_write_that_waits_for_its_commit_is_named() => Scenario.Run(Plan, s =>
    {
        s.StartCluster();
        s.Write(1);

        var produced = s.SendAsync(1, Produce(s, Topic, 0));
        s.HangDevice(1, NodeDevices.JournalRoot, "fdatasync");

        s.Await(() => Warns(s, "write-stuck", "at t-0"));
        s.Expect(!produced.IsCompleted);
        s.Node(1).EndHang();
        s.Await(() => produced is { IsCompleted: true, Result: { } response } && IsAccepted(response));
        s.Await(() => HealthOf(s).Status == HealthStatus.Ok);
    });

    [Fact]
    public void A_search_by_time_is_answered_for_the_healthy_disk() => Scenario.Run(Plan, s =>
    {
        StartWithOldRecords(s);
        var hang = new DeviceHang(DiskOf(s, Topic, 0), "pread").Strike(s.Node(1));
        var request = new ListOffsetsRequest { ReplicaId = -1 };
        request.Topics.Add(new() { Name = Topic, Partitions = { new(), new() { PartitionIndex = 1 } } });

        var answers = s.Ask(1, request).Topics[0].Partitions;

        s.Expect(hang.HasBegun);
        s.Expect(answers is
            [{ ErrorCode: ErrorCode.KafkaStorageError, Offset: -1 }, { ErrorCode: ErrorCode.None, Offset: 0 }]);
    });

    [Fact]
    public void Records_are_deleted_on_the_healthy_disk() => Scenario.Run(Plan, s =>
    {
        StartWithOldRecords(s);
        var hang = new DeviceHang(DiskOf(s, Topic, 0)).Strike(s.Node(1));
        var request = new DeleteRecordsRequest();
        request.Topics.Add(
            new() { Name = Topic, Partitions = { new() { Offset = 1 }, new() { PartitionIndex = 1, Offset = 1 } } });

        var answers = s.Ask(1, request).Topics[0].Partitions;

        s.Expect(hang.HasBegun);
        s.Expect(answers[0] is { ErrorCode: ErrorCode.KafkaStorageError, LowWatermark: -1 });
        s.Expect(answers[1] is { ErrorCode: ErrorCode.None, LowWatermark: 1 });
    });

    [Fact]
    public void Compaction_goes_on_with_one_cleaner_thread() =>
        Scenario.Run(Plan with { Properties = "log.cleaner.threads=1\nlog.cleaner.backoff.ms=20" }, s =>
        {
            const string Compacted = "compacted";
            s.Cluster.StartNodes();
            s.Cluster.CreateTopic(Compacted, 2, new("cleanup.policy", "compact"), new("segment.bytes", "160"));
            AwaitTwoDisks(s, Compacted);
            var device = DiskOf(s, Compacted, 0);
            var hang = new DeviceHang(device, "pwrite") { PathPart = ".cleaned" }.Strike(s.Node(1));
            Write(s, Compacted, 0, count: 3);
            s.Await(() => hang.HasBegun);

            Write(s, Compacted, 1, count: 3);

            s.Await(() => LogOf(s, Compacted, 1)!.Compaction.CleanedOffset > 0);
            s.Expect(LogOf(s, Compacted, 0)!.Compaction.CleanedOffset <= 0);
            s.Node(1).EndHang();
            s.Await(() => LogOf(s, Compacted, 0)!.Compaction.CleanedOffset > 0);
        });

    private static HealthReport HealthOf(Scenario s) => HealthReport.Of(s.Node(1).ReadFacts());

    private static bool Warns(Scenario s, string name, string text) =>
        HealthOf(s).Checks.Any(check => check.Name == name && check.Reason.Contains(text, StringComparison.Ordinal));

    private static PartitionLog? LogOf(Scenario s, string topic, int index) =>
        s.Node(1).Replicas!.Find(topic, index)?.Log;

    private static string DiskOf(Scenario s, string topic, int index) =>
        s.Node(1).Replicas!.Find(topic, index)!.Disk.Path;

    private static void AwaitTwoDisks(Scenario s, string topic)
    {
        s.Await(() => LogOf(s, topic, 0) is not null && LogOf(s, topic, 1) is not null);
        s.Expect(DiskOf(s, topic, 0) != DiskOf(s, topic, 1));
    }

    // After the restart no record is in memory.
    private static void StartWithOldRecords(Scenario s)
    {
        s.StartCluster();
        AwaitTwoDisks(s, Topic);
        Write(s, Topic, 0, count: 1);
        Write(s, Topic, 1, count: 1);
        s.Stop(1);
        s.HangUp(1);
        s.Start(1);
        AwaitTwoDisks(s, Topic);
    }

    private static void Write(Scenario s, string topic, int index, int count)
    {
        for (var i = 0; i < count; i++)
        {
            s.Expect(IsAccepted(s.Ask(1, Produce(s, topic, index))));
        }
    }

    // All records have one key, so compaction has to rewrite their segments.
    private static ProduceRequest Produce(Scenario s, string topic, int index)
    {
        var batch = TestBatches.Make(timestampMs: s.World.Clock.NowMs, keyOf: static _ => "0");
        var request = new ProduceRequest { Acks = -1, TimeoutMs = 30_000 };
        request.TopicData.Add(
            new() { Name = topic, PartitionData = { new() { Index = index, Records = new RecordsField(batch) } } });
        return request;
    }

    private static bool IsAccepted(ProduceResponse response) =>
        response.Responses[0].PartitionResponses[0].ErrorCode == ErrorCode.None;
}
