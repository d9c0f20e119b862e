using System.Diagnostics.Metrics;
using System.Text.Json.Nodes;
using FastLog.Configs;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Snapshots;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Tests.Fakes;
using FastLog.Iceberg.Tests.Writing;
using FastLog.Iceberg.Writing;
using FastLog.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Iceberg.Tests.Catalogs;

/// <summary>A writer as a guest in a user's catalog.</summary>
public sealed class OwnersTableTests : IDisposable
{
    private const string Name = TestLake.Name, RejectedName = TestLake.RejectedName;
    private const string Time = TimePartitioning.SourceName;

    // 2024-03-01 05:00 UTC.
    private const long SomeMs = 1_709_269_200_000;

    private readonly ManualClock _clock = new();
    private readonly OwnersCatalog _owner = new();
    private readonly TestLake _lake;

    public OwnersTableTests() => _lake = new TestLake(_clock);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _lake.Dispose();

    [Theory]
    [InlineData(null, null, false, false)]
    [InlineData("glue", "111122223333", true, false)]
    [InlineData("glue", "111122223333:s3tablescatalog/lake", true, true)]
    [InlineData("s3tables", null, true, true)]
    public async Task A_new_table_gets_the_properties_and_limits_of_its_catalog(
        string? service, string? warehouse, bool hasLimit, bool isS3Tables)
    {
        var config = new RestCatalogConfig(new Uri("https://catalog.invalid"));
        var limits = CatalogLimits.Of(config with { SigV4Service = service, Warehouse = warehouse });

        var tables = (await OpenAsync(limits)).Tables;

        Assert.Null(limits.WarningAt(11_999_999));
        Assert.Equal((hasLimit, isS3Tables), (limits.WarningAt(12_000_000) is not null, limits.IsLowerCase));
        Assert.Equal(hasLimit, limits.WarningAt(1L << 40) is not null);
        Assert.All([tables.Main.Properties, tables.Rejected.Properties], properties =>
        {
            Assert.Equal("true", properties["write.metadata.delete-after-commit.enabled"]);
            Assert.Equal(
                isS3Tables ? null : "86400000", properties.GetValueOrDefault("history.expire.max-snapshot-age-ms"));
        });
    }

    [Fact]
    public async Task Near_the_limit_a_writer_slows_down_and_then_waits_for_the_owner()
    {
        var limits = new CatalogLimits(1_000_000);
        var appender = await OpenAsync(limits);
        var condition = ConditionOf(limits);
        List<int> minutes = [];
        foreach (var moreBytes in new[] { 500_000, 150_000, 200_000 })
        {
            _owner.AddHistory(Name, moreBytes);
            await FeedAsync(appender);
            condition.See(appender.Tables);
            minutes.Add(condition.CommitIntervalMs / 60_000);
        }

        Assert.Equal([1, 5, 30], minutes);
        Assert.Contains("every 30 minutes", Assert.Single(condition.Warnings));

        _owner.AddHistory(Name, 100_000);
        var refusal = await Assert.ThrowsAsync<CatalogException>(() => FeedAsync(appender));
        Assert.Contains("over 95% of the catalog's limit of 1 MB", refusal.Message);
        Assert.DoesNotContain("remove-snapshots", _owner.Actions);

        _owner.Expire(Name, snapshot => snapshot.SequenceNumber == 0);
        await appender.CommitAsync(Token);
        condition.See(appender.Tables);

        Assert.Equal(4, appender.Tables.Main.CurrentSnapshot!.TotalRecords);
        Assert.Equal(60_000, condition.CommitIntervalMs);
        Assert.Empty(condition.Warnings);
    }

    [Fact]
    public async Task A_writer_neither_loads_nor_keeps_the_history()
    {
        var appender = await OpenAsync();
        _owner.AddHistory(Name, 100_000);

        await FeedAsync(appender);
        await FeedAsync(appender);

        Assert.Equal(0, _owner.FullLoadsCount);
        Assert.Equal(2, Assert.Single(appender.Tables.Main.Snapshots).TotalRecords);
    }

