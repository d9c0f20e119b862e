using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Tests.Snapshots;
using FastLog.Iceberg.Upkeep;

namespace FastLog.Iceberg.Tests.Upkeep;

public sealed class TableUpkeepTests : IAsyncLifetime
{
    private const long HourMs = TimeSpan.MillisecondsPerHour;

    private NumbersTable _numbers = null!;
    private TableUpkeep _upkeep = null!;

    public async ValueTask InitializeAsync()
    {
        _numbers = await NumbersTable.CreateAsync();
        _upkeep = new TableUpkeep(_numbers.Catalog, _numbers.Files, HourMs, _numbers.Clock);
    }

    public ValueTask DisposeAsync() => default;

    [Fact]
    public async Task A_merge_is_committed_after_an_append_that_came_first()
    {
        await _numbers.AppendRowsAsync(UpkeepRules.SimilarFilesMin);
        BeforeNextCommit(() => _numbers.AppendRowsAsync(1));

        var table = await RunAfterAsync(TimeSpan.Zero);

        Assert.Equal("replace", table.CurrentSnapshot!.Operation);
        Assert.Equal(2, (await _numbers.CheckAsync(table)).Count);
    }

    [Fact]
    public async Task Two_merges_of_the_same_files_do_not_double_their_rows()
    {
        await _numbers.AppendRowsAsync(UpkeepRules.SimilarFilesMin);
        BeforeNextCommit(RunRivalAsync);

        Assert.Single(await _numbers.CheckAsync(await RunAfterAsync(TimeSpan.Zero)));
    }

    [Fact]
    public async Task A_query_outlives_the_expiry_of_its_snapshot()
    {
        var queried = await _numbers.AppendRowsAsync(2);
        await RunAfterAsync(OrphanSweep.AgeMin);
        Assert.Single((await RunAfterAsync(TimeSpan.FromHours(1))).Snapshots);

        await RunAfterAsync(OrphanSweep.Interval);
        var replaced = await _numbers.CheckAsync(queried);

        await RunAfterAsync(OrphanSweep.Interval);
        Assert.DoesNotContain(replaced, file => Exists(file.Path));
    }

    [Fact]
    public async Task Only_old_unused_files_of_this_table_are_deleted()
    {
        var table = await _numbers.AppendRowsAsync(1);
        var (orphan, pending) = (await _numbers.WriteAsync(), await _numbers.WriteAsync());
        var unfinished = $"{table.CurrentSnapshot!.ManifestList}.{Guid.NewGuid():N}.tmp";
        var ofOtherTable = TablePaths.NewDataFile(table with { Uuid = Guid.Empty }, 0, _numbers.Clock.GetUtcNow());
        foreach (var path in new[] { unfinished, ofOtherTable, $"{table.Location}/data/export.parquet" })
        {
            _numbers.Files.Contents[path] = [];
        }

        _numbers.Clock.Advance(OrphanSweep.AgeMin);
        await _numbers.WriteAsync();
        var before = _numbers.Files.Contents.Keys.ToList();

        await RunAfterAsync(TimeSpan.Zero, pending.Path);
        await RunAfterAsync(OrphanSweep.Interval, pending.Path);

        Assert.Equal([orphan.Path, unfinished], before.Where(path => !Exists(path)).Order());
    }

    [Fact]
    public async Task A_file_that_is_committed_between_two_sweeps_stays()
    {
        var late = await _numbers.WriteAsync();
        await RunAfterAsync(OrphanSweep.AgeMin);
        await _numbers.AppendAsync(late);

        await _numbers.CheckAsync(await RunAfterAsync(OrphanSweep.Interval));
    }

    [Fact]
    public async Task An_old_copy_of_the_catalog_deletes_no_later_rows()
    {
        var copy = await _numbers.AppendRowsAsync(1);
        var original = await _numbers.AppendRowsAsync(2);
        var sweep = new OrphanSweep(_numbers.Files, _numbers.Clock);
        _numbers.Clock.Advance(OrphanSweep.AgeMin);
        await sweep.RunAsync(copy, [], default);
        _numbers.Clock.Advance(OrphanSweep.Interval);

        await Assert.ThrowsAsync<InvalidDataException>(() => sweep.RunAsync(copy, [], default));

        Assert.False(await sweep.RunAsync(copy, [], default));
        await _numbers.CheckAsync(original);
    }

