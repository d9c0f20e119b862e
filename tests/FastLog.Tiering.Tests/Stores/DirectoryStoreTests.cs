using FastLog.Storage;
using FastLog.Testing.Disk;
using FastLog.Tiering.Stores;
using static FastLog.Tiering.Tests.Stores.StoreStand;

namespace FastLog.Tiering.Tests.Stores;

[Trait("Speed", "Slow")]
public sealed class DirectoryStoreTests : IDisposable
{
    private const string Root = "/share";

    private readonly ScratchDirectory _directory = new(isInMemory: true);

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_power_cut_leaves_an_object_whole_or_a_leftover_that_is_listed()
    {
        var (bytes, leftoversCount, isStored) = (BytesOf(10_000), 0, false);
        for (var steps = 1; !isStored; steps++)
        {
            foreach (var survival in new[] { 0, 0.5, 1 })
            {
                var (files, store) = Simulated();
                files.StepsToCrash = steps;
                isStored = await Record.ExceptionAsync(() => store.PutAsync("t/0/a", bytes, None)) is null;
                files.StepsToCrash = -1;
                files.Crash(survival);

                store = new DirectoryStore(Root, files);
                var names = await ListAllAsync(store);
                Assert.All(names, name => Assert.StartsWith("t/0/a", name));
                if (isStored || names.Contains("t/0/a"))
                {
                    Assert.Equal(bytes, await store.GetAsync("t/0/a", None));
                }

                leftoversCount += names.Count(name => name != "t/0/a");
                await store.DeleteAsync(names, None);
                files.Crash(survival: 0);
                Assert.Empty(await ListAllAsync(store));
            }
        }

        Assert.NotEqual(0, leftoversCount);
    }

    [Fact]
    public async Task A_write_to_a_full_disk_gives_its_room_back()
    {
        var (files, store) = Simulated();
        files.CapacityBytes = 5000;

        await Assert.ThrowsAsync<DiskException>(() => store.PutAsync("t/0/a", BytesOf(10_000), None));

        Assert.Empty(await ListAllAsync(store));
    }

    [Fact]
    public async Task A_share_that_hangs_holds_neither_the_caller_nor_a_thread_of_the_pool()
    {
        var (files, store) = Simulated();
        var (hanging, answer) = (new TaskCompletionSource<Thread>(), new TaskCompletionSource());
        files.OnSyncing = _ =>
        {
            hanging.TrySetResult(Thread.CurrentThread);
            answer.Task.Wait();
        };
        using var givingUp = new CancellationTokenSource();
        var writing = store.PutAsync("t/0/a", BytesOf(10), givingUp.Token);
        await Wait.UntilAsync(() => hanging.Task.IsCompleted);
        Assert.False((await hanging.Task).IsThreadPoolThread);

        await givingUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => writing);

        answer.SetResult();
        await Wait.UntilAsync(async () => await ListAllAsync(store) is []);
    }

    [Fact]
    public async Task A_missing_root_is_not_made()
    {
        var root = Path.Combine(_directory.Path, "missing");

        await AssertAllFailAsync(new DirectoryStore(root, new PosixFileSystem()), $"{root} does not exist");

        Assert.False(Directory.Exists(root));
    }

    [Fact]
    public async Task A_share_that_is_not_mounted_is_neither_filled_nor_read_as_empty()
    {
        var root = Directory.CreateDirectory(Path.Combine(_directory.Path, "share")).FullName;
        var running = new DirectoryStore(root, new PosixFileSystem());
        await running.PutAsync("t/0/a", BytesOf(10), None);
        Directory.Move(root, root + "-away");
        Directory.CreateDirectory(root);
        var restarted = new DirectoryStore(root, new PosixFileSystem(), holdsHistory: () => true);

        await AssertAllFailAsync(running, "Mount the share");
        await AssertAllFailAsync(restarted, "Mount the share");

        Directory.Delete(root, recursive: false);
        Directory.Move(root + "-away", root);
        Assert.Equal(["t/0/a"], await ListAllAsync(running));
        Assert.Equal(["t/0/a"], await ListAllAsync(restarted));
    }

    [Fact]
    public async Task Folders_go_with_their_last_object_while_another_broker_writes()
    {
        await Task.WhenAll(ChurnAsync("t/0/a"), ChurnAsync("t/1/a"));

        Assert.EndsWith(DirectoryStore.MarkName, Assert.Single(Directory.GetFileSystemEntries(_directory.Path)));

        async Task ChurnAsync(string name)
        {
            var store = new DirectoryStore(_directory.Path, new PosixFileSystem());
            for (var round = 0; round < 100; round++)
            {
                await store.PutAsync(name, BytesOf(round), None);
                Assert.Equal(BytesOf(round), await store.GetAsync(name, None));
                await store.DeleteAsync([name], None);
            }
        }
    }

    [Fact]
    public async Task A_large_folder_is_read_a_few_times_and_not_once_for_each_thousand_names()
    {
        var (files, store) = Simulated();
        files.CreateDirectory($"{Root}/t");
        string[] names = [.. Enumerable.Range(0, 20_000).Select(number => $"t/{number:D5}")];
        foreach (var name in names.Append("t/.nfs0001"))
        {
            files.Open($"{Root}/{name}", FileOpenMode.OpenOrCreate).Dispose();
        }

        var pages = await store.ListPagesAsync("t/", None).ToListAsync();

        Assert.Equal(names, pages.SelectMany(page => page));
        Assert.Equal(4, pages.Count);
    }

    [Fact]
    public async Task No_name_leads_out_of_the_root()
    {
        var (files, store) = Simulated();
        files.WriteAll("/outside", [1]);

        await Assert.ThrowsAsync<IOException>(() => store.GetAsync("../outside", None));
        await Assert.ThrowsAsync<IOException>(() => store.DeleteAsync(["t/../../outside"], None));

        Assert.True(files.FileExists("/outside"));
    }

    private static (SimulatedFileSystem Files, DirectoryStore Store) Simulated()
    {
        var files = new SimulatedFileSystem(seed: 1);
        files.CreateDirectory(Root);
        files.SyncDirectory("/");
        return (files, new DirectoryStore(Root, files));
    }

    private static Task AssertAllFailAsync(DirectoryStore store, string expected) => Assert.AllAsync(
        new Func<Task>[]
        {
            () => store.PutAsync("t/0/b", BytesOf(10), None),
            () => store.GetAsync("t/0/a", None),
            () => store.ReadAsync("t/0/a", 0, new byte[1], None),
            () => store.ListAsync("", null, None),
            () => store.DeleteAsync(["t/0/a"], None),
        },
        async request => Assert.Contains(expected, (await Assert.ThrowsAsync<IOException>(request)).Message));
}
