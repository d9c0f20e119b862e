using FastLog.Broker.Groups;
using FastLog.Broker.Tests.Harness;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Storage;

namespace FastLog.Broker.Tests.Mirrors;

/// <summary>One broker mirrors a source without topic ids, which begins with the batches "a b" and "c".</summary>
[Trait("Speed", "Slow")]
public sealed class OldSourceTests : IAsyncLifetime
{
    private readonly OldKafka _source = new();
    private TestBroker _broker = null!;
    private TestClient _client = null!;

    public async ValueTask InitializeAsync()
    {
        _source.Append(TestBatch.Of("a", "b"));
        _source.Append(TestBatch.Of("c"));
        _broker = await TestBroker.StartAsync(new PosixFileSystem(), PropertiesIn);
        _client = _broker.Connect();
    }

    public async ValueTask DisposeAsync()
    {
        await _broker.DisposeAsync();
        _client.Dispose();
        _source.Dispose();
    }

    [Fact]
    public async Task Batches_are_copied_unchanged_but_for_their_leader_epoch_and_producers_are_refused()
    {
        _source.Append(TestBatch.Packed(CompressionType.Zstd, "d"), offset: 10);
        _client.Mirror(_source.Address, new() { Configs = { MirrorRequests.Entries("compression.type=gzip") } });

        Assert.Equal(11, (await _client.CopiedAsync(11)).SourceEndOffset);
        _source.Batches.ForEach(batch => RecordBatchHeader.WritePartitionLeaderEpoch(batch, 0));
        Assert.Equal(_source.Batches.SelectMany(one => one), FetchedRecord.BytesOf(_client.FetchOne("t", 0).Records));
        var refusal = _client.TryProduce("t", TestBatch.Of("x"));
        Assert.Equal(ErrorCode.PolicyViolation, refusal.ErrorCode);
        Assert.Contains("fastlog mirror promote", refusal.ErrorMessage);
    }

    [Fact]
    public async Task A_new_producer_with_an_id_of_the_source_is_not_taken_for_a_duplicate()
    {
        _source.Append(TestBatch.Idempotent(5, 0, 0, "theirs"));
        _source.Append(TestBatch.Idempotent(5, 0, 1, "theirs"));
        _source.Append(TestBatch.Idempotent(1L << 60, 0, 0, "theirs"));
        await MirrorAsync(6);
        await _client.SwitchAsync();

        Assert.Equal(7, _client.Produce("t", TestBatch.Idempotent(5, 0, 0, "ours")));
        Assert.Equal(8, _client.Produce("t", TestBatch.Idempotent(5, 0, 1, "ours")));
        await RestartAsync();
        Assert.Equal(7, _client.Produce("t", TestBatch.Idempotent(5, 0, 0, "ours")));
        Assert.True(_broker.Server.Image.NextProducerId > 1L << 60);
    }

    [Fact]
    public async Task A_failover_aborts_open_transactions_which_no_coordinator_here_could_end()
    {
        var local = new TransactionalClient(_client, "local");
        local.Init();
        _source.Append(InTransaction(local.ProducerId));
        _source.Append(TestBatch.Of("d"));
        await MirrorAsync(5);
        Assert.Equal(ErrorCode.None, local.Add("t"));
        Assert.Equal(ErrorCode.None, local.End(isCommit: true, 3));
        local.Init();
        _source.IsSilent = true;

        var switched = await _client.SwitchAsync();

        Assert.Equal((5, 3), (switched.SwitchOffset, Assert.Single(switched.Aborted).FirstOffset));
        Assert.Equal(["a", "b", "c", "d"], _client.ReadCommitted("t"));
    }

