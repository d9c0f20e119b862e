using System.Net;
using System.Net.Sockets;
using System.Text;
using FastLog.Testing.Stores;
using FastLog.Tiering.Stores;
using static FastLog.Tiering.Tests.Stores.StoreStand;

namespace FastLog.Tiering.Tests.Stores;

public sealed class WatchedStoreTests : IDisposable
{
    private readonly ManualClock _clock = new();
    private readonly FailingStore _store = new();
    private byte _partsCount;

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task A_write_that_is_throttled_after_its_first_part_gets_that_part_again()
    {
        _store.Failure = (1, StoreFailure.Busy("503"));

        await PutAsync(Watch(_store));

        Assert.Equal([1, 1, 2, 3], _store.Received);
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(1, false)]
    public async Task A_write_fails_when_parts_are_gone_or_it_may_still_arrive(int partsCount, bool isAnswered)
    {
        _store.Failure = (partsCount, isAnswered ? StoreFailure.Busy("503") : new IOException("reset"));

        await Assert.ThrowsAsync<IOException>(() => PutAsync(Watch(_store)));

        Assert.Equal(partsCount, _store.Received.Count);
    }

    [Fact]
    public async Task A_retry_needs_the_permission_to_change_the_store_too()
    {
        _store.Failure = (1, StoreFailure.Busy("503"));
        using var watched = new WatchedStore(_store, StallMsMax, _clock)
        {
            FirstPause = TimeSpan.Zero,
            BeforeChangeAsync = (_, _) => _store.Received is [] ? Task.CompletedTask : throw new IOException("taken"),
        };

        Assert.Equal("taken", (await Assert.ThrowsAsync<IOException>(() => PutAsync(watched))).Message);
    }

    [Fact]
    public async Task A_read_that_stalls_is_repeated_once()
    {
        using var watched = Watch(_store, _clock);
        var reading = watched.GetAsync("a", None);

        await Wait.UntilAsync(() =>
        {
            _clock.Advance(StallMsMax);
            return reading.IsCompleted;
        });

        Assert.Contains("no progress", (await Assert.ThrowsAsync<IOException>(() => reading)).Message);
        Assert.Equal(2, watched.RequestsCountOf(StoreRequest.Get));
    }

    [Theory, InlineData("s3"), InlineData("azure")]
    public async Task A_slow_link_is_not_a_stalled_one(string kind)
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        using var store = Watch(Open(SettingsOf(kind, ((IPEndPoint)server.LocalEndpoint).Port)), _clock);
        var bytes = new byte[5];
        var reading = store.ReadAsync("a", 0, bytes, None);
        using var client = await server.AcceptTcpClientAsync();
        var link = client.GetStream();
        using var requests = new StreamReader(link);
        if (kind == "azure")
        {
            // The question about the account.
            await AnswerAsync("200 OK\r\nContent-Length: 0");
        }

        await AnswerAsync("206 Partial\r\nContent-Length: 5\r\nContent-Range: bytes 0-4/5");
        for (var index = 0; index < bytes.Length; index++)
        {
            link.WriteByte(1);
            await Wait.UntilAsync(() => Volatile.Read(ref bytes[index]) == 1);
            await Wait.UntilAsync(() => !_clock.IsDueWithin(StallMsMax - 1), "the byte counts as progress");
            _clock.Advance(StallMsMax - 1);
        }

        await reading;
        Assert.Equal(0, store.FailuresCountOf(StoreRequest.Get));