    [Fact]
    public async Task Nothing_is_deleted_while_a_manifest_is_missing()
    {
        var manifests = await _numbers.ManifestsOfAsync(await _numbers.AppendRowsAsync(1));
        await _numbers.Files.DeleteAsync([manifests[0].Path], default);
        var before = _numbers.Files.Contents.Count;

        await Assert.ThrowsAsync<FileNotFoundException>(() => RunAfterAsync(OrphanSweep.AgeMin));
        await Assert.ThrowsAsync<FileNotFoundException>(() => RunAfterAsync(OrphanSweep.AgeMin));

        Assert.Equal(before, _numbers.Files.Contents.Count);
    }

    [Fact]
    public async Task A_damaged_file_is_reported_and_other_partitions_are_still_merged()
    {
        var damaged = await _numbers.CheckAsync(await _numbers.AppendRowsAsync(3, day: 0));
        await _numbers.AppendRowsAsync(2, day: 1);
        _numbers.Files.Contents[damaged[1].Path] = new byte[100];

        await Assert.ThrowsAsync<InvalidDataException>(() => RunAfterAsync(UpkeepRules.PartitionIdleTime));

        Assert.Equal(4, (await RunAfterAsync(TimeSpan.Zero)).CurrentSnapshot!.FindCount("total-data-files"));
    }

    [Theory]
    [InlineData(7, 10, 0, 0)]
    [InlineData(7, 10, 60, 7)]
    [InlineData(1, 10, 60, 0)]
    [InlineData(300, 10, 0, 256)]
    [InlineData(8, 10_000, 0, 3)]
    [InlineData(8, 20_000, 60, 0)]
    public async Task Merges_are_worth_their_cost_and_bounded(int count, int sizeKiB, int idleMinutes, int merged)
    {
        var (table, now) = (await _numbers.LoadAsync(), _numbers.Clock.GetUtcNow());
        var files = Enumerable.Range(0, count)
            .Select(_ => new DataFile(TablePaths.NewDataFile(table, 0, now), 0, 1, sizeKiB * 1024, []));

        Assert.Equal(merged, UpkeepRules.ChooseMerge(files, now.AddMinutes(idleMinutes)).Count);
    }

    [Theory]
    [InlineData(null, 1, 0, 100)]
    [InlineData(null, 1000, 0, 5)]
    [InlineData(HourMs, 1, 0, 150)]
    [InlineData(HourMs, 1000, 0, 5)]
    [InlineData(24 * HourMs, 1000, 0, 88)]
    [InlineData(long.MaxValue, 1000, 0, 150)]
    [InlineData(0L, 1, 0, 1)]
    [InlineData(HourMs, 1, 100_000, 49)]
    public async Task Snapshots_expire_by_age_and_by_size(
        long? retentionMs, int intervalSeconds, int extraBytes, int kept)
    {
        var summary = new Dictionary<string, string> { ["fastlog.extra"] = new('x', extraBytes) };
        var table = await _numbers.AppendAsync();
        var change = TableChange.Of(table);
        var snapshot = table.CurrentSnapshot!;
        for (var id = 2; id <= 150; id++)
        {
            _numbers.Clock.Advance(TimeSpan.FromSeconds(intervalSeconds));
            snapshot = new Snapshot(id, snapshot.Id, id, _numbers.Clock.NowMs, snapshot.ManifestList, summary, 0);
            change = change with { Updates = change.WithSnapshot(snapshot).Updates };
        }

        await _numbers.CommitAsync(change);
        _upkeep = new TableUpkeep(_numbers.Catalog, _numbers.Files, retentionMs, _numbers.Clock);

        table = await RunAfterAsync(TimeSpan.Zero);

        Assert.Equal(Enumerable.Range(151 - kept, kept), table.Snapshots.Select(one => (int)one.SequenceNumber));
        Assert.Equal(extraBytes > 0, _upkeep.HasExpiredEarly);
    }