    [Fact]
    public async Task A_consumer_of_the_source_sees_neither_an_older_epoch_nor_a_truncation_after_the_switch()
    {
        _source.LeaderEpoch = 5_000;
        await MirrorAsync();
        await Wait.UntilAsync(() => _broker.Server.Image.FindTopic("t")!.Mirror!.Find(0)!.SourceEpoch == 5_000);
        await RestartAsync();
        _source.Append(TestBatch.Of("d"));
        await _client.CopiedAsync(4);
        _source.IsSilent = true;
        await RestartAsync();
        await _client.SwitchAsync();

        Assert.True(_broker.Server.Image.FindPartition("t", 0)!.LeaderEpoch > 5_000);
        var request = new OffsetForLeaderEpochRequest
        {
            Topics = { new() { Topic = "t", Partitions = { new(), new() { LeaderEpoch = 5_000 } } } },
        };
        Assert.All(_client.Send(request, 3).Topics[0].Partitions, answer => Assert.Equal(5, answer.EndOffset));
    }

    [Fact]
    public async Task A_switched_topic_never_resumes()
    {
        await MirrorAsync();
        await _client.SwitchAsync();
        _source.Append(TestBatch.Of("late"));

        _client.Alter(MirrorAction.Resume);
        var again = _client.TryAlter(MirrorAction.AddTopics, new() { Topics = { new() { Name = "t" } } });
        _client.Alter(MirrorAction.Delete);
        await RestartAsync();

        Assert.Equal(ErrorCode.TopicAlreadyExists, again.Topics[0].ErrorCode);
        Assert.Equal(3, (await _client.UntilAsync(MirrorState.Switched)).SwitchOffset);
        Assert.Equal(4, _client.Produce("t", TestBatch.Of("ours")));
    }

    [Fact]
    public async Task An_idle_partition_takes_over_the_log_start_and_a_new_leader_deletes_no_more()
    {
        await MirrorAsync();
        _source.Start = 1;
        await Wait.UntilAsync(() => _client.StartOffset("t") == 1);

        await RestartAsync();
        _source.Append(TestBatch.Of("d"));
        await _client.CopiedAsync(4);
        Assert.Equal(["b", "c", "d"], _client.ReadCommitted("t", 1));
    }

    [Theory]
    [InlineData(5, false)]
    [InlineData(101, true)]
    [InlineData(10_000_000_000, true)]
    public async Task A_mirror_that_retention_overtakes_goes_on_and_no_transaction_hangs(long start, bool isInBatch)
    {
        _source.Append(InTransaction(9));
        await MirrorAsync(4);
        _source.Restart(() =>
        {
            _source.Start = start;
            _source.Append(isInBatch ? TestBatch.Of("gone", "kept") : TestBatch.Of("gone"), start - 1);
        });

        await Wait.UntilAsync(() => _client.StartOffset("t") == start);
        await RestartAsync();
        _source.Append(TestBatch.Of("new"));
        await _client.CopiedAsync(start + (isInBatch ? 2 : 1));
        Assert.Equal(isInBatch ? ["kept", "new"] : ["new"], _client.ReadCommitted("t", start));
    }

    [Theory]
    [InlineData(0, 0, "ends at offset 0")]
    [InlineData(1, 0, "ends at offset 2")]
    [InlineData(1, 5, "other records at offset 2")]
    public async Task A_truncated_source_stops_the_partition_until_it_is_resumed(int kept, int added, string advice)
    {
        await MirrorAsync();
        var whole = _source.Batches.ToList();
        _source.Restart(() =>
        {
            _source.Batches.RemoveRange(kept, whole.Count - kept);
            Enumerable.Repeat("other", added).ToList().ForEach(value => _source.Append(TestBatch.Of(value)));
        });

        await Wait.UntilAsync(() => _broker.Server.Image.FindTopic("t")!.Mirror!.Find(0)!.Fault is not null);
        _source.Restart(() => _source.Start = 100);
        await RestartAsync();
        Assert.Contains(advice, (await _client.UntilAsync(MirrorState.Failed)).Problem);
        Assert.Equal(["a", "b", "c"], _client.ReadCommitted("t"));

        _source.Start = 0;
        _source.Batches.Clear();
        _source.Batches.AddRange(whole);
        _client.Alter(MirrorAction.Resume);
        await _client.CopiedAsync(3);
    }

