using System.Text;
using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Server.Commands;
using FastLog.Server.Commands.Health;
using FastLog.Server.Commands.Repair;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Commands.Repair;

/// <summary>Bytes flip in the files of running brokers. Each record has a segment of its own.</summary>
[Trait("Speed", "Slow")]
public sealed class DamageOfBrokersTests : IAsyncLifetime
{
    private const int RecordsCount = 6;

    private static readonly TopicAndPartition Partition = new("t", 0);

    private readonly BrokerCluster _cluster = new(3, _ => ["min.insync.replicas=1"]);
    private AdminClient _admin = null!;

    private ClientOptions Options => new() { BootstrapServers = _cluster.BootstrapServers };

    public async ValueTask InitializeAsync()
    {
        await _cluster.InitializeAsync();
        _admin = new AdminClient(Options);
    }

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Replicas_that_are_damaged_in_different_places_heal_each_other()
    {
        await WriteAsync([1, 2]);
        await FlipAsync(1, 1);
        await FlipAsync(2, 3);

        var report = await VerifyAsync(1, 2);

        Assert.Equal(["broker-1", "broker-2"], report.Checks.Select(check => check.Name));
        Assert.All(report.Checks, check => Assert.EndsWith("damaged: 1, repaired: 1", check.Reason));
        Assert.Equal(HealthStatus.Ok, (await VerifyAsync(1, 2)).Status);
        Assert.Equal([0, 1, 2, 3, 4, 5], await ReadAsync());
        Assert.Equal(0, _cluster.Measure(1, "fastlog.replicas.damaged"));
    }

    [Fact]
    public async Task Lost_records_are_named_until_an_operator_lets_readers_pass_them()
    {
        await WriteAsync([1, 2]);
        await FlipAsync(1, 2);
        await FlipAsync(2, 2);
        await VerifyAsync(1, 2);
        await UntilHealthAsync(said => said.Contains("no replica has an intact copy of t-0 offsets 2 to 2"));
        await Wait.UntilAsync(() => _cluster.Measure(1, "fastlog.damage.lost") == 1);

        var shown = await SkipAsync(executes: false);
        var done = await SkipAsync(executes: true);

        Assert.Equal([new("t", 0, 2, 2, null)], shown.Ranges);
        Assert.Equal(shown.Ranges, done.Ranges);
        Assert.Equal([0, 1, 3, 4, 5], await ReadAsync());
        await UntilHealthAsync(said => !said.Contains("-records"));
    }

    // Behind damage the leader cannot know which transactions are open, and would guess their markers.
    [Fact]
    public async Task A_later_range_is_not_skipped_before_an_earlier_one()
    {
        await WriteAsync([1]);
        await FlipAsync(1, 1);
        await FlipAsync(1, 3);
        await VerifyAsync(1);
        await Wait.UntilAsync(() => _cluster.Measure(1, "fastlog.damage.lost") == 2);
        var lost = (await _admin.DescribeDamageAsync(1)).Ranges;

        await _admin.SkipDamageAsync(lost[1]);
        await FlipAsync(1, 4);
        await VerifyAsync(1);

        await Wait.UntilAsync(() => _cluster.Measure(1, "fastlog.damage.lost") == 3);
        await _admin.SkipDamageAsync(lost[0]);
        await Wait.UntilAsync(() => _cluster.Measure(1, "fastlog.damage.lost") == 1);
        Assert.Equal([new("t", 0, 4, 4, null)], (await SkipAsync(executes: true)).Ranges);
        Assert.Equal([0, 2, 5], await ReadAsync());
    }

    [Fact]
    public async Task The_only_copy_is_still_named_after_a_restart()
    {
        await WriteAsync([3]);
        await FlipAsync(3, 4);
        Assert.Equal(HealthStatus.Failed, (await VerifyAsync(3)).Status);

        await _cluster.StopAsync(3);
        await _cluster.StartAsync(3);

        await UntilHealthAsync(said => said.Contains("no replica has an intact copy of t-0 offsets 4 to 4"));
    }

