using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Snapshots;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Status;
using FastLog.Iceberg.Upkeep;
using FastLog.Iceberg.Writing;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.Writing;

public sealed class TableAppenderTests : IDisposable
{
    private readonly ManualClock _clock = new();
    private readonly TestLake _lake;

    public TableAppenderTests() => _lake = new TestLake(_clock);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _lake.Dispose();

    [Fact]
    public async Task Columns_follow_the_schemas_and_what_does_not_fit_goes_to_the_second_table()
    {
        await CommitAsync(
            await _lake.OpenAsync(ValueMode.Schema),
            new(0, TestLake.Narrow),
            new(1, TestLake.Unfit),
            new(2, TestLake.Wide),
            new(3, TestLake.Wide[..^1]),
            new(4, null),
            new(5, TestLake.Narrow, long.MaxValue));

        var rows = await _lake.RowsAsync();
        var rejected = await _lake.RowsAsync(TestLake.RejectedName);
        Assert.Equal(
            ["0 False 1 ", "2 False 1 2", "4 True  "],
            rows.Select(row => $"{row["kafka_offset"]} {row["kafka_tombstone"]} {row["a"]} {row["b"]}"));
        Assert.Equal(
            [TestLake.Unfit, TestLake.Wide[..^1], TestLake.Narrow], rejected.Select(row => (byte[])row["value"]!));
        Assert.Contains($"{long.MaxValue}", (string)rejected[2]["reason"]!);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 0)]
    public async Task Columns_that_the_catalog_refuses_reject_their_records_unless_it_was_a_race(bool isRace, int count)
    {
        var appender = await _lake.OpenAsync(ValueMode.Schema);
        await CommitAsync(appender, new TestRecord(0, TestLake.Narrow));
        _lake.Catalog.BeforeCommit = async _ =>
        {
            _lake.Catalog.BeforeCommit = null;
            if (isRace)
            {
                await TestLake.AppendAsync(await _lake.OpenAsync(ValueMode.Schema), 1, new(0, TestLake.Wide));
            }

            throw new CommitRefusedException("too wide");
        };

        await CommitAsync(appender, new(1, TestLake.Wide), new(2, TestLake.Narrow), new(3, TestLake.Wide));

        var rejected = await _lake.RowsAsync(TestLake.RejectedName);
        Assert.Equal((4 - count, count), ((await _lake.RowsAsync()).Count, rejected.Count));
        Assert.All(rejected, row => Assert.EndsWith("too wide", (string)row["reason"]!));
    }

    [Fact]
    public async Task The_next_writer_delivers_the_rejected_records_of_one_that_died()
    {
        var dying = await _lake.OpenAsync(ValueMode.Schema);
        _lake.Catalog.AfterCommit = _ => throw new CommitUnknownException("killed");
        await Assert.ThrowsAsync<CommitUnknownException>(() => CommitAsync(dying, new TestRecord(0, [])));
        _lake.Catalog.AfterCommit = null;
        Assert.Empty(await _lake.PlacesAsync(TestLake.RejectedName));

        await _lake.OpenAsync(ValueMode.Schema);
        await _lake.OpenAsync(ValueMode.Schema);

        Assert.Equal([(0, 0L)], await _lake.PlacesAsync(TestLake.RejectedName));
    }

    [Fact]
    public async Task A_backfill_of_many_days_and_partitions_stays_within_its_memory()
    {
        const int MemoryBytes = 1 << 20, ValueBytes = 2_000, Count = 1_000;
        var appender = await _lake.OpenAsync(memoryBytes: MemoryBytes);
        for (var i = 0; i < Count; i++)
        {
            await TestLake.AppendAsync(appender, i, new(0, new byte[ValueBytes], i % 10 * TimeSpan.MillisecondsPerDay));
        }

        var stored = _lake.Files.Contents.Where(file => file.Key.EndsWith(".parquet", StringComparison.Ordinal))
            .Sum(file => Columns.ParquetRows.Read(file.Value, appender.Tables.Main.Schema).Count);
        await appender.CommitAsync(Token);

        Assert.InRange((Count - stored) * ValueBytes, 0, MemoryBytes / 2);
        Assert.Equal(Enumerable.Range(0, Count).Select(i => (i, 0L)), await _lake.PlacesAsync());
    }

    [Fact]
    public async Task Appending_to_a_warm_buffer_allocates_nothing()
    {
        var appender = await _lake.OpenAsync(ValueMode.Schema, memoryBytes: 1 << 28);
        var record = new TestRecord(0, TestLake.Narrow);
        var offset = 5_000;
        await CommitAsync(appender, [.. Enumerable.Range(0, offset).Select(i => record with { Offset = i })]);

        Assert.Equal(0, Allocations.OfSteadyState(() => Assert.True(Append())));

        bool Append() => appender.TryAppend(0, 0, record.View with { Offset = offset++ });
    }

    [Fact]
    public async Task Files_that_upkeep_may_have_deleted_are_not_committed()
    {
        var appender = await _lake.OpenAsync();
        _lake.Catalog.BeforeCommit = _ => throw new CatalogException("down");
        await Assert.ThrowsAsync<CatalogException>(() => CommitAsync(appender, new TestRecord(0, [])));
        _lake.Catalog.BeforeCommit = null;
        _clock.Advance(TableUpkeep.UncommittedAgeMax);

        await appender.CommitAsync(Token);

        Assert.Empty(await _lake.PlacesAsync());
        Assert.Equal(0, appender.Advance.PositionOf(0).Offset);
    }

    [Fact]
    public async Task A_truncation_does_not_let_a_stale_writer_commit()
    {
        var writer = await _lake.OpenAsync();
        await CommitAsync(writer, new TestRecord(0, []));
        var stale = await _lake.OpenAsync();
        await CommitAsync(writer, new TestRecord(1, []));
        writer.Advance.Jump(0, stale.Advance.PositionOf(0), nowMs: 7);
        await writer.CommitAsync(Token);

        await CommitAsync(stale, new TestRecord(1, []));

        Assert.Equal([(0, 0L), (0, 1L)], await _lake.PlacesAsync());
        Assert.Equal([new TableGap(0, 1, 2, GapCause.Truncated, 7)], stale.Tables.Progress.Gaps);
    }

    [Fact]
    public async Task A_recreated_topic_starts_at_zero_and_the_old_one_never_returns()
    {
        var old = await _lake.OpenAsync();
        await CommitAsync(old, new TestRecord(0, []));

        var next = await _lake.OpenAsync(source: TestLake.Source with { TopicId = "second" });
        await CommitAsync(next, new TestRecord(0, []));

        await Assert.ThrowsAsync<InvalidDataException>(() => CommitAsync(old, new TestRecord(1, [])));
        await Assert.ThrowsAsync<InvalidDataException>(() => _lake.OpenAsync());
        Assert.Equal(["first", "second"], (await _lake.RowsAsync()).Select(row => $"{row["kafka_topic_id"]}").Order());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restored_topic_goes_on_where_the_table_left_it(bool hasOtherBetween)
    {
        var old = await _lake.OpenAsync();
        await CommitAsync(old, new TestRecord(0, []), new TestRecord(1, []));
        if (hasOtherBetween)
        {
            var other = await _lake.OpenAsync(source: TestLake.Source with { TopicId = "other" });
            await CommitAsync(other, new TestRecord(0, []));
        }

        // The table never saw the topic between its two restores.
        var restored = await _lake.OpenAsync(
            source: TestLake.Source with { TopicId = "third", FormerTopicIds = ["first", "second"] });

        Assert.Equal(2, restored.Advance.PositionOf(0).Offset);
        Assert.Equal(hasOtherBetween ? "other" : null, restored.Tables.Progress.Gaps.SingleOrDefault()?.TopicId);
        await Assert.ThrowsAsync<InvalidDataException>(() => CommitAsync(old, new TestRecord(2, [])));
        await Assert.ThrowsAsync<InvalidDataException>(() => _lake.OpenAsync());
    }

    [Fact]
    public async Task A_table_that_has_left_a_topic_without_keeping_its_offsets_refuses_its_restore()
    {
        // As release 0.9.0 stored it after a topic was created again.
        await _lake.OpenAsync(source: TestLake.Source with { TopicId = "other", FormerTopicIds = ["first"] });

        var refusal = await Assert.ThrowsAsync<InvalidDataException>(
            () => _lake.OpenAsync(source: TestLake.Source with { TopicId = "second", FormerTopicIds = ["first"] }));

        Assert.Contains("was restored", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_table_keeps_the_offsets_of_its_last_topics_and_refuses_the_restore_of_an_older_one()
    {
        await CommitAsync(await _lake.OpenAsync(), new TestRecord(0, []));
        for (var count = 0; count < 17; count++)
        {
            var other = await _lake.OpenAsync(source: TestLake.Source with { TopicId = $"{count}" });
            await CommitAsync(other, new TestRecord(0, []));
        }

        var refusal = await Assert.ThrowsAsync<InvalidDataException>(
            () => _lake.OpenAsync(source: TestLake.Source with { TopicId = "back", FormerTopicIds = ["first"] }));
        var restored = await _lake.OpenAsync(source: TestLake.Source with { TopicId = "too", FormerTopicIds = ["0"] });

        Assert.Contains("was restored", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("forgotten", restored.Tables.Main.Properties["fastlog.progress.first"]);
        Assert.Equal(1, restored.Advance.PositionOf(0).Offset);
    }

    [Fact]
    public async Task A_table_refuses_another_cluster_topic_or_kind_of_values()
    {
        await _lake.OpenAsync();

        await Assert.ThrowsAsync<InvalidDataException>(() => _lake.OpenAsync(ValueMode.Schema));
        foreach (var other in new[] { TestLake.Source with { ClusterId = "b" }, TestLake.Source with { Topic = "b" } })
        {
            await Assert.ThrowsAsync<InvalidDataException>(() => _lake.OpenAsync(source: other));
        }
    }

    [Fact]
    public async Task Positions_follow_a_rollback_and_outlive_the_upkeep_of_another_engine()
    {
        var appender = await _lake.OpenAsync();
        await CommitAsync(appender, new TestRecord(0, []));
        var change = await new SnapshotWriter(_lake.Files, _clock)
            .AppendAsync(appender.Tables.Main, [], new Dictionary<string, string>(), Token);
        var foreign = change.AddedSnapshot!;
        var compacted = await _lake.Catalog.CommitAsync(TestLake.Name, change, Token);
        await CommitAsync(appender, new TestRecord(1, []));
        var rolledBack = appender.Tables.Main with { CurrentSnapshotId = foreign.Id };

        Assert.Equal(2, OffsetOf(appender.Tables.Main));
        Assert.Equal(1, OffsetOf(rolledBack));
        Assert.Equal(1, OffsetOf(compacted with { Snapshots = [foreign] }));
        Assert.Throws<InvalidDataException>(() => OffsetOf(rolledBack with { Snapshots = [foreign] }));

        static long OffsetOf(TableMetadata table) => TableProgress.Of(table)!.PositionOf(0).Offset;
    }

    private static async Task CommitAsync(TableAppender appender, params TestRecord[] records)
    {
        foreach (var record in records)
        {
            await TestLake.AppendAsync(appender, 0, record);
        }

        await appender.CommitAsync(Token);
    }
}