    [Fact]
    public async Task Offsets_are_found_beyond_other_engines_snapshots_after_rollbacks_and_expiry()
    {
        var appender = await OpenAsync();
        await FeedAsync(appender);
        var (first, own) = (_owner.Rewrite(Name), appender.Tables.Main.CurrentSnapshot!.Id);
        _owner.Rewrite(Name);
        Assert.Equal(1, await OffsetAsync());

        await appender.CommitAsync(Token);
        var loadsCount = _owner.FullLoadsCount;
        await FeedAsync(appender);
        Assert.Equal((loadsCount, 2L), (_owner.FullLoadsCount, await OffsetAsync()));

        var newest = appender.Tables.Main.CurrentSnapshot!.Id;
        _owner.Tables[Name]["current-snapshot-id"] = first;
        Assert.Equal(1, await OffsetAsync());
        _owner.Rewrite(Name);
        var snapshots = _owner.Tables[Name]["snapshots"]!.AsArray();
        _owner.Tables[Name]["snapshots"] = snapshots.Reverse().ToJsonArray(snapshot => snapshot!.DeepClone());
        Assert.Equal(1, await OffsetAsync());

        _owner.Expire(Name, snapshot => snapshot.Id == own);
        await Assert.ThrowsAsync<InvalidDataException>(OffsetAsync);

        _owner.Tables[Name]["current-snapshot-id"] = newest;
        _owner.Rewrite(Name);
        _owner.Expire(Name, snapshot => snapshot.IsOwn);
        Assert.Equal(2, await OffsetAsync());

        // A catalog with a limit sends all snapshots at first.
        async Task<long> OffsetAsync() =>
            TableProgress.Of((await _owner.Open(new(1 << 20)).LoadAsync(Name, Token))!)!.PositionOf(0).Offset;
    }

    [Theory]
    [InlineData("hour", 474_797)]
    [InlineData("month", 650)]
    [InlineData("year", 54)]
    [InlineData(null, 0)]
    public async Task Files_follow_the_default_spec_and_the_first_may_go(string? transform, int partition)
    {
        const int Count = 2 * ManifestMerging.SimilarManifestsMin;
        var appender = await OpenAsync();
        await FeedAsync(appender);
        _owner.Repartition(Name, Time, transform is null ? [] : [transform]);

        // The first of these was buffered by day, and is read again.
        for (var commit = 0; commit <= Count; commit++)
        {
            await FeedAsync(appender);
        }

        var (table, reader) = (appender.Tables.Main, new SnapshotReader(_lake.Files));
        var manifests = await reader.ReadManifestsAsync(table, table.CurrentSnapshot, Token);
        var files = await reader.ReadDataFilesAsync(table, Token);
        Assert.Equal([19_783, .. Enumerable.Repeat(partition, Count)], files.Select(file => file.Partition));
        Assert.Equal([0, .. Enumerable.Repeat(1, manifests.Count - 1)], manifests.Select(one => one.SpecId));
        Assert.InRange(manifests.Count, 2, Count - 1);
        Assert.Equal(transform is null ? 0 : 1, manifests[^1].Partitions!.Count);

        _owner.Tables[Name]["partition-specs"]!.AsArray().RemoveAt(0);
        await FeedAsync(appender);
        var condition = ConditionOf(limits: null);
        condition.See(appender.Tables);

        Assert.Equal(Count + 2, appender.Tables.Main.CurrentSnapshot!.TotalRecords);
        Assert.Empty(condition.Warnings);
    }

    [Theory]
    [InlineData("kafka_partition", "identity")]
    [InlineData("kafka_offset", "day")]
    [InlineData(Time, "day", "bucket[4]")]
    public async Task A_default_spec_that_cannot_be_written_is_named_and_the_table_goes_on(
        string column, params string[] transforms)
    {
        var appender = await OpenAsync();
        var condition = ConditionOf(limits: null);
        _owner.Repartition(Name, column, transforms);

        await FeedAsync(appender);
        condition.See(appender.Tables);

        Assert.Equal(1, appender.Tables.Progress.Rows);
        Assert.Contains("default partition spec 1, and goes on by day", Assert.Single(condition.Warnings));
    }

