using System.Text;
using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Server.Tests.Mirrors;

public sealed class MirrorRulesTests
{
    // A record is a key and a value of one letter each, or only a key for a tombstone. A dot is one that compaction
    // has removed, a bar ends a batch, and ! begins an aborted one.
    [Theory]
    [InlineData(false, "a1 b1|a2", "a1 b1|a2", null)]
    [InlineData(false, "a1 b1|a2", "a1 b2|a2", "the batches at offset 0 differ")]
    [InlineData(false, "a1|a2", ".|a2", "only the source has offset 0")]
    [InlineData(false, "a1", "!a1", "only the copy has aborted the transaction at offset 0")]
    [InlineData(true, ". b1|a2 b2", "a1 .|a2 b2", null)]
    [InlineData(true, ".|.|.|c1", "a1|a|!b1|c1", null)]
    [InlineData(true, ". b1|a2", "a1 b2|a2", "the records at offset 1 differ")]
    [InlineData(true, "a1|a2|c1", "a1|.|c1", "only the source has offset 1")]
    [InlineData(true, ".|.|c1", "a1|.|c1", "only the copy has offset 0")]
    [InlineData(true, "a1|!a2", ".|!a2", "only the source has offset 0")]
    [InlineData(true, "a1|.|c1", "a1|a|c1", "only the copy has offset 1")]
    [InlineData(true, "a1|a|c1", "a1|.|c1", "only the source has offset 1")]
    [InlineData(true, "a1|.|c1", ".|a|c1", "only the copy has offset 1")]
    [InlineData(true, "a1|.|a2", "a1|a|a2", null)]
    [InlineData(true, "a1|a|.", "a1|a|a", null)]
    public void Logs_are_equal_if_they_read_as_the_same_table(
        bool isCompacted, string source, string copy, string? difference) =>
        Assert.Equal(difference, Compare(isCompacted, isCompacted, source, copy));

    [Theory]
    [InlineData(".|a2", "a1|a2", "only the copy has offset 0")]
    [InlineData("a1|a2", ".|a2", null)]
    public void A_compacted_copy_does_not_excuse_a_source_that_is_not(string source, string copy, string? difference) =>
        Assert.Equal(difference, Compare(sourceCompacts: false, copyCompacts: true, source, copy));

    [Fact]
    public void A_flipped_bit_under_an_equal_checksum_is_a_difference()
    {
        var (batch, comparison) = (Log("a1")[0], new CopyComparison(false, false));
        var bytes = batch.Bytes.ToArray();
        bytes[^2] ^= 1;
        comparison.Compare([batch], [batch with { Bytes = bytes }]);
        Assert.Equal("the copy's batch at offset 0 does not match its checksum", comparison.Difference);
    }

    [Theory]
    [InlineData(5, null, null, false, 5)]
    [InlineData(50, 5, 5, false, 10)]
    [InlineData(50, 40, 12, false, null)]
    [InlineData(2, 5, 5, true, 2)]
    [InlineData(2, null, 5, false, 2)]
    [InlineData(5, 5, 8, false, null)]
    [InlineData(5, null, 8, true, null)]
    public void A_group_stays_within_the_copy_and_goes_back_only_while_it_lives_at_the_source(
        int source, int? before, int? here, bool hasRunHere, int? expected)
    {
        Assert.Equal(At(expected), OffsetRules.Next(new(source, LeaderEpoch: 7), before, At(here), 10, hasRunHere));

        static OffsetAndMetadata? At(int? offset) => offset is { } known ? new(known) : null;
    }

    [Fact]
    public void The_lag_is_not_zero_before_the_first_fetch()
    {
        var fresh = new MirroredPartition(Site.T0, MirrorState.Mirroring) { EndOffset = 0, LastStableOffset = 0 };
        Assert.Null(MirrorStatus.Of("t", [fresh, fresh with { SourceEndOffset = 0 }]).LagRecords);
        Assert.NotNull(PromotionRules.Obstacle(fresh with { SourceEndOffset = 0 }, sourceEnd: 3, sourceEndBefore: 3));
    }