    [Fact]
    public async Task Old_metadata_files_go_in_the_second_sweep_unless_another_cluster_has_gone_further()
    {
        var sweep = new VersionSweep(_numbers.Files, _numbers.Clock);
        var sweepOfCopy = new VersionSweep(_numbers.Files, _numbers.Clock);
        var copy = await _numbers.AppendRowsAsync(15);
        var early = await _numbers.AppendRowsAsync(2);
        await sweep.RunAsync(early, default);
        await sweepOfCopy.RunAsync(copy, default);
        var late = await _numbers.AppendRowsAsync(13);
        await sweep.RunAsync(late, default);
        _numbers.Clock.Advance(VersionSweep.Interval);
        await sweepOfCopy.RunAsync(copy, default);
        Assert.Equal(Enumerable.Range(0, 31), Versions());

        await sweep.RunAsync(late, default);
        Assert.Equal(Enumerable.Range(17, 14), Versions());

        _numbers.Clock.Advance(VersionSweep.Interval);
        await sweep.RunAsync(late, default);
        Assert.Equal(Enumerable.Range(20, TableChange.MetadataLogEntriesMax + 1), Versions());
        await _numbers.CheckAsync(late);

        IEnumerable<int> Versions() =>
            _numbers.Files.Contents.Keys.Select(path => (int?)TablePaths.VersionOf(late, path)).OfType<int>().Order();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Every_row_stays_through_races_and_lost_answers_and_no_garbage_is_left(int seed)
    {
        var random = new Random(seed);
        _numbers.Catalog.BeforeCommit = _numbers.Catalog.AfterCommit = _ => random.Next(12) switch
        {
            0 => Task.FromException(new CommitUnknownException("The connection was lost.")),
            1 => RunRivalAsync(),
            2 => _numbers.AddColumnAsync(),
            3 or 4 => _numbers.AppendRowsAsync(1, day: random.Next(3)),
            _ => Task.CompletedTask,
        };
        for (var step = 0; step < 15; step++)
        {
            await _numbers.AppendRowsAsync(random.Next(1, 5), day: random.Next(3));
            var failure = await Record.ExceptionAsync(() => RunAfterAsync(TimeSpan.FromHours(random.Next(8))));
            Assert.True(failure is null or CommitUnknownException, $"{failure}");
            await _numbers.CheckAsync(await _numbers.LoadAsync());
        }

        _numbers.Catalog.BeforeCommit = _numbers.Catalog.AfterCommit = null;
        for (var day = 0; day < 4; day++)
        {
            await RunAfterAsync(OrphanSweep.AgeMin);
        }

        var table = await _numbers.LoadAsync();
        var dataFiles = await _numbers.CheckAsync(table);
        Assert.Equal(_numbers.RowCount, table.CurrentSnapshot!.TotalRecords);
        Assert.Distinct(dataFiles.Select(file => file.Partition));
        Assert.Equal(TableChange.MetadataLogEntriesMax, table.MetadataLog.Count);
        string[] used =
        [
            table.MetadataLocation!,
            Assert.Single(table.Snapshots).ManifestList,
            .. table.MetadataLog.Select(entry => entry.Path),
            .. (await _numbers.ManifestsOfAsync(table)).Select(manifest => manifest.Path),
            .. dataFiles.Select(file => file.Path),
        ];
        Assert.Equal(used.Order(), _numbers.Files.Contents.Keys.Order());
    }

    private bool Exists(string path) => _numbers.Files.Contents.ContainsKey(path);

    private void BeforeNextCommit(Func<Task> action) => _numbers.Catalog.BeforeCommit = _ =>
    {
        _numbers.Catalog.BeforeCommit = null;
        return action();
    };

    private Task RunRivalAsync() =>
        new TableUpkeep(_numbers.Catalog.Own, _numbers.Files, HourMs, _numbers.Clock)
            .RunAsync(NumbersTable.Name, [], default);

    private async Task<TableMetadata> RunAfterAsync(TimeSpan pause, params string[] pendingFiles)
    {
        _numbers.Clock.Advance(pause);
        for (var runs = 0; await _upkeep.RunAsync(NumbersTable.Name, pendingFiles, default); runs++)
        {
            Assert.True(runs < 20, "The upkeep does not come to an end.");
        }

        return await _numbers.LoadAsync();
    }
}
