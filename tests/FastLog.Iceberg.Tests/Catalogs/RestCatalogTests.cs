using System.Text.Json.Nodes;
using FastLog.Configs;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Format;
using FastLog.Security;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.Catalogs;

public sealed class RestCatalogTests
{
    private const string Name = SmallTable.Name;

    private static readonly RestCatalogConfig Config = new(new Uri("https://catalog.invalid:8181/api/"));
    private static readonly TableMetadata Table = SmallTable.New.ToMetadata(Guid.NewGuid(), "s3://lake/orders", 0);
    private static readonly string Loaded = new JsonObject { ["metadata"] = Table.ToJson() }.ToJsonString();

    private readonly ScriptedServer _server = new();
    private readonly ManualClock _clock = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(200)]
    [InlineData(409)]
    public async Task Namespace_and_table_are_created_under_the_prefix_even_if_another_writer_is_quicker(int status)
    {
        _server.Then(200, """{"defaults":{"prefix":"no"},"overrides":{"prefix":"c/a%2Fb"}}""")
            .Then(404).Then(404).Then(status).Then(status).Then(200, Loaded);
        using var catalog = Open(Config with { Warehouse = "s3://lake" });

        Assert.Equal(Table.Uuid, (await catalog.CreateAsync(Name, SmallTable.New, Token)).Uuid);

        string[] expected =
        [
            "GET /api/v1/config?warehouse=s3%3A%2F%2Flake",
            "GET /api/v1/c/a%2Fb/namespaces/fastlog/tables/orders?snapshots=refs",
            "GET /api/v1/c/a%2Fb/namespaces/fastlog",
            "POST /api/v1/c/a%2Fb/namespaces",
            "POST /api/v1/c/a%2Fb/namespaces/fastlog/tables",
            "GET /api/v1/c/a%2Fb/namespaces/fastlog/tables/orders?snapshots=refs",
        ];
        Assert.Equal(expected, _server.Requests.Select(request => request.Line));
    }

    [Theory]
    [InlineData(409, typeof(CommitConflictException))]
    [InlineData(200, typeof(CommitUnknownException))]
    [InlineData(408, typeof(CommitUnknownException))]
    [InlineData(500, typeof(CommitUnknownException))]
    [InlineData(503, typeof(CommitUnknownException))]
    [InlineData(ScriptedServer.BrokenConnection, typeof(CommitUnknownException))]
    [InlineData(302, typeof(CatalogException))]
    [InlineData(400, typeof(CatalogException))]
    [InlineData(401, typeof(CatalogException))]
    [InlineData(404, typeof(CatalogException))]
    public async Task A_failed_commit_is_sent_once_and_says_whether_it_may_have_happened(int status, Type failure)
    {
        _server.Then(200).Then(status, "<html>");
        using var catalog = Open(Config);

        await Assert.ThrowsAsync(failure, () => catalog.CommitAsync(Name, SmallTable.Mark(Table, "a"), Token));

        Assert.Equal(2, _server.Requests.Count);
    }

    [Theory]
    [InlineData(400, "BadRequestException", typeof(CommitRefusedException))]
    [InlineData(422, "ValidationException", typeof(CommitRefusedException))]
    [InlineData(400, "ThrottlingException", typeof(CatalogException))]
    [InlineData(400, "ExpiredTokenException", typeof(CatalogException))]
    [InlineData(403, "ValidationException", typeof(CatalogException))]
    [InlineData(500, "ValidationException", typeof(CommitUnknownException))]
    public async Task Only_an_objection_to_the_change_is_a_refusal(int status, string type, Type failure)
    {
        _server.Then(200).Then(status, $$$"""{"error":{"type":"{{{type}}}","message":"column token"}}""");
        using var catalog = Open(Config);

        await Assert.ThrowsAsync(failure, () => catalog.CommitAsync(Name, SmallTable.Mark(Table, "a"), Token));
    }

    [Fact]
    public async Task Failed_reads_and_throttled_commits_are_repeated()
    {
        _server.Then(503).Then(ScriptedServer.BrokenConnection).Then(200).Then(429).Then(200, Loaded);
        using var catalog = Open(Config);

        var commit = catalog.CommitAsync(Name, SmallTable.Mark(Table, "a"), Token);
        await Wait.UntilAsync(() =>
        {
            _clock.Advance(1000);
            return commit.IsCompleted;
        });

        Assert.Equal(Table.Uuid, (await commit).Uuid);
    }

    [Fact]
    public async Task A_commit_allocates_no_more_for_a_long_history_than_for_a_short_one()
    {
        using var catalog = Open(Config);
        _server.Then(200);
        await AllocatedAsync(10);

        Assert.InRange(await AllocatedAsync(20_000), 0, await AllocatedAsync(10) + 200_000);

        async Task<long> AllocatedAsync(int count)
        {
            var summary = new Dictionary<string, string> { ["fastlog.progress"] = new('x', 700) };
            var snapshots = Enumerable.Range(1, count).Select(id => new Snapshot(id, id - 1, id, 0, "", summary, 0));
            var table = Table with { Snapshots = [.. snapshots], CurrentSnapshotId = count };
            _server.Then(200, new JsonObject { ["metadata"] = table.ToJson() }.ToJsonString());

            // The server never waits, so all of the commit runs on this thread.
            var before = GC.GetAllocatedBytesForCurrentThread();
            var commit = catalog.CommitAsync(Name, SmallTable.Mark(Table, "a"), Token);
            var allocatedBytes = GC.GetAllocatedBytesForCurrentThread() - before;
            Assert.True(commit.IsCompleted);
            Assert.Equal(count, Assert.Single((await commit).Snapshots).Id);
            return allocatedBytes;
        }
    }

    [Fact]
    public async Task A_token_is_renewed_before_it_expires_and_when_it_is_refused()
    {
        _server.Then(200, """{"access_token":"one","expires_in":100}""").Then(200).Then(404)
            .Then(200, """{"access_token":"two"}""").Then(419).Then(200, """{"access_token":"three"}""").Then(404);
        using var catalog = Open(Config with { Client = ("me", new Password("a&b")) });

        Assert.Null(await catalog.LoadAsync(Name, Token));
        _clock.Advance(90_000);
        Assert.Null(await catalog.LoadAsync(Name, Token));

        string?[] expected = [null, "Bearer one", "Bearer one", null, "Bearer two", null, "Bearer three"];
        Assert.Equal(expected, _server.Requests.Select(request => request.Authorization));
        Assert.Equal("POST /api/v1/oauth/tokens", _server.Requests[0].Line);
        Assert.Equal(
            "grant_type=client_credentials&client_id=me&client_secret=a%26b&scope=catalog", _server.Requests[0].Body);
    }

    [Fact]
    public async Task A_refusal_names_the_key_and_hides_the_token()
    {
        _server.Then(401, """{"error":{"message":"Unknown token sesame.\nHeaders: ..."}}""");
        using var catalog = Open(Config with { Token = new Password("sesame") });

        var refusal = await Assert.ThrowsAsync<CatalogException>(() => catalog.LoadAsync(Name, Token));

        Assert.Equal(
            "The catalog refused the login: catalog.invalid:8181 answered 401: Unknown token [hidden]. "
            + "Check iceberg.catalog.token.",
            refusal.Message);
    }

    // The signature was computed without the SDK, from a path that is encoded twice.
    [Fact]
    public async Task SigV4_signs_the_body_and_an_encoded_prefix()
    {
        var s3 = new S3Config { Region = "eu-west-1", AccessKey = (new Password("id"), new Password("made-up")) };
        using var connection =
            new RestConnection(Config with { SigV4Service = "s3tables" }, s3, _clock, _server.Then(200));

        await connection.SendAsync("arn%3Aaws%2Fb/namespaces", [], isWanted: null, Token);

        Assert.Equal(
            "AWS4-HMAC-SHA256 Credential=id/20231114/eu-west-1/s3tables/aws4_request, "
            + "SignedHeaders=content-type;host;x-amz-content-sha256;x-amz-date, "
            + "Signature=a659f7f221b35c0e27c1988bbbe33d69baea6e3c94e0d64de3c782e935e40754",
            _server.Requests[0].Authorization);
    }

    private RestCatalog Open(RestCatalogConfig config) =>
        new(new RestConnection(config, new S3Config(), _clock, _server), config.Warehouse, "fastlog", folder: null);
}