    [Fact]
    public async Task Retries_get_past_a_lagging_high_watermark_another_cluster_and_compaction()
    {
        await MirrorAsync();
        _source.Restart(() => _source.HighWatermark = 2);
        await _client.UntilAsync(seen => seen.Problem?.Contains("up to offset 2") == true);

        _source.Restart(() => (_source.HighWatermark, _source.ClusterId) = (null, "other"));
        Assert.Contains("belongs to cluster other", (await _client.UntilAsync(MirrorState.Failed)).Problem);

        _source.Restart(() =>
        {
            _source.ClusterId = "old";
            _source.Append(TestBatch.Of("d"), offset: 5);
            _source.Batches.RemoveAt(1);
        });
        await _client.CopiedAsync(6);
    }

    [Fact]
    public async Task A_deposed_leader_of_the_source_that_lacks_records_is_no_truncation()
    {
        await MirrorAsync();
        var last = _source.Batches[1];
        _source.Restart(() =>
        {
            _source.Batches.Remove(last);
            _source.OnStartAsked = () =>
            {
                _source.LeaderEpoch++;
                _source.Append(last);
                _source.Append(TestBatch.Of("d"));
            };
        });

        await _client.CopiedAsync(4);
    }

    [Fact]
    public async Task An_old_message_format_stops_the_partition_behind_what_can_be_stored()
    {
        _source.Append(TestBatch.Forged(TestBatch.Of("old"), batch => batch[RecordBatchHeader.MagicOffset] = 1));
        _client.Mirror(_source.Address);

        Assert.Contains("message format 1 at offset 3", (await _client.UntilAsync(MirrorState.Failed)).Problem);
    }