    [Theory]
    [InlineData(MirrorState.Waiting)]
    [InlineData(MirrorState.Paused)]
    [InlineData(MirrorState.Failed)]
    public void A_partition_that_does_not_copy_claims_no_lag_of_zero_and_takes_no_configs(MirrorState state)
    {
        var topic = new MirroredTopic(
            "t", "a", Guid.NewGuid(), default, [new(Site.T0, state) { EndOffset = 3, SourceEndOffset = 3 }]);
        Dictionary<string, string> none = [];
        var view = new MirrorView(
            new("m", "", "a", none!, 0, false, none, [topic]),
            new Dictionary<string, TopicMetadata> { ["t"] = new("t", topic.SourceTopicId, false, []) });
        Assert.Empty(view.Followed);
        Assert.Null(MirrorStatus.Of(view.Mirror).LagRecords);
    }

    [Fact]
    public void A_compacted_partition_that_is_cut_is_copied_again() =>
        Assert.Equal([0, 0, 3], TopicRules.CutsIfCompacted([3, 3, 3], [4, 5, 3]));

    [Theory]
    [InlineData(0, true)]
    [InlineData(5, false)]
    public void A_topic_that_was_switched_empty_both_ways_loses_no_records(long end, bool isTakenOver)
    {
        var topic = new TopicMetadata("t", Guid.NewGuid(), false, [default!]);
        var copy = new MirroredTopic(
            "t", "a", topic.Id, MirrorState.Switched, [new(Site.T0, MirrorState.Switched) { SwitchOffset = 0 }]);

        var (cuts, _) = TopicRules.TakeOver(
            new("a", topic, copy with { SourceClusterId = "b" }), new("b", topic, copy), [end], reverses: true);

        Assert.Equal(isTakenOver, cuts is not null);
    }

    [Fact]
    public void A_copy_that_keeps_up_with_a_producer_is_not_promoted()
    {
        var level = new MirroredPartition(Site.T0, MirrorState.Mirroring) { EndOffset = 3, LastStableOffset = 3 };
        Assert.Contains("stop its producers", PromotionRules.Obstacle(level, sourceEnd: 3, sourceEndBefore: 2));
        Assert.Null(PromotionRules.Obstacle(level, sourceEnd: 3, sourceEndBefore: 3));
    }

    [Fact]
    public void The_configs_of_an_old_Kafka_become_those_of_today()
    {
        ConfigEntry[] source =
        [
            new("message.format.version", "2.1-IV2", ConfigSource.DynamicTopic, false, false),
            new("message.timestamp.difference.max.ms", "9", ConfigSource.Default, false, false),
            new("segment.bytes", "100", ConfigSource.DynamicTopic, false, false),
            new("segment.ms", "5", ConfigSource.StaticBroker, false, false),
        ];
        Assert.Equal(
            ["message.timestamp.after.max.ms=9", "message.timestamp.before.max.ms=9", "segment.bytes=1048576"],
            TopicRules.Configs(source, new()).Select(config => $"{config.Key}={config.Value}").Order());
    }

    [Theory]
    [InlineData("delete", true)]
    [InlineData("compact,delete", false)]
    public void A_tiered_mirror_leaves_compacted_topics_compacted(string policy, bool isTiered)
    {
        var configs = TopicRules.Configs(
            [new("cleanup.policy", policy, ConfigSource.DynamicTopic, false, false)],
            new() { Configs = new Dictionary<string, string> { ["remote.storage.enable"] = "true" } });
        Assert.Equal((policy, isTiered), (configs["cleanup.policy"], configs.ContainsKey("remote.storage.enable")));
    }

