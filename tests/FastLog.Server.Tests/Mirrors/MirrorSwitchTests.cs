using System.Text.Json.Nodes;
using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Server.Tests.Commands;

namespace FastLog.Server.Tests.Mirrors;

[Trait("Speed", "Slow")]
public sealed class MirrorSwitchTests : TwoSites
{
    [Fact]
    public async Task A_promotion_waits_for_transactions_and_consumers_and_copies_their_last_commit()
    {
        await StartMirroringAsync();
        await using var producer = await Source.BeginTransactionAsync();
        await using var consumer = new Consumer(new() { BootstrapServers = Source.Address, GroupId = "g" });
        consumer.Subscribe(["t"]);
        await consumer.RecordsAsync(Wait.Timeout()).FirstAsync(record => record.Offset == 1);

        var progress = new SwitchProgress();
        var promoting = PromoteAsync(progress);
        await Wait.UntilAsync(() => progress.Obstacles.Contains("t-0 has an open transaction from offset 3 on"));
        await producer.AbortTransactionAsync();
        await Wait.UntilAsync(() => progress.Obstacles is [var only] && only.StartsWith("group g still reads"));
        Assert.False(progress.HasBegun);
        await consumer.CloseAsync();

        Assert.Equal([new("t", 0, 5, 0)], (await promoting).Partitions);
        Assert.InRange(await Source.CommittedAsync(), 1, 2);
        Assert.Equal(await Source.CommittedAsync(), await Here.CommittedAsync());
        await Here.WriteAsync(1);
        await AssertEqualAsync(Here.LinkTo(Source), 4);

        await Source.WriteAsync(2);
        await Source.WriteAsync(1, "late");
        var again = await PromoteAsync();
        Assert.Equal(2, again.Partitions[0].NotCopied);
        Assert.Contains("from offset 5 on", again.Warnings[0]);
        Assert.Equal("topic late is not copied", again.Warnings[1]);
    }

    [Fact]
    public async Task A_source_that_falls_silent_after_the_switch_is_a_warning()
    {
        await StartMirroringAsync();
        var progress = new SwitchProgress();
        var isHeld = false;
        Source.Relay.Hold((_, client) => client == "promote" && (isHeld |= progress.HasBegun));
        await using var source = new AdminClient(
            new() { BootstrapServers = Source.Relay.Address, ClientId = "promote" });
        using var deadline = new CancellationTokenSource();
        var promoting = new Promotion(new(Site.MirrorName, Here.Admin, source), [], progress).RunAsync(deadline.Token);

        await Wait.UntilAsync(() => isHeld);
        await deadline.CancelAsync();
        var report = await promoting;

        Assert.Null(Assert.Single(report.Partitions).NotCopied);
        Assert.Contains("the source could not be checked", Assert.Single(report.Warnings));
    }

    [Fact]
    public async Task A_failover_lists_the_transactions_that_it_aborted_and_the_groups_that_it_moved_back()
    {
        await StartMirroringAsync();
        await using var producer = await Source.BeginTransactionAsync();
        await Source.CommitAsync(9);
        await Here.UntilCommittedAsync(4);
        await Wait.UntilAsync(async () => MirrorNotes.HeldBack.AreIn((await Here.DescribeAsync()).Notes));
        Source.Relay.Hold((_, _) => true);

        var report = await Here.FailOverAsync();

        Assert.Equal(3, Assert.Single(report.Aborted).FirstOffset);
        Assert.Equal([new("g", "t")], report.MovedBack);
        Assert.Equal(4, await Here.CommittedAsync());
        var refusal = await Assert.ThrowsAsync<KafkaException>(() => Source.MirrorAsync(Here, reverses: true));
        Assert.Contains("let their transactions end", refusal.Message);
    }

    [Theory]
    [InlineData("delete", 2, 2, 5, 3)]
    [InlineData("delete", 2, 2, 1, 1)]
    [InlineData("compact", 5, 5, 1, 0)]
    public async Task A_reversal_cuts_what_the_old_source_got_since_and_moves_its_groups_back(
        string policy, long cut, long toCopy, long committed, long movedTo)
    {
        await StartMirroringAsync([$"log.cleanup.policy={policy}"]);
        await Here.FailOverAsync();
        await Here.WriteAsync(1);
        await Source.WriteAsync(2);
        await Source.CommitAsync(5);
        await Here.CommitAsync(committed);
        Here.Relay.Hold((_, client) => client == "fastlog-mirror-sync");

        var plan = await Source.MirrorAsync(Here, reverses: true);

        Assert.Equal([new("t", 1, 1, toCopy, cut)], plan.Topics);
        Assert.Equal(movedTo, await Source.CommittedAsync());
        await new Promotion(Source.LinkTo(Here), [], new()).RunAsync(Wait.Timeout());
        await AssertEqualAsync(Source.LinkTo(Here), 4);
    }

