using FastLog.Iceberg.Administration;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Tests.Catalogs;
using FastLog.Iceberg.Tests.Fakes;
using FastLog.Iceberg.Upkeep;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.Upkeep;

public sealed class DroppedTablesTests
{
    private const string Name = SmallTable.Name;

    private readonly ManualClock _clock = new();
    private readonly MemoryFiles _files = new();
    private readonly MemoryLedgerLog _log = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private TableLedger Ledger => field ??= new(_log);

    private OwnCatalog Catalog => field ??= new(Ledger, _files, MemoryCatalog.Folder, _clock);

    [Fact]
    public async Task Without_a_worker_a_drop_still_leaves_an_earlier_release_no_pointer_to_follow()
    {
        await Catalog.CreateAsync(Name, SmallTable.New, Token);
        using var stop = new CancellationTokenSource();

        var dropping = new TableAdmin(Ledger, _clock).DropAsync(Name, stop.Token);

        await Wait.UntilAsync(async () =>
            await Ledger.ReadAsync(Token) is { Drops.Count: 1 } state && !state.ObsoletePointersOf(Name).Any());
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => dropping);
    }

    [Fact]
    public async Task A_late_commit_neither_revives_a_dropped_table_nor_harms_its_successor()
    {
        var old = await Catalog.CreateAsync(Name, SmallTable.New, Token);
        var (foreign, successor) = ($"{old.Location}/data/notes.txt", old);
        _files.Contents[foreign] = [];
        _files.BeforeWrite = async _ =>
        {
            _files.BeforeWrite = null;
            await Ledger.PutAsync(new TableDrop(Name, old.Location), Token);
            Assert.Empty(await Catalog.ListAsync(Token));
            await SweepAsync();
            Assert.Equal([foreign], _files.Contents.Keys);
            successor = await Catalog.CreateAsync(Name, SmallTable.New, Token);
        };

        await Assert.ThrowsAnyAsync<IOException>(() => Catalog.CommitAsync(Name, SmallTable.Mark(old, "m"), Token));
        _clock.Advance(TableUpkeep.UncommittedAgeMax);
        await SweepAsync();

        Assert.Equal(successor.Uuid, (await Catalog.LoadAsync(Name, Token))!.Uuid);
        Assert.Equal(new[] { foreign, successor.MetadataLocation }.Order(), _files.Contents.Keys.Order());
        Assert.Equal(1, _log.Compact());
    }

    [Fact]
    public async Task Only_the_folder_of_the_named_table_in_this_warehouse_is_emptied()
    {
        var kept = await Catalog.CreateAsync(Name, SmallTable.New, Token);
        var elsewhere =
            await new OwnCatalog(Ledger, _files, "s3://lake/other", _clock).CreateAsync("b", SmallTable.New, Token);
        await Ledger.PutAsync(new TableDrop("a", kept.Location), Token);
        await Ledger.PutAsync(new TableDrop("b", elsewhere.Location), Token);
        await Ledger.PutAsync(new TableDrop(Name, MemoryCatalog.Folder), Token);

        await SweepAsync();

        Assert.Equal(2, _files.Contents.Count);
        Assert.Equal([Name], await Catalog.ListAsync(Token));
    }

    [Fact]
    public async Task A_table_under_the_former_spelling_of_the_warehouse_goes_on_and_can_be_dropped()
    {
        var old = await Catalog.CreateAsync(Name, SmallTable.New, Token);
        var catalog = new OwnCatalog(Ledger, _files, "s3a://lake/fastlog", _clock)
        {
            FormerFolder = MemoryCatalog.Folder,
        };

        Assert.Equal(old.Location, (await catalog.CommitAsync(Name, SmallTable.Mark(old, "m"), Token)).Location);
        Assert.True(catalog.IsFolderOf(Name, old.Location));
        Assert.StartsWith("s3a://", (await catalog.CreateAsync("b", SmallTable.New, Token)).Location);
    }

    private async Task SweepAsync() =>
        await new DroppedTables(Ledger, Catalog, _files, _clock).DeleteAsync(await Ledger.ReadAsync(Token), Token);
}
