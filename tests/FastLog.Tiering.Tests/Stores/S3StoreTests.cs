using System.Net;
using System.Net.Sockets;
using FastLog.Configs;
using FastLog.Testing.Stores;
using FastLog.Tiering.Stores;
using static FastLog.Tiering.Tests.Stores.StoreStand;

namespace FastLog.Tiering.Tests.Stores;

/// <summary>A bucket behind a proxy that lets requests fail.</summary>
[Collection(nameof(StoreStand))]
public sealed class S3StoreTests(SharedMinio minio) : IAsyncLifetime
{
    private const string Name = "t/0/a";

    private readonly string _prefix = Guid.NewGuid().ToString("N");
    private StoreProxy _proxy = null!;
    private IObjectStore _store = null!;
    private string[] _settings = [];

    public async ValueTask InitializeAsync()
    {
        var server = await minio.GetAsync();
        _proxy = new StoreProxy(server.Port);
        _settings = server.Settings(_prefix, _proxy.Port);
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
    public async Task A_bucket_of_S3_Tables_gets_its_signatures_in_headers()
    {
        const string Key = "data/a b=é.parquet";
        using var store = Open([$"fastlog.remote.storage.url=s3://{MinioServer.TableBucket}", .. _settings[1..]]);
        var part = new byte[2];

        await store.PutAsync(Key, new byte[] { 1, 2, 3 }, None);
        await store.ReadAsync(Key, 1, part, None);

        Assert.Equal([2, 3], part);
        Assert.Equal([1, 2, 3], await store.GetAsync(Key, None));
        Assert.Equal([false, false, false], _proxy.Requests.Select(line => line.Contains('?')));
    }

    [Fact]
    public async Task A_throttled_request_fails_and_is_not_sent_again()
    {
        _proxy.Fault = _ => StoreFault.SlowDown;

        await AssertAllFailAsync(_store, "failed: the server answered 503 SlowDown.");

        Assert.Equal(RequestsOf(_store, None).Length, _proxy.Requests.Count);
    }

    [Fact]
    public async Task A_request_that_hangs_can_be_given_up()
    {
        _proxy.Fault = _ => StoreFault.Hang;
        using var givingUp = new CancellationTokenSource();
        var hanging = Array.ConvertAll(RequestsOf(_store, givingUp.Token), request => request());
        await Wait.UntilAsync(() => _proxy.Requests.Count == hanging.Length);

        await givingUp.CancelAsync();

        await Assert.AllAsync(hanging, request => Assert.ThrowsAnyAsync<OperationCanceledException>(() => request));
    }

    [Fact]
    public async Task Half_a_body_is_a_failure()
    {
        _proxy.Fault = _ => StoreFault.CutBody;

        await AssertFailsAsync(() => _store.GetAsync(Name, None), "before the whole answer");
        await AssertFailsAsync(() => _store.ReadAsync(Name, 10, new byte[900], None), "before the whole answer");
        await AssertFailsAsync(() => _store.ListAsync("", null, None), "before the whole answer");
    }

    [Fact]
    public async Task The_start_of_an_object_is_not_taken_for_a_range()
    {
        _proxy.Fault = _ => StoreFault.IgnoreRange;

        await AssertFailsAsync(() => _store.ReadAsync(Name, 10, new byte[10], None), "ignores the Range header");
    }

    [Fact]
    public async Task A_missing_bucket_is_neither_a_missing_object_nor_an_empty_listing()
    {
        using var store = Open([.. _settings, $"{TieringConfig.UrlKey}=s3://missing"]);

        await AssertAllFailAsync(store, "404 NoSuchBucket. Create the bucket");
    }

    [Fact]
    public async Task Wrong_credentials_are_named_by_their_key()
    {
        using var wrongSecret = Open([.. _settings, $"{S3Config.SecretKey}={MinioServer.Secret}2"]);
        using var wrongId = Open([.. _settings, $"{S3Config.KeyIdKey}={MinioServer.KeyId}2"]);

        await AssertAllFailAsync(wrongSecret, S3Config.SecretKey);
        await AssertAllFailAsync(wrongId, S3Config.KeyIdKey);
    }

    [Fact]
    public async Task A_server_that_repeats_the_credentials_is_not_quoted()
    {
        _proxy.Fault = _ => StoreFault.Error(403, "AccessDenied", $"{MinioServer.KeyId} X-Amz-Signature=0123");

        await AssertAllFailAsync(_store, "403 AccessDenied");
    }

    [Fact]
    public async Task A_server_that_is_down_is_named()
    {
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        using var store = Open([.. _settings, $"{S3Config.EndpointKey}=http://{closed.LocalEndPoint}"]);

        await AssertAllFailAsync(store, $"{closed.LocalEndPoint}");
    }

    [Fact]
    public async Task A_web_server_that_agrees_to_everything_is_no_store()
    {
        _proxy.Fault = _ => new StoreFault.Answer(200, "<html><body>Welcome</body></html>");

        await AssertFailsAsync(() => _store.PutAsync("t/0/b", BytesOf(10), None), "not one of S3");
        await AssertFailsAsync(() => _store.ListAsync("", null, None), "not one of S3");
    }

    [Fact]
    public async Task An_empty_page_does_not_end_a_listing()
    {
        _proxy.Fault = line => new StoreFault.Answer(
            200,
            "<ListBucketResult><Name>history</Name>"
            + (line.Contains("continuation-token=next")
                ? $"<Contents><Key>{_prefix}/late</Key></Contents>"
                : "<IsTruncated>true</IsTruncated><NextContinuationToken>next</NextContinuationToken>")
            + "</ListBucketResult>");

        Assert.Equal(["late"], await _store.ListAsync("", null, None));
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_delete_fails_when_one_object_stays()
    {
        _proxy.Fault = _ => new StoreFault.Answer(
            200,
            "<DeleteResult><Error><Key>b</Key><Code>NoSuchKey</Code></Error>"
            + "<Error><Key>c</Key><Code>AccessDenied</Code></Error></DeleteResult>");

        await AssertFailsAsync(
            () => _store.DeleteAsync(["a", "b", "c"], None),
            "1 of 3 objects could not be deleted; c failed with Access");
    }

    [Theory]
    [InlineData(503, "SlowDown", StoreRetries.AttemptsMax)]
    [InlineData(400, "RequestTimeout", StoreRetries.AttemptsMax)]
    [InlineData(507, "XMinioStorageFull", 1)]
    public async Task Every_watched_request_has_the_same_retries(int status, string code, int attemptsCount)
    {
        _proxy.Fault = _ => StoreFault.Error(status, code);
        var watched = Watch(_store);

        await AssertAllFailAsync(watched, code);

        Assert.Equal(attemptsCount * RequestsOf(_store, None).Length, _proxy.Requests.Count);
        Assert.Equal(_proxy.Requests.Count, Enum.GetValues<StoreRequest>().Sum(watched.FailuresCountOf));
    }

    [Fact]
    public async Task Only_the_throttled_keys_of_a_delete_are_sent_again()
    {
        await _store.PutAsync("b", BytesOf(1), None);
        var partial = $"<DeleteResult><Error><Key>{_prefix}/b</Key><Code>SlowDown</Code></Error></DeleteResult>";
        _proxy.Fault = _ => _proxy.Requests.Count == 1 ? new StoreFault.Answer(200, partial) : StoreFault.None;

        await Watch(_store).DeleteAsync([Name, "b"], None);

        // The first request never reached the server.
        Assert.Equal([Name], await ListAllAsync(_store));
    }

    [Fact]
    public async Task Objects_are_deleted_singly_where_they_cannot_be_at_once()
    {
        _proxy.Fault = line => line.StartsWith("POST") ? StoreFault.Error(501, "NotImplemented")
            : line.Contains("/gone") ? StoreFault.Error(404, "NoSuchKey")
            : StoreFault.None;

        await _store.DeleteAsync(["t/0/gone"], None);
        await _store.DeleteAsync([Name, "t/0/gone"], None);

        Assert.Empty(await ListAllAsync(_store));
        Assert.Single(_proxy.Requests, line => line.StartsWith("POST"));
    }

    [Fact]
    public async Task An_upload_that_the_server_checks_is_one_request()
    {
        await _store.PutAsync("t/0/b", BytesOf(100_000), None);

        Assert.Contains("x-amz-checksum-crc32c", Assert.Single(_proxy.Requests));
    }

    [Fact]
    public async Task An_upload_is_read_back_from_a_server_that_refuses_checksums()
    {
        using var store = Open(_settings);
        _proxy.Fault = line => line.Contains("crc32c") ? StoreFault.Error(501, "NotImplemented") : StoreFault.None;

        await store.PutAsync("t/0/b", BytesOf(100_000), None);
        await store.PutAsync("t/0/c", BytesOf(0), None);

        Assert.Equal(["PUT", "PUT", "GET", "PUT", "GET"], _proxy.Requests.Select(line => line[..3]));
        await AssertChangeIsRefusedAsync(store);
    }

    [Fact]
    public async Task A_throttled_read_back_does_not_repeat_the_upload()
    {
        Queue<StoreFault> answers =
            new([new StoreFault.Answer(200, "") { Headers = ["ETag: \"1\""] }, StoreFault.SlowDown, StoreFault.None]);
        _proxy.Fault = _ => answers.Dequeue();

        await Watch(_store).PutAsync(Name, BytesOf(1000), None);

        Assert.Equal(["PUT", "GET", "GET"], _proxy.Requests.Select(line => line[..3]));
    }

    [Fact]
    public async Task The_checksum_comes_back_after_a_refusal_that_had_another_cause()
    {
        using var store = Open(_settings);
        _proxy.Fault = line => line.Contains("crc32c") ? StoreFault.Error(400, "InvalidRequest") : StoreFault.None;
        await store.PutAsync("t/0/b", BytesOf(10), None);
        _proxy.Fault = _ => StoreFault.None;

        for (var upload = 0; upload < 20; upload++)
        {
            await store.PutAsync("t/0/b", BytesOf(10), None);
        }

        Assert.All(_proxy.Requests.TakeLast(5), line => Assert.Matches("^PUT.*crc32c", line));
    }

    [Fact]
    public async Task A_server_that_ignores_the_checksum_or_the_encryption_is_not_believed()
    {
        using var encrypted = Open([.. _settings, $"{S3Config.KmsKeyIdKey}={MinioServer.KmsKeyId}"]);
        _proxy.Fault = line =>
            line.StartsWith("PUT") ? new StoreFault.Answer(200, "") { Headers = ["ETag: \"1\""] } : StoreFault.None;

        await AssertFailsAsync(() => _store.PutAsync(Name, new byte[1000], None), "the bytes changed");
        await AssertFailsAsync(() => encrypted.PutAsync(Name, BytesOf(10), None), "has not encrypted");
    }

    [Fact]
    public async Task Objects_are_encrypted_with_the_named_key_and_with_no_other()
    {
        using var store = Open([.. _settings, $"{S3Config.KmsKeyIdKey}={MinioServer.KmsKeyId}"]);
        using var wrong = Open([.. _settings, $"{S3Config.KmsKeyIdKey}=another"]);
        var range = new byte[10];

        await store.PutAsync("t/0/b", BytesOf(100_000), None);
        await store.ReadAsync("t/0/b", 70_000, range, None);

        Assert.Equal(BytesOf(100_000)[70_000..70_010], range);
        await AssertFailsAsync(() => wrong.PutAsync("t/0/c", BytesOf(10), None), S3Config.KmsKeyIdKey);
        Assert.Throws<ConfigException>(() => Open($"{TieringConfig.UrlKey}=file:///a", $"{S3Config.KmsKeyIdKey}=k"));
    }

    [Fact]
    public async Task An_archived_object_is_told_from_a_store_that_is_down()
    {
        _proxy.Fault = _ => StoreFault.Error(403, "InvalidObjectState");

        var failure = await Assert.ThrowsAsync<UnreadableObjectException>(() => _store.GetAsync(Name, None));

        Assert.Contains("is archived", failure.Message);
    }

    private static Func<Task>[] RequestsOf(IObjectStore store, CancellationToken cancellation) =>
    [
        () => store.PutAsync("t/0/small", BytesOf(10), cancellation),
        () => store.PutAsync("t/0/large", BytesOf(100_000), cancellation),
        () => store.GetAsync(Name, cancellation),
        () => store.ReadAsync(Name, 1, new byte[10], cancellation),
        () => store.ListAsync("t/", null, cancellation),
        () => store.DeleteAsync([Name], cancellation),
    ];

    private static Task AssertAllFailAsync(IObjectStore store, string expected) =>
        Assert.AllAsync(RequestsOf(store, None), request => AssertFailsAsync(request, expected));

    private static async Task AssertFailsAsync(Func<Task> request, string expected)
    {
        var failure = await Assert.ThrowsAsync<IOException>(request);
        Assert.True(failure.Message.Contains(expected), failure.Message);
        Assert.DoesNotMatch($"{MinioServer.KeyId}|{MinioServer.Secret}|X-Amz", failure.ToString());
    }
}