    [Fact]
    public async Task The_end_of_a_drill_leaves_promoted_topics_alone()
    {
        await StartMirroringAsync();
        await Source.WriteAsync(1, "live");
        await Here.UntilCopiedAsync(1, "live");
        await new Promotion(Here.LinkTo(Source), ["live"], new()).RunAsync(Wait.Timeout());
        await Here.FailOverAsync();
        await Here.WriteAsync(1);

        var plan = await Here.MirrorAsync(Source, reverses: true);

        Assert.Equal([new("t", 1, 1, 0, 2)], plan.Topics);
        Assert.StartsWith("topic live stays as it is", Assert.Single(plan.Warnings));
        await Here.UntilCopiedAsync(3);
    }

    [Fact]
    public async Task The_end_of_a_drill_copies_a_deleted_topic_again()
    {
        await StartMirroringAsync();
        await Here.FailOverAsync();
        await Here.Admin.DeleteTopicAsync("t");

        await Here.MirrorAsync(Source, reverses: true);

        await Here.UntilCopiedAsync(3);
        Assert.Empty(MirrorNotes.Switched.Of(await Here.DescribeAsync()));
    }

    [Fact]
    public async Task A_topic_that_has_grown_in_a_drill_is_copied_again_once_it_is_deleted()
    {
        await StartMirroringAsync();
        await Here.FailOverAsync();
        await Here.Admin.CreatePartitionsAsync("t", 2);
        Assert.Contains(TopicRules.Conflict("t"), (await Here.MirrorAsync(Source, reverses: true)).Warnings);

        await Here.Admin.DeleteTopicAsync("t");

        await Here.UntilCopiedAsync(3);
    }

    [Fact]
    public async Task A_share_group_reads_a_partition_that_it_has_not_seen_from_its_start()
    {
        await StartAsync();
        await Source.Admin.AlterShareGroupOffsetsAsync(
            "queue", new Dictionary<TopicAndPartition, long> { [Site.T0] = 2 });
        await Source.Admin.CreatePartitionsAsync("t", 2);
        await Here.MirrorAsync(Source);

        await PromoteAsync();

        Assert.Equal(0, (await Here.Admin.ListShareGroupOffsetsAsync("queue"))[new("t", 1)].StartOffset);
    }

    [Fact]
    public async Task An_empty_topic_has_the_retention_of_the_source_before_its_first_record()
    {
        await StartAsync(["log.retention.ms=-1"]);
        await Here.Admin.CreateTopicAsync(new("t"));
        Source.Relay.Hold((api, _) => api == ApiKey.Fetch && Here.Node.Server.Image.FindTopic("t")!.Mirror is not null);

        await Here.MirrorAsync(Source);

        await Wait.UntilAsync(async () => await Here.ConfigAsync("retention.ms") == "-1");
        Source.Relay.Release();
        await Here.UntilCopiedAsync(3);
    }

    [Fact]
    public async Task An_empty_topic_that_gets_a_record_during_the_checks_is_not_taken_over()
    {
        await StartAsync();
        await Here.Admin.CreateTopicAsync(new("t"));
        var isChecked = false;
        Source.Relay.Hold((api, _) => isChecked |= api == ApiKey.ListGroups);
        var creating = Here.MirrorAsync(Source);
        await Wait.UntilAsync(() => isChecked);
        await Here.WriteAsync(1);
        Source.Relay.Release();

        Assert.Contains("still written to here", (await Assert.ThrowsAsync<KafkaException>(() => creating)).Message);
    }

    [Fact]
    public async Task A_topic_that_has_grown_in_a_drill_is_reversed_once_the_source_has_grown_too()
    {
        await StartMirroringAsync();
        await Here.FailOverAsync();
        await Here.Admin.CreatePartitionsAsync("t", 2);
        await Here.MirrorAsync(Source, reverses: true);
        await Source.Admin.CreatePartitionsAsync("t", 2);

        Assert.Equal([new("t", 2, 1, 0, 1)], (await Here.MirrorAsync(Source, reverses: true)).Topics);
    }