        async Task AnswerAsync(string head)
        {
            while (await requests.ReadLineAsync() is [_, ..])
            {
                // Up to the end of the request.
            }

            await link.WriteAsync(
                Encoding.ASCII.GetBytes($"HTTP/1.1 {head}\r\nETag: \"1\"\r\nx-ms-request-id: 1\r\n\r\n"));
        }
    }

    [Theory, InlineData("s3"), InlineData("azure")]
    public async Task A_slow_upload_is_not_a_stalled_one(string kind)
    {
        const int HalfBytes = 2 << 20;
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Server.ReceiveBufferSize = 128 << 10;
        server.Start();
        using var store = Watch(Open(SettingsOf(kind, ((IPEndPoint)server.LocalEndpoint).Port)), _clock);
        var writing = store.PutAsync("a", new byte[2 * HalfBytes], None);
        using var client = await server.AcceptTcpClientAsync();
        using var requests = new StreamReader(client.GetStream(), Encoding.Latin1);
        List<string> head;
        while (!(head = await ReadHeadAsync())[0].StartsWith("PUT", StringComparison.Ordinal))
        {
            await AnswerAsync("200 OK", "Content-Length: 0");
        }

        // No buffer holds half of the body, so the store must send between the two pauses.
        await AnswerAsync("100 Continue");
        await requests.ReadBlockAsync(new char[1]);
        _clock.Advance(StallMsMax - 1);
        await requests.ReadBlockAsync(new char[HalfBytes]);
        _clock.Advance(StallMsMax - 1);
        await requests.ReadBlockAsync(new char[HalfBytes - 1]);
        var checksum = head.Where(line => line.StartsWith("x-amz-checksum", StringComparison.Ordinal));
        await AnswerAsync(["201 Created", "Content-Length: 0", .. checksum]);

        await writing;
        Assert.Equal(0, store.FailuresCountOf(StoreRequest.Put));

        async Task<List<string>> ReadHeadAsync() =>
            await requests.ReadLineAsync() is [_, ..] line ? [line, .. await ReadHeadAsync()] : [];

        ValueTask AnswerAsync(params string[] lines) => client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(
            $"HTTP/1.1 {string.Join("\r\n", lines)}\r\nETag: \"1\"\r\nx-ms-request-id: 1\r\n\r\n"));
    }

    [Theory, InlineData(-5, 100), InlineData(0, 100), InlineData(6, 6_000), InlineData(86_400, StallMsMax)]
    public void A_server_may_lengthen_a_pause_up_to_a_limit(int askedSeconds, int pauseMs)
    {
        var retries = new StoreRetries(TimeSpan.FromMilliseconds(100), StallMsMax, isMidway: false);

        var pause = retries.PauseAfter(
            StoreFailure.Busy("503"), hasStalled: false, TimeSpan.FromSeconds(askedSeconds), jitter: 0);

        Assert.Equal(TimeSpan.FromMilliseconds(pauseMs), pause);
    }

    private static string[] SettingsOf(string kind, int port) =>
        kind == "azure" ? AzuriteServer.Settings("slow", port) : MinioServer.SettingsAt("slow", port);

    private Task PutAsync(WatchedStore store) => store.PutAsync(
        "a", 3, crc: 0, () => Task.FromResult<ReadOnlyMemory<byte>>(new[] { ++_partsCount }), None);

    /// <summary>Its writes take parts of one byte and fail once. Its reads hang.</summary>
    private sealed class FailingStore : IObjectStore
    {
        public List<int> Received { get; } = [];

        public (int AfterPartsCount, IOException Thrown) Failure { get; set; }

        public async Task PutAsync(
            string name,
            long sizeInBytes,
            uint crc,
            Func<Task<ReadOnlyMemory<byte>>> nextPartAsync,
            CancellationToken cancellation)
        {
            for (var position = 0; position < sizeInBytes; position++)
            {
                Received.Add((await nextPartAsync()).Span[0]);
                if (Received.Count == Failure.AfterPartsCount)
                {
                    throw Failure.Thrown;
                }
            }
        }

        public Task<byte[]> GetAsync(string name, CancellationToken cancellation) =>
            new TaskCompletionSource<byte[]>().Task.WaitAsync(cancellation);

        public Task ReadAsync(string name, long position, Memory<byte> destination, CancellationToken cancellation) =>
            GetAsync(name, cancellation);

        public Task<IReadOnlyList<string>> ListAsync(string prefix, string? after, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