    [Fact]
    public async Task Lag_is_not_zero_before_the_first_fetch_and_a_silent_source_does_not_delay_a_stop()
    {
        _client.Alter(MirrorAction.Create, new() { BootstrapServers = _source.Address });
        _source.IsSilent = true;
        _client.AddTopic(new());
        await Wait.UntilAsync(() => _source.UnansweredCount > 0);

        var waiting = await _client.UntilAsync(MirrorState.Waiting);
        Assert.Equal(-1, waiting.SourceEndOffset);
        Assert.NotEqual(0, waiting.LagMs);
        await RestartAsync().WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task A_throttle_holds_fetches_back_until_it_is_lifted()
    {
        // The first answer has only this batch.
        _source.Batches.Clear();
        _source.Append(TestBatch.Sized(10_000), offset: 3);
        _client.Alter(MirrorAction.Create, new() { BootstrapServers = _source.Address, BytesPerSecond = 1 });
        _client.AddTopic(new());
        await _client.CopiedAsync(4);
        _source.Append(TestBatch.Of("d"));

        Assert.Equal(4, (await _client.UntilAsync(seen => seen.LagMs > 0)).EndOffset);
        _client.Alter(MirrorAction.Update, new() { BytesPerSecond = 0 });
        await _client.CopiedAsync(5);
    }

    [Fact]
    public async Task A_tiered_copy_keeps_the_gaps_of_its_source()
    {
        var configs = MirrorRequests.Entries("remote.storage.enable=true", "local.retention.ms=1", "segment.bytes=100");
        _source.Start = 2;
        _client.Mirror(_source.Address, new() { Configs = { configs } });
        await _client.CopiedAsync(3);
        foreach (var offset in new[] { 10, 20, 30 })
        {
            _source.Append(TestBatch.Of($"{offset}"), offset);
            await _client.CopiedAsync(offset + 1);
        }

        await Wait.UntilAsync(() => _broker.Server.Image.FindTopic("t")!.Remote!.LogOf(0).EndOffset > 20);
        await Wait.UntilAsync(() => Directory.GetFiles($"{_broker.DirectoryPath}/logs/t-0", "*.log").Length == 1);
        await Wait.UntilAsync(() => _client.ReadCommitted("t", 5) is ["10"]);
        _source.Start = 20;
        await Wait.UntilAsync(() => _client.StartOffset("t") == 20);
    }

    [Fact]
    public async Task A_recreated_source_that_starts_behind_the_copy_is_not_taken_for_retention()
    {
        await MirrorAsync();
        _source.Restart(() => (_source.Start, _source.LeaderEpoch) = (100, 0));

        Assert.Contains("epoch has fallen", (await _client.UntilAsync(MirrorState.Failed)).Problem);
        Assert.Equal(ErrorCode.PolicyViolation, await _broker.Server.Node.Replicas.Find("t", 0)!.DeleteRecordsAsync(1));
        Assert.Equal(["a", "b", "c"], _client.ReadCommitted("t"));
    }

    [Fact]
    public async Task A_tombstone_or_marker_that_may_be_compacted_away_stops_the_partition_until_that_is_accepted()
    {
        _source.Append(TestBatch.Of("d"));
        _source.Configs = ["cleanup.policy=compact", "delete.retention.ms=0"];
        var configs = MirrorRequests.Entries(_source.Configs);
        _client.Mirror(_source.Address, new() { Configs = { configs } });
        await _client.CopiedAsync(4);
        _source.Restart(() => _source.Append(TestBatch.Of("f"), offset: 5));

        await Wait.UntilAsync(() => _broker.Server.Image.FindTopic("t")!.Mirror!.Find(0)!.Fault is not null);
        Assert.Contains("delete.retention.ms", (await _client.UntilAsync(MirrorState.Failed)).Problem);
        _source.IsSilent = true;
        _client.Alter(MirrorAction.Resume);
        await RestartAsync();
        _source.IsSilent = false;
        await RestartAsync();
        await _client.CopiedAsync(6);

        // Also without an interruption.
        _source.Append(TestBatch.Of("h"), offset: 7);
        Assert.Equal(6, (await _client.UntilAsync(MirrorState.Failed)).EndOffset);
    }

    [Theory]
    [InlineData("cleanup.policy=delete")]
    [InlineData("cleanup.policy=compact")]
    public async Task A_gap_is_judged_by_the_configs_of_the_source_although_the_copy_has_others(string policy)
    {
        _source.Configs = ["cleanup.policy=compact", "delete.retention.ms=0"];
        var notes = MirrorRequests.Entries("""settings={"topics":"","topicConfigs":false}""");
        _client.Alter(MirrorAction.Create, new() { BootstrapServers = _source.Address, Notes = { notes } });
        _client.AddTopic(new() { Configs = { MirrorRequests.Entries(policy) } });
        await _client.CopiedAsync(3);

        _source.Append(TestBatch.Of("f"), offset: 5);

        var failed = await _client.UntilAsync(MirrorState.Failed);
        Assert.Contains("delete.retention.ms", failed.Problem);
        Assert.Equal(3, failed.EndOffset);
    }

    [Fact]
    public async Task The_snapshot_of_a_compacted_topic_follows_the_cut_after_a_drill()
    {
        _source.Configs = ["cleanup.policy=compact"];
        var configs = MirrorRequests.Entries("cleanup.policy=compact", $"{TieringRules.SnapshotKey}=true");
        _client.Mirror(_source.Address, new() { Configs = { configs } });
        await _client.CopiedAsync(3);
        await _client.SwitchAsync();
        await Wait.UntilAsync(() => HasSnapshotUpTo(4) && !HasSnapshotUpTo(3));

        _client.AddTopic(new() { CutOffsets = [3] });

        await Wait.UntilAsync(() => HasSnapshotUpTo(3) && !HasSnapshotUpTo(4));

        bool HasSnapshotUpTo(long end) => Directory
            .EnumerateFiles($"{_broker.DirectoryPath}/store", $"*-{end:D20}-0-*.last.log", SearchOption.AllDirectories)
            .Any();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_truncation_is_found_although_the_source_has_compacted_the_last_batch_away(bool isTruncated)
    {
        Enumerable.Range(3, 97).ToList().ForEach(_ => _source.Append(TestBatch.Sized(500)));
        await MirrorAsync(100);
        _source.Restart(() =>
        {
            _source.Batches.RemoveRange(80, 19);
            if (isTruncated)
            {
                _source.Append(TestBatch.Of("other"));
            }

            _source.Append(TestBatch.Of("later"), offset: 110);
        });

        await _client.UntilAsync(
            seen => isTruncated ? seen.Problem?.Contains("other records at offset 81") == true : seen.EndOffset == 111);
    }

    [Fact]
    public async Task Fetches_that_go_ahead_leave_no_gap_and_no_double_however_wrong_their_guess_is()
    {
        var (random, end) = (new Random(1), 3L);
        for (var count = 0; count < 600; count++)
        {
            end += random.Next(50) == 0 ? random.Next(100) : 0;
            _source.Append(TestBatch.Sized(random.Next(count / 100 % 2 == 0 ? 20 : 600)), end++);
        }

        await MirrorAsync(end);

        _source.Batches.ForEach(batch => RecordBatchHeader.WritePartitionLeaderEpoch(batch, 0));
        Assert.Equal(_source.Batches.SelectMany(one => one), FetchedRecord.BytesOf(_client.FetchOne("t", 0).Records));

        // The last batch is asked for again in any case, when the partition changes its lane.
        var asked = _source.AskedOffsets.Where(offset => offset < end - 1).ToArray();
        Assert.NotEqual(asked.Order(), asked);
    }

    [Fact]
    public async Task A_start_beyond_the_last_record_copies_no_history()
    {
        _source.Start = 3;
        await MirrorAsync();
        await Wait.UntilAsync(() => _client.StartOffset("t") == 3);
        _source.Append(TestBatch.Of("d"));

        await _client.CopiedAsync(4);
        Assert.Equal(["d"], _client.ReadCommitted("t", 3));
    }

    [Fact]
    public async Task The_offsets_of_groups_begin_to_age_with_the_switch()
    {
        await MirrorAsync();
        Assert.Equal(long.MaxValue, AgeFromMs());
        var beforeMs = TestBatch.NowMs;

        await _client.SwitchAsync();

        Assert.InRange(AgeFromMs(), beforeMs, TestBatch.NowMs);

        long AgeFromMs() => new ImageTopics(_broker.Server.Image).Find("t")?.OffsetsAgeFromMs ?? 0;
    }

    [Fact]
    public void A_request_cannot_have_a_file_of_the_broker_sent_as_a_token()
    {
        var properties = MirrorRequests.Entries(
            "security.protocol=SASL_PLAINTEXT",
            "sasl.mechanism=OAUTHBEARER",
            $"sasl.oauthbearer.token.endpoint.url=file://{_broker.DirectoryPath}/logs/meta.properties");
        var request = new AlterMirrorRequest { BootstrapServers = _source.Address, Properties = properties };

        Assert.Contains("may not name a file", _client.TryAlter(MirrorAction.Create, request).ErrorMessage);
    }

    private static string[] PropertiesIn(string directory) =>
    [
        $"log.dirs={directory}/logs",
        $"{TieringConfig.UrlKey}=file://{Directory.CreateDirectory($"{directory}/store").FullName}",
        "remote.log.manager.task.interval.ms=5",
        "log.initial.task.delay.ms=0",
        "log.retention.check.interval.ms=20",
        "mirror.fetch.max.bytes=4096",
        "replica.fetch.backoff.ms=50",
        "replica.socket.timeout.ms=600000",
        "transaction.state.log.num.partitions=1",
    ];

    private static byte[] InTransaction(long producerId) => TestBatch.Build(
        builder => builder.TryAppend(TestBatch.NowMs, default, keyIsNull: true, "open"u8, valueIsNull: false),
        producerId: producerId,
        epoch: 0,
        baseSequence: 0,
        isTransactional: true);

    private async Task MirrorAsync(long end = 3)
    {
        _client.Mirror(_source.Address);
        await _client.CopiedAsync(end);
    }

    private async Task RestartAsync()
    {
        _client.Dispose();
        await _broker.RestartAsync(PropertiesIn(_broker.DirectoryPath));
        _client = _broker.Connect();
    }
}
