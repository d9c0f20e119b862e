using System.Collections.Concurrent;
using FastLog.Metadata.Images;
using FastLog.Records;
using FastLog.Testing.Stores;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Stores;
using static FastLog.Tiering.Tests.Stores.StoreStand;

namespace FastLog.Tiering.Tests.Stores;

/// <summary>What <see cref="IObjectStore"/> promises, of every store, also of one that throttles.</summary>
[Collection(nameof(StoreStand))]
public sealed class StoreContractTests(SharedMinio minio, AzuriteServer azurite) : IAsyncDisposable
{
    private readonly ScratchDirectory _directory = new(isInMemory: true);
    private readonly ManualClock _clock = new();
    private StoreProxy? _proxy;

    public static TheoryData<string> Kinds => ["file", "s3", "azure", "throttled s3", "throttled azure"];

    public async ValueTask DisposeAsync()
    {
        await (_proxy?.DisposeAsync() ?? ValueTask.CompletedTask);
        _directory.Dispose();
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task A_large_object_may_come_in_one_part(string kind)
    {
        using var store = await OpenAsync(kind);
        var (bytes, end) = (BytesOf(4_200_000), new byte[10_000]);

        await store.PutAsync("t/0/a.log", bytes, None);
        await store.ReadAsync("t/0/a.log", bytes.Length - end.Length, end, None);

        Assert.Equal(bytes[^end.Length..], end);
    }

    // S3 gets these parts again only if it throttles within the second that the body waits for its consent.
    [Theory, InlineData("file"), InlineData("s3"), InlineData("azure"), InlineData("throttled azure")]
    public async Task An_object_is_read_whole_and_in_ranges(string kind)
    {
        using var store = await OpenAsync(kind);
        var bytes = BytesOf(3_000_000);

        // Every part lies in the same memory.
        var (buffer, parts) = (new byte[700_001], new Queue<byte[]>(bytes.Chunk(700_001)));
        await store.PutAsync("t/0/a.log", bytes.Length, Crc32C.Compute(bytes), NextAsync, None);

        Assert.Equal(bytes, await store.GetAsync("t/0/a.log", None));
        foreach (var (position, count) in new[] { (0, 1), (0, bytes.Length), (12_345, 2_000_000), (2_999_999, 1) })
        {
            var range = new byte[count];
            await store.ReadAsync("t/0/a.log", position, range, None);
            Assert.True(bytes.AsSpan(position, count).SequenceEqual(range));
        }

        async Task<ReadOnlyMemory<byte>> NextAsync()
        {
            await Task.Yield();
            var part = parts.Dequeue();
            part.CopyTo(buffer, 0);
            return buffer.AsMemory(0, part.Length);
        }
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task Bytes_that_change_on_their_way_are_refused_and_leave_no_object(string kind)
    {
        using var store = await OpenAsync(kind);

        await AssertChangeIsRefusedAsync(store);
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task An_object_may_be_empty_and_may_be_written_again(string kind)
    {
        using var store = await OpenAsync(kind);

        await store.PutAsync("t/0/a.start", ReadOnlyMemory<byte>.Empty, None);
        await store.PutAsync("t/0/a.start", ReadOnlyMemory<byte>.Empty, None);

        Assert.Empty(await store.GetAsync("t/0/a.start", None));
        Assert.Equal(["t/0/a.start"], await ListAllAsync(store));
    }

    [Theory, MemberData(nameof(Kinds))]
    [Trait("Speed", "Slow")]
    public async Task A_missing_object_is_told_from_a_short_one(string kind)
    {
        using var store = await OpenAsync(kind);
        await store.PutAsync("t/0/a", BytesOf(100), None);

        await Assert.ThrowsAsync<FileNotFoundException>(() => store.GetAsync("t/0/b", None));
        await Assert.ThrowsAsync<FileNotFoundException>(() => store.ReadAsync("u/0/a", 0, new byte[1], None));
        foreach (var position in new[] { 91, 100, 5000 })
        {
            var failure = await Assert.ThrowsAsync<UnreadableObjectException>(
                () => store.ReadAsync("t/0/a", position, new byte[10], None));
            Assert.Contains("is shorter than", failure.Message);
        }
    }

    [Theory, InlineData("file"), InlineData("s3"), InlineData("azure")]
    public async Task What_a_part_throws_is_thrown_on_and_leaves_no_object(string kind)
    {
        using var store = await OpenAsync(kind);
        var (calls, damage) = (0, new InvalidDataException("damaged"));

        var failure = await Assert.ThrowsAsync<InvalidDataException>(() => store.PutAsync(
            "t/0/a",
            200_000,
            crc: 0,
            () => calls++ == 0 ? Task.FromResult<ReadOnlyMemory<byte>>(new byte[100_000]) : throw damage,
            None));

        Assert.Same(damage, failure);
        Assert.Empty(await ListAllAsync(store));
    }

    [Theory, InlineData("file"), InlineData("s3"), InlineData("azure")]
    public async Task A_write_that_is_given_up_leaves_no_object(string kind)
    {
        using var store = await OpenAsync(kind);
        using var givingUp = new CancellationTokenSource();
        var calls = 0;

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => store.PutAsync("t/0/a", 300_000, crc: 0, NextAsync, givingUp.Token));

        await Wait.UntilAsync(async () => await ListAllAsync(store) is []);
        await Assert.ThrowsAsync<FileNotFoundException>(() => store.GetAsync("t/0/a", None));
        Assert.Equal(2, calls);

        async Task<ReadOnlyMemory<byte>> NextAsync()
        {
            if (++calls == 2)
            {
                await givingUp.CancelAsync();
            }

            return new byte[100_000];
        }
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task Names_are_listed_in_ordinal_order_by_prefix_and_behind_a_name(string kind)
    {
        using var store = await OpenAsync(kind);
        Assert.Empty(await store.ListAsync("", null, None));
        string[] names = ["T/0/a", "t-1/0/a", "t.x", "t/1/a", "t/1/a.log", "t/1/b", "t/10/a", "t/2/a", "t_/0/a"];
        foreach (var name in names.Reverse())
        {
            await store.PutAsync(name, BytesOf(1), None);
        }

        Assert.Equal(names, await ListAllAsync(store));
        Assert.Equal(names[3..6], await ListAllAsync(store, "t/1/"));
        Assert.Equal(names[3..7], await ListAllAsync(store, "t/1"));
        Assert.Equal(names[3..5], await ListAllAsync(store, "t/1/a"));
        Assert.Equal(names[4..8], await store.ListAsync("t/", "t/1/a", None));
        Assert.Equal(names[5..], await store.ListAsync("", "t/1/a0", None));
        Assert.Empty(await ListAllAsync(store, "u/0/"));
    }

    [Theory, InlineData("file"), InlineData("s3"), InlineData("azure")]
    [Trait("Speed", "Slow")]
    public async Task More_objects_than_a_page_holds_are_listed_and_deleted(string kind)
    {
        using var store = await OpenAsync(kind);
        string[] names = [.. Enumerable.Range(0, 1010).Select(number => $"t/{number / 600}/{number:D5}")];
        await Parallel.ForEachAsync(names, async (name, _) => await store.PutAsync(name, BytesOf(0), None));

        Assert.Equal(names, await ListAllAsync(store));
        var page = await store.ListAsync("t/", null, None);
        await store.DeleteAsync(page, None);

        Assert.Equal(names[1000..], await ListAllAsync(store));
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task Deleting_what_is_not_there_is_no_failure(string kind)
    {
        using var store = await OpenAsync(kind);
        await store.PutAsync("t/0/a", BytesOf(1), None);
        await store.PutAsync("t/0/b", BytesOf(1), None);

        await store.DeleteAsync([], None);
        await store.DeleteAsync(["t/0/a", "t/0/c", "u/0/a"], None);

        Assert.Equal(["t/0/b"], await ListAllAsync(store));
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task A_topic_with_the_longest_name_has_a_folder(string kind)
    {
        using var store = await OpenAsync(kind);
        var names = new ObjectNames(new RemoteFolder(Guid.NewGuid(), new string('t', 249)), Partition: 0);

        await store.PutAsync(names.OfStart(7), BytesOf(0), None);

        Assert.Equal([names.OfStart(7)], await ListAllAsync(store, names.Prefix));
    }

    [Theory]
    [InlineData("throttled s3", "Retry-After: 6")]
    [InlineData("throttled azure", "Retry-After: 6")]
    [InlineData("throttled s3", "Retry-After: Tue, 14 Nov 2023 22:13:26 GMT")]
    [InlineData("throttled azure", "Retry-After: Tue, 01 Jan 2030 00:00:06 GMT", "Date: Tue, 01 Jan 2030 00:00:00 GMT")]
    public async Task A_retry_waits_as_long_as_the_server_asks(string kind, params string[] headers)
    {
        using var store = await OpenAsync(kind);
        await store.PutAsync("t/0/a", BytesOf(1), None);
        var busy = (StoreFault.Answer)StoreFault.SlowDown with { Headers = headers };
        ConcurrentQueue<long> askedMs = [];
        _proxy!.Fault = _ =>
        {
            askedMs.Enqueue(_clock.NowMs);
            return askedMs.Count == 1 ? busy : StoreFault.None;
        };
        var listing = store.ListAsync("t/", null, None);

        // The clock moves only for the pause: the timer for a stall is due much later.
        await Wait.UntilAsync(() => listing.IsCompleted || _clock.TryRunWithin(StallMsMax / 2));

        Assert.Equal(["t/0/a"], await listing);
        Assert.InRange(askedMs.Last() - askedMs.First(), 6_000, 7_500);
    }

    private async Task<IObjectStore> OpenAsync(string kind) => kind switch
    {
        "file" => Open($"fastlog.remote.storage.url={new Uri(_directory.Path).AbsoluteUri}"),
        "s3" => Open((await minio.GetAsync()).Settings($"a b+c=ü/{Guid.NewGuid():N}")),
        "azure" => Open(AzuriteServer.Settings($"a b+c=ü/{Guid.NewGuid():N}", await azurite.GetPortAsync())),
        "throttled s3" when await minio.GetAsync() is var server =>
            Watch(Open(server.Settings($"{Guid.NewGuid():N}", Throttle(server.Port))), _clock),
        _ => Watch(
            Open(AzuriteServer.Settings($"{Guid.NewGuid():N}", Throttle(await azurite.GetPortAsync()))), _clock),
    };

    private int Throttle(int serverPort)
    {
        _proxy = new StoreProxy(serverPort);
        _proxy.ThrottleEverySecond();
        return _proxy.Port;
    }
}
