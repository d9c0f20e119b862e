using Azure.Storage;
using Azure.Storage.Sas;
using FastLog.Configs;
using FastLog.Records;
using FastLog.Testing.Stores;
using FastLog.Tiering.Azure;
using FastLog.Tiering.Stores;
using static FastLog.Tiering.Tests.Stores.StoreStand;

namespace FastLog.Tiering.Tests.Stores;

/// <summary>A container of Azurite behind a proxy that lets requests fail.</summary>
[Trait("Speed", "Slow")]
[Collection(nameof(StoreStand))]
public sealed class AzureStoreTests(AzuriteServer azurite) : IAsyncLifetime
{
    private const string Name = "t/0/a";

    private static readonly byte[] Large = BytesOf(AzureUpload.BlockBytes + 1000);

    private readonly string _prefix = Guid.NewGuid().ToString("N");
    private StoreProxy _proxy = null!;
    private IObjectStore _store = null!;
    private string[] _settings = [];

    public async ValueTask InitializeAsync()
    {
        _proxy = new StoreProxy(await azurite.GetPortAsync());
        _settings = AzuriteServer.Settings(_prefix, _proxy.Port);
        _store = Open(_settings);
        await _store.PutAsync(Name, BytesOf(1000), None);
        _proxy.Requests.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        // A skipped test has opened neither.
        _store?.Dispose();
        await (_proxy?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    [Fact]
    public async Task A_throttled_request_fails_and_is_not_sent_again()
    {
        _proxy.Fault = _ => Error(503, "ServerBusy");

        await AssertAllFailAsync(_store, "503 ServerBusy");

        Assert.Equal(RequestsOf(_store, None).Length, _proxy.Requests.Count);
    }

    [Fact]
    public async Task A_large_object_goes_in_blocks_and_only_a_throttled_one_is_sent_again()
    {
        _proxy.Fault = _ => _proxy.Requests.Count == 1 ? Error(503, "ServerBusy") : StoreFault.None;
        var parts = new Queue<ReadOnlyMemory<byte>>([Large.AsMemory(..700_001), Large.AsMemory(700_001..)]);

        await Watch(_store)
            .PutAsync("b", Large.Length, Crc32C.Compute(Large), () => Task.FromResult(parts.Dequeue()), None);

        Assert.Equal(4, _proxy.Requests.Count);
        Assert.Equal(Large, await _store.GetAsync("b", None));
    }

    [Fact]
    public async Task Blocks_that_do_not_add_up_to_the_checksum_leave_no_object()
    {
        await AssertFailsAsync(
            () => _store.PutAsync("b", Large.Length, crc: 1, () => Task.FromResult<ReadOnlyMemory<byte>>(Large), None),
            ObjectParts.Changed);

        Assert.Equal([Name], await ListAllAsync(_store));
        await Assert.ThrowsAsync<FileNotFoundException>(() => _store.GetAsync("b", None));
    }

    [Fact]
    public async Task The_server_refuses_a_byte_that_changed_on_the_network()
    {
        var config = ConfigOf(_settings);
        using var store = new AzureStore((StoreUrl.Container)StoreUrl.Parse(config.Url!), config.Azure, new BitFlip());

        await AssertFailsAsync(() => store.PutAsync("small", BytesOf(1000), None), "answered 400");
        await AssertFailsAsync(() => store.PutAsync("large", Large, None), "answered 400");

        Assert.Equal([Name], await ListAllAsync(store));
    }

    [Fact]
    public async Task A_request_that_hangs_can_be_cancelled()
    {
        _proxy.Fault = _ => StoreFault.Hang;
        using var cancellation = new CancellationTokenSource();
        var hanging = Array.ConvertAll(RequestsOf(_store, cancellation.Token), request => request());
        await Wait.UntilAsync(() => _proxy.Requests.Count == hanging.Length);

        await cancellation.CancelAsync();

        await Assert.AllAsync(hanging, request => Assert.ThrowsAnyAsync<OperationCanceledException>(() => request));
    }

    [Fact]
    public async Task Half_a_body_is_a_failure()
    {
        _proxy.Fault = _ => StoreFault.CutBody;

        await Assert.AllAsync(RequestsOf(_store, None)[..3], read => AssertFailsAsync(read, "before the whole answer"));
    }

    [Fact]
    public async Task The_start_of_an_object_is_not_taken_for_a_range()
    {
        _proxy.Fault = _ => Answer(200, new string('a', 1000));

        await AssertFailsAsync(() => _store.ReadAsync(Name, 10, new byte[10], None), "ignores the range");
    }

    [Fact]
    public async Task A_missing_container_is_neither_a_missing_object_nor_an_empty_listing()
    {
        using var store = Open([.. _settings, $"{TieringConfig.UrlKey}=azure://{AzuriteServer.Account}/missing"]);

        await AssertAllFailAsync(store, "404 ContainerNotFound. Create the container");
    }

    [Fact]
    public async Task Wrong_and_missing_credentials_are_named_by_their_key()
    {
        using var wrong = Open([.. _settings, $"{AzureConfig.AccountKey}=AAAA"]);
        using var expired = OpenWithSas("rwdl", lastYear: 2001);

        await AssertAllFailAsync(wrong, AzureConfig.AccountKey);
        await AssertAllFailAsync(expired, AzureConfig.SasKey);
        var refusal = Assert.Throws<ConfigException>(() => Open([.. _settings, $"{AzureConfig.AccountKey}="]));
        Assert.Contains(AzureConfig.IdentityKey, refusal.Message);
    }

    [Fact]
    public async Task A_SAS_for_the_container_allows_what_it_names()
    {
        using var reader = OpenWithSas("rl");
        using var writer = OpenWithSas("rwdl");

        await writer.PutAsync("b", Large, None);
        await writer.DeleteAsync([Name], None);

        Assert.Equal(["b"], await ListAllAsync(reader));
        Assert.Equal(Large, await reader.GetAsync("b", None));
        await Assert.AllAsync(RequestsOf(reader, None)[3..], change => AssertFailsAsync(change, "The SAS must allow"));
    }

    [Fact]
    public async Task A_web_server_that_agrees_to_everything_is_no_store()
    {
        using var fresh = Open(_settings);
        _proxy.Fault = _ => new StoreFault.Answer(200, "<html><body>Welcome</body></html>");

        await AssertAllFailAsync(fresh, AzureFailure.NotAzure);
        await AssertAllFailAsync(_store, AzureFailure.NotAzure);
    }

    [Fact]
    public async Task A_listing_starts_at_a_name_and_goes_on_after_an_empty_page()
    {
        _proxy.Fault = line => line.Contains("marker=next") ? Page("", "b", "c") : Page("next");

        Assert.Equal(["c"], await _store.ListAsync("", "b", None));
        Assert.Contains($"startFrom={_prefix}/b", Uri.UnescapeDataString(_proxy.Requests.First()));
    }

    [Fact]
    public async Task A_long_listing_of_empty_pages_goes_on_at_the_page_that_was_throttled()
    {
        var clock = new ManualClock();
        var busy = Enumerable.Repeat(Error(503, "ServerBusy"), StoreRetries.MidwayAttemptsMax - 1);
        Queue<StoreFault> answers = new([Page("m1"), Page("m2"), .. busy, Page("m3"), Page("", "c")]);
        _proxy.Fault = _ =>
        {
            clock.Advance(StallMsMax - 1);
            return answers.Dequeue();
        };

        Assert.Equal(["c"], await Watch(_store, clock).ListAsync("", null, None));
        Assert.Equal(StoreRetries.MidwayAttemptsMax, _proxy.Requests.Count(line => line.Contains("marker=m2")));
    }

    [Fact]
    public async Task A_listing_that_repeats_its_marker_fails()
    {
        _proxy.Fault = _ => Page("same");

        await AssertFailsAsync(() => _store.ListAsync("", null, None), "the same empty page");
    }

    [Fact]
    public async Task A_blob_that_stays_throttled_is_retried_alone_and_keeps_no_other()
    {
        string[] names = ["busy", .. Enumerable.Range(0, 40).Select(number => $"{number}")];
        _proxy.Fault = line => line.Contains("/busy") ? Error(503, "ServerBusy") : Answer(202, "");

        await AssertFailsAsync(() => Watch(_store).DeleteAsync(names, None), "busy failed");

        Assert.Equal(40 + StoreRetries.AttemptsMax, _proxy.Requests.Count);
    }

    [Theory]
    [InlineData(503, "ServerBusy", StoreRetries.AttemptsMax)]
    [InlineData(403, "AuthenticationFailed", 1)]
    public async Task Every_watched_request_has_the_same_retries(int status, string code, int attemptsCount)
    {
        _proxy.Fault = _ => Error(status, code);
        var watched = Watch(_store);

        await AssertAllFailAsync(watched, code);

        Assert.Equal(attemptsCount * RequestsOf(_store, None).Length, _proxy.Requests.Count);
        Assert.Equal(_proxy.Requests.Count, Enum.GetValues<StoreRequest>().Sum(watched.FailuresCountOf));
    }

    [Fact]
    public async Task A_hierarchical_namespace_is_refused()
    {
        using var fresh = Open(_settings);

        _proxy.Fault = _ => Answer(200, "", "x-ms-is-hns-enabled: true");
        await AssertAllFailAsync(fresh, "hierarchical namespace");

        _proxy.Fault = line =>
            line.Contains("comp=list") ? Page("", "t/a", "t-1/a") : Error(403, "AuthorizationPermissionMismatch");
        await AssertFailsAsync(() => fresh.ListAsync("", null, None), "hierarchical namespace");
    }

    [Fact]
    public async Task An_archived_object_is_not_taken_for_a_store_that_is_down()
    {
        _proxy.Fault = _ => Error(409, "BlobArchived");

        var failure = await Assert.ThrowsAsync<UnreadableObjectException>(() => _store.GetAsync(Name, None));

        Assert.Contains("is archived", failure.Message);
    }

    private static StoreFault.Answer Answer(int status, string body, params string[] headers) =>
        new(status, body) { Headers = ["x-ms-request-id: 1", "Content-Type: application/xml", .. headers] };

    private static StoreFault.Answer Error(int status, string code) =>
        Answer(status, $"<Error><Code>{code}</Code><Message>sig=secret</Message></Error>", $"x-ms-error-code: {code}");

    private static Func<Task>[] RequestsOf(IObjectStore store, CancellationToken cancellation) =>
    [
        () => store.GetAsync(Name, cancellation),
        () => store.ReadAsync(Name, 1, new byte[900], cancellation),
        () => store.ListAsync("t/", null, cancellation),
        () => store.PutAsync("t/0/b", BytesOf(10), cancellation),
        () => store.DeleteAsync([Name], cancellation),
    ];

    private static Task AssertAllFailAsync(IObjectStore store, string expected) =>
        Assert.AllAsync(RequestsOf(store, None), request => AssertFailsAsync(request, expected));

    private static async Task AssertFailsAsync(Func<Task> request, string expected)
    {
        var failure = await Assert.ThrowsAsync<IOException>(request);
        Assert.True(failure.Message.Contains(expected), failure.Message);
        Assert.DoesNotContain("sig=", failure.ToString());
    }

    private StoreFault.Answer Page(string marker, params string[] names) => Answer(
        200,
        "<EnumerationResults><Blobs>"
        + string.Concat(names.Select(name => $"<Blob><Name>{_prefix}/{name}</Name><Properties /></Blob>"))
        + $"</Blobs><NextMarker>{marker}</NextMarker></EnumerationResults>");

    private IObjectStore OpenWithSas(string permissions, int lastYear = 2999)
    {
        var sas = new BlobSasBuilder
        {
            BlobContainerName = AzuriteServer.Container,
            ExpiresOn = new DateTimeOffset(lastYear, 1, 1, 0, 0, 0, TimeSpan.Zero),
        };
        sas.SetPermissions(permissions);
        var token = sas.ToSasQueryParameters(new StorageSharedKeyCredential(AzuriteServer.Account, AzuriteServer.Key));
        return Open([.. _settings, $"{AzureConfig.AccountKey}=", $"{AzureConfig.SasKey}=?{token}"]);
    }

    private sealed class BitFlip() : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Content is { Headers.ContentLength: 1000 } sent)
            {
                var bytes = await sent.ReadAsByteArrayAsync(cancellationToken);
                bytes[500] ^= 1;
                request.Content = new ByteArrayContent(bytes);
                sent.Headers.ToList().ForEach(header => request.Content.Headers.Add(header.Key, header.Value));
            }

            return await base.SendAsync(request, cancellationToken);
        }
    }
}