    [Fact]
    public async Task A_commit_without_an_answer_is_counted_although_another_writer_has_followed()
    {
        var rowsCount = 0L;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, own) =>
        {
            if (instrument.Meter == _lake.Meter && instrument.Name == "fastlog.table.rows")
            {
                own.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, count, _, _) => rowsCount += count);
        listener.Start();
        var appender = await OpenAsync();
        _owner.LosesAnswers = true;
        await Assert.ThrowsAsync<CommitUnknownException>(() => FeedAsync(appender));
        _owner.LosesAnswers = false;
        await FeedAsync(await OpenAsync());

        await appender.CommitAsync(Token);

        Assert.Equal((2L, 2L), (rowsCount, appender.Tables.Progress.Rows));
    }

    [Fact]
    public async Task Rejected_records_are_written_by_the_first_spec_while_it_exists()
    {
        var appender = await OpenAsync(values: ValueMode.Schema);
        _owner.Repartition(RejectedName, Time, "hour");

        await FeedAsync(appender);
        await FeedAsync(appender);

        // The stored form for spec 0.
        Assert.Single(JsonNode.Parse(appender.Tables.Main.Properties[Outbox.Key])!.Items("files"));
        var (rejected, reader) = (appender.Tables.Rejected, new SnapshotReader(_lake.Files));
        var manifests = await reader.ReadManifestsAsync(rejected, rejected.CurrentSnapshot, Token);
        Assert.Equal([0, 0], manifests.Select(manifest => manifest.SpecId));
        Assert.All(await reader.ReadDataFilesAsync(rejected, Token), file => Assert.Equal(19_783, file.Partition));
    }

    [Fact]
    public async Task Rejected_records_keep_a_later_spec_on_the_way_to_their_table()
    {
        await OpenAsync(values: ValueMode.Schema);
        _owner.Repartition(RejectedName, Time, "hour");
        _owner.Tables[RejectedName]["partition-specs"]!.AsArray().RemoveAt(0);
        var dying = await OpenAsync(values: ValueMode.Schema);
        _owner.TakesCommit = name => name != RejectedName;
        await Assert.ThrowsAsync<CommitUnknownException>(() => FeedAsync(dying));
        _owner.TakesCommit = _ => true;

        // The stored form for any other spec.
        var outbox = JsonNode.Parse(dying.Tables.Main.Properties[Outbox.Key])!;
        Assert.Single(outbox["files"]!.Items("files"));

        _owner.Repartition(RejectedName, Time, "month");
        _owner.Tables[RejectedName]["partition-specs"]!.AsArray().RemoveAt(0);
        var failure = await Assert.ThrowsAsync<InvalidDataException>(() => OpenAsync(values: ValueMode.Schema));
        Assert.Contains("by hour until", failure.Message);

        _owner.Repartition(RejectedName, Time, "hour");
        _owner.Repartition(RejectedName, Time, "year");
        var rejected = (await OpenAsync(values: ValueMode.Schema)).Tables.Rejected;

        var reader = new SnapshotReader(_lake.Files);
        var manifest = Assert.Single(await reader.ReadManifestsAsync(rejected, rejected.CurrentSnapshot, Token));
        Assert.Equal(3, manifest.SpecId);
        Assert.Equal(474_797, Assert.Single(await reader.ReadDataFilesAsync(rejected, Token)).Partition);
    }

    private static Task FeedAsync(TableAppender appender) => TestLake.FeedAsync(appender, [new(0, [], SomeMs)]);

    private Task<TableAppender> OpenAsync(CatalogLimits? limits = null, ValueMode values = ValueMode.Bytes) =>
        _lake.OpenAsync(values, catalog: _owner.Open(limits));

    private WriterCondition ConditionOf(CatalogLimits? limits)
    {
        var lake = new Lake(_owner.Open(limits), _lake.Files);
        var context = new TableContext(TestLake.Table, lake, null, new(1), new(_lake.Meter, () => []), _clock);
        return new WriterCondition(context, NullLogger.Instance);
    }
}