    [Theory]
    [InlineData(4, 0, true)]
    [InlineData(5, 0, false)]
    [InlineData(4, 5, false)]
    public void A_group_is_not_promoted_past_records_that_only_the_source_has(int offset, int sourceStart, bool waits)
    {
        var group = new GroupPositions(
            new("g", "", "", ""), new Dictionary<TopicAndPartition, OffsetAndMetadata> { [Site.T0] = new(offset) });
        var obstacle = PromotionRules.Obstacle(group, new() { [Site.T0] = 5 }, new() { [Site.T0] = sourceStart });
        Assert.Equal(waits, obstacle is not null);
    }

    [Fact]
    public void A_tiered_copy_of_a_topic_that_becomes_compacted_keeps_all_records()
    {
        var changes = TopicRules.Changes(
            new() { ["cleanup.policy"] = "compact", ["retention.ms"] = "5" },
            [new("remote.storage.enable", "true", ConfigSource.DynamicTopic, false, false)]);
        Assert.Equal(["retention.ms=-1", "retention.bytes=-1"], changes.Select(one => $"{one.Name}={one.Value}"));
    }

    [Fact]
    public void A_topic_that_is_taken_over_keeps_its_cleanup_policy_if_the_source_tells_none() =>
        Assert.DoesNotContain("cleanup.policy", TopicRules.RetentionOf([], new()).Keys);

    [Theory]
    [InlineData(null, 1, false, false)]
    [InlineData("Busy 0", 1, true, false)]
    [InlineData("Resting 1", 1, false, true)]
    [InlineData("Resting 1", 2, true, false)]
    [InlineData("Moved 1", 1, false, false)]
    [InlineData("Moved 1", 2, true, false)]
    public void A_note_says_whose_the_offsets_of_a_group_are_that_has_run_here(
        string? text, uint digest, bool livesAtSource, bool isMereCopy)
    {
        var note = GroupNote.Parse(text);
        Assert.Equal((livesAtSource, isMereCopy), (note.LivesAtSource(digest, true), note.IsMereCopy(digest)));
    }

    [Fact]
    public void A_loop_is_refused_and_a_topic_that_was_created_again_is_not_reversed()
    {
        var topic = new TopicMetadata("t", Guid.NewGuid(), false, [new(0, 1, 0, [1], [1], [])]);
        var copy = new MirroredTopic(
            "t", "a", topic.Id, MirrorState.Switched, [new(Site.T0, MirrorState.Switched) { SwitchOffset = 3 }]);
        Assert.Equal([3], Cuts(copy, end: 5)!);
        Assert.Null(Cuts(copy with { State = MirrorState.Mirroring }, end: 0));
        Assert.Null(Cuts(copy with { SourceTopicId = Guid.NewGuid() }, end: 5));

        long[]? Cuts(MirroredTopic there, long end) =>
            TopicRules.TakeOver(new("a", topic, null), new("b", topic, there), [end], reverses: true).Cuts;
    }

    private static string? Compare(bool sourceCompacts, bool copyCompacts, string source, string copy)
    {
        var first = new CopyComparison(sourceCompacts, copyCompacts);
        first.Compare(Log(source), Log(copy));
        var second = new CopyComparison(sourceCompacts, copyCompacts, first.LoneTombstones);
        second.Compare(Log(source), Log(copy));
        second.Finish();
        return second.Difference?.Split(',')[0];
    }

    private static List<StoredBatch> Log(string text)
    {
        List<StoredBatch> batches = [];
        var offset = 0;
        foreach (var batch in text.Split('|'))
        {
            using var builder = new RecordBatchBuilder();
            builder.Begin(baseOffset: offset);
            foreach (var (delta, record) in batch.TrimStart('!').Split(' ').Select(Encoding.ASCII.GetBytes).Index())
            {
                if (record[0] != '.')
                {
                    builder.TryAppendAt(delta, 0, record.AsSpan(..1), false, record.AsSpan(1), record.Length == 1);
                }

                offset++;
            }

            if (builder.RecordsCount > 0)
            {
                var bytes = builder.Build().ToArray();
                batches.Add(new StoredBatch(new RecordBatchView(bytes).Header, bytes, batch[0] == '!'));
            }
        }

        return batches;
    }
}