    [Fact]
    public async Task A_topic_whose_cut_is_refused_keeps_its_groups()
    {
        await StartMirroringAsync();
        await Here.FailOverAsync();
        await Here.CommitAsync(4);
        var refused = Site.Quick with { Configs = new Dictionary<string, string> { ["cleanup.policy"] = "neither" } };

        var plan = await Here.MirrorAsync(Source, reverses: true, refused);

        Assert.Contains("cleanup.policy", Assert.Single(plan.Warnings));
        Assert.Equal(4, await Here.CommittedAsync());
    }

    [Fact]
    public async Task A_promotion_waits_for_a_topic_whose_name_is_taken_here()
    {
        await StartMirroringAsync();
        await Here.Admin.CreateTopicAsync(new("taken"));
        await Source.WriteAsync(1, "taken");

        var promoting = await PromoteUntilAsync($"topics: {TopicRules.Conflict("taken")}");
        await Here.Admin.DeleteTopicAsync("taken");

        Assert.Contains(new("taken", 0, 1, 0), (await promoting).Partitions);
    }

    [Fact]
    public async Task A_promotion_waits_for_a_damaged_copy()
    {
        await StartMirroringAsync();
        await Here.Node.DisposeAsync();
        var segment = Directory.GetFiles(Path.Combine(Here.Folder, "data", "t-0"), "*.log").Single();
        var bytes = await File.ReadAllBytesAsync(segment);
        bytes[RecordBatchHeader.SizeInBytes] ^= 1;
        await File.WriteAllBytesAsync(segment, bytes);
        await Here.StartAsync();
        await new Executable(Here.Folder).RunAsync($"fastlog cluster verify -b {Here.Address}");

        using var stop = new CancellationTokenSource();
        var progress = new SwitchProgress();
        var promoting = new Promotion(Here.LinkTo(Source), [], progress).RunAsync(stop.Token);

        await Wait.UntilAsync(() => progress.Obstacles.Any(text => text.StartsWith("t-0 is damaged here")));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => promoting);
    }

    [Fact]
    public async Task The_commands_take_a_secured_source_from_a_first_look_to_the_switch()
    {
        const string Login = "org.apache.kafka.common.security.plain.PlainLoginModule required";
        await StartAsync(
        [
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,FAR:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms=PLAIN",
            $"listener.name.far.plain.sasl.jaas.config={Login} user_reader=\"sesame\";",
        ]);
        await File.WriteAllTextAsync(Path.Combine(Here.Folder, "login"), $"""
            security.protocol=SASL_PLAINTEXT
            sasl.mechanism=PLAIN
            sasl.jaas.config={Login} username="reader" password="sesame";
            """);
        await Task.WhenAll(Source.WriteAsync(1, "own"), Here.WriteAsync(1, "own"), Source.CommitAsync(2));
        var shell = new Executable(Here.Folder) { Variables = { ["FASTLOG_BOOTSTRAP_SERVER"] = Here.Address } };
        var create = $"mirror create m --from {Source.Relay.Address} --source-config login --sync-interval-ms 100";

        await ExpectAsync($"{create} --dry-run", 3, "topic own is not copied, because it exists here");
        await ExpectAsync($"{create} --exclude own --config retention.ms=-1", 0, @"\nt +1 +1 +3 +new\n");
        await Here.UntilCommittedAsync(2);
        Assert.Equal("-1", await Here.ConfigAsync("retention.ms"));
        var json = await shell.SucceedAsync("fastlog mirror describe m --json");
        Assert.DoesNotContain("sesame", json);
        Assert.Equal(3, (int)JsonNode.Parse(json)!["offsets"]![0]!["end"]!);
        await Here.UntilComparedAsync();
        Assert.Matches("ok +mirror +m: mirroring, 0 record", (await shell.RunAsync("fastlog cluster health")).Output);
        await ExpectAsync("mirror verify m", 2, "add --source-config");
        await ExpectAsync("mirror verify m --source-config login", 0, "3 equal records");
        await ExpectAsync("mirror promote m --source-config login --wait 1", 1, "nothing was switched");
        await ExpectAsync("mirror promote m --source-config login --quiet-seconds 0", 0, @"\nt +0 +3 +0\n");
        await ExpectAsync("mirror delete m", 0, "deleted mirror m");
        await Here.Node.DisposeAsync();
        var dump = await shell.SucceedAsync($"fastlog log dump data/__cluster_metadata-0/{0:D20}.log --records");
        Assert.Contains("(hidden)", dump);
        Assert.DoesNotContain("sesame", dump);

        async Task ExpectAsync(string line, int exitCode, string pattern)
        {
            var result = await shell.RunAsync($"fastlog {line}");
            Assert.Matches(pattern, result.Output + result.Errors);
            Assert.Equal(exitCode, result.ExitCode);
        }
    }
}