    [Fact]
    public async Task Replicas_that_lack_different_segments_fetch_only_those()
    {
        await WriteAsync([1, 2]);

        await RestartAsync(2, folder => File.Delete(SegmentIn(folder, 0)));
        await RestartAsync(1, folder => File.Delete(SegmentIn(folder, 3)));

        await UntilWholeAsync();
        Assert.Equal([0, 1, 2, 3, 4, 5], await ReadAsync());
        Assert.Equal(0, _cluster.Measure(1, "fastlog.replicas.damaged"));
        Assert.Equal(0, _cluster.Measure(2, "fastlog.replicas.damaged"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_short_or_doubted_follower_keeps_the_only_whole_copy_and_its_strays_go(bool isDoubted)
    {
        await WriteAsync([1, 2], segmentBytes: 100_000);
        await FlipAsync(1, 0);

        await RestartAsync(2, isDoubted
            ? folder => File.WriteAllText(Path.Combine(folder, "leader-epoch-checkpoint"), "0\n1\n9 0\n")
            : folder => Shorten(SegmentIn(folder, 0)));

        await UntilWholeAsync();
        Assert.Equal([0, 1, 2, 3, 4, 5], await ReadAsync());
        await UntilHealthAsync(said => !said.Contains("-stray"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task The_only_replica_names_a_missing_segment_until_it_is_skipped(int offset)
    {
        await WriteAsync([1]);

        await RestartAsync(1, folder => File.Delete(SegmentIn(folder, offset)));

        await UntilHealthAsync(said => said.Contains($"intact copy of t-0 offsets {offset} to {offset}"));
        await SkipAsync(executes: true);
        Assert.Equal(((long[])[0, 1, 2, 3, 4, 5]).Except([offset]), await ReadAsync());
        await UntilWholeAsync();
    }

    [Fact]
    public async Task An_empty_follower_copies_what_lies_behind_lost_records()
    {
        await WriteAsync([1, 2]);
        await FlipAsync(1, 2);
        await FlipAsync(2, 2);
        await VerifyAsync(1);

        await RestartAsync(2, folder => Directory.Delete(folder, recursive: true));

        var last = SegmentIn(await FolderAsync(2), 5);
        await Wait.UntilAsync(async () => File.Exists(last) && (await FindAsync())[0].Metadata.Isr.Count == 2);
        await Wait.UntilAsync(async () => (await SkipAsync(executes: true)).Ranges is [{ Error: null }]);
        await UntilWholeAsync();
        await UntilHealthAsync(said => said.Contains("-stray folders hold"));
    }

    [Fact]
    public async Task An_unclean_election_says_how_many_records_it_gives_up()
    {
        await WriteAsync([1], segmentBytes: 100_000);
        await RestartAsync(1, folder => Shorten(SegmentIn(folder, 0)));
        await UntilHealthAsync(said => said.Contains("at least offset 5 (1 record)"));
        var found = await FindAsync();

        var done = await LeaderElection.Plan(LeaderElectionType.Unclean, found)
            .With(await Outages.ReadAsync(_admin, found, Wait.Timeout()))
            .ExecuteAsync(_admin, Wait.Timeout());

        using var text = new StringWriter();
        ElectCommand.Write(done, isJson: false, text);
        Assert.Contains("lost at least 1 record(s)", text.ToString());
        await UntilWholeAsync();
    }

    private static string SegmentIn(string folder, long offset) => Path.Combine(folder, $"{offset:D20}.log");

    private static void Shorten(string path) => File.WriteAllBytes(path, File.ReadAllBytes(path)[..^10]);

    private static byte[] ValueOf(long offset) => Encoding.ASCII.GetBytes($"amount={offset}".PadRight(600));

    private async Task WriteAsync(int[] replicas, int segmentBytes = 1000)
    {
        await _admin.CreateTopicAsync(new NewTopic("t")
        {
            Replicas = [replicas],
            Configs = new Dictionary<string, string> { ["segment.bytes"] = $"{segmentBytes}" },
        });
        await _cluster.AgreeAsync();
        await using var producer = new Producer(new() { BootstrapServers = _cluster.BootstrapServers });
        for (var offset = 0; offset < RecordsCount; offset++)
        {
            await producer.ProduceAsync("t", new ProducerRecord { Value = ValueOf(offset) });
        }
    }

    private async Task<string> FolderAsync(int brokerId) =>
        Path.Combine(Assert.Single(await _admin.DescribeLogDirsAsync(brokerId)).Path, "t-0");

    private async Task RestartAsync(int brokerId, Action<string> damage)
    {
        var folder = await FolderAsync(brokerId);
        await _cluster.StopAsync(brokerId);
        damage(folder);
        await _cluster.StartAsync(brokerId);
    }

    private async Task<List<(TopicAndPartition Partition, PartitionMetadata Metadata)>> FindAsync() =>
        [.. await TopicPartitions.FindAsync(_admin, ["t"], Wait.Timeout())];

    private Task UntilWholeAsync() => Wait.UntilAsync(async () =>
        (await FindAsync())[0].Metadata is { LeaderId: >= 0 } found
        && found.Isr.Count == found.Replicas.Count
        && (await VerifyAsync([.. found.Replicas])).Status == HealthStatus.Ok);

    private async Task FlipAsync(int brokerId, long offset)
    {
        var path = SegmentIn(await FolderAsync(brokerId), offset);
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(file, "?"u8, 100);
    }

    private Task<CheckReport> VerifyAsync(params int[] brokerIds) =>
        VerifyCommand.VerifyAsync(_admin, brokerIds.ToLookup(id => id, _ => Partition), 0, Wait.Timeout());

    private Task<SkipDamageCommand.Outcome> SkipAsync(bool executes) =>
        SkipDamageCommand.SkipAsync(_admin, ((int[])[1]).ToLookup(id => id, _ => Partition), executes, Wait.Timeout());

    private async Task<List<long>> ReadAsync()
    {
        await using var consumer = new Consumer(new ConsumerOptions { BootstrapServers = _cluster.BootstrapServers });
        await consumer.AssignTopicAsync("t", StartPosition.Earliest, Wait.Timeout());
        List<long> offsets = [];
        while (!offsets.Contains(RecordsCount - 1))
        {
            using var records = await consumer.ReadAsync(Wait.Timeout());
            foreach (var record in records.ToList())
            {
                Assert.Equal(ValueOf(record.Offset), record.Value!.Value.ToArray());
                offsets.Add(record.Offset);
            }
        }

        return offsets;
    }

    private Task UntilHealthAsync(Func<string, bool> isExpected) => Wait.UntilAsync(async () =>
    {
        using var text = new StringWriter();
        (await ClusterHealthCommand.CheckAsync(Options, Wait.Timeout())).Write(isJson: false, text);
        return isExpected(text.ToString());
    });
}
