using System.Net;
using FastLog.Schemas.Rest;
using static FastLog.Schemas.Tests.Sample;

namespace FastLog.Schemas.Tests;

public sealed class SchemaRegistryClientTests
{
    private readonly Answers _answers = new();

    [Fact]
    public async Task A_schema_and_its_references_are_fetched_once()
    {
        _answers.Bodies["/schemas/ids/7"] =
            """{"schema":"[\"E\"]","references":[{"name":"E","subject":"a/b","version":2}]}""";
        _answers.Bodies["/subjects/a%2Fb/versions/2"] =
            """{"subject":"a/b","version":2,"id":1,"""
            + """ "schema":"{\"type\":\"enum\",\"name\":\"E\",\"symbols\":[\"X\"]}"}""";
        using var client = Client("http://one.invalid");

        var data = await client.EncodeAsync(7, Json("'X'"));

        Assert.Equal([0, 0, 0, 0, 7, 0, 0], data);
        Assert.Equal(new(7, SchemaType.Avro, null, Json("'X'")), await client.DecodeAsync(data));
        Assert.Null(await client.DecodeAsync("plain text"u8.ToArray()));
        Assert.Equal(2, _answers.Requests.Count);
    }

    [Theory]
    [InlineData("{'domainRules':[{'name':'c','type':'CEL'},{'name':'hide','type':'ENCRYPT'}]}", true)]
    [InlineData("{'encodingRules':[{'name':'hide','type':'ENCRYPT_PAYLOAD','mode':'WRITE'}]}", true)]
    [InlineData("{'domainRules':[{'name':'hide','type':'ENCRYPT','disabled':true}]}", false)]
    [InlineData("{'domainRules':[{'name':'hide','type':'ENCRYPT','mode':'READ'}]}", false)]
    [InlineData("{'domainRules':[{'name':'c','type':'CEL'}],'encodingRules':null}", false)]
    [InlineData("null", false)]
    public async Task A_schema_with_a_rule_of_encryption_is_read_but_not_written(string ruleSet, bool isRefused)
    {
        _answers.Bodies["/schemas/ids/7"] = $$"""{"schema":"\"int\"","ruleSet":{{Json(ruleSet)}}}""";
        using var client = Client("http://one.invalid");
        var schema = await client.GetParsedAsync(7);
        byte[] body = [2];

        Assert.Equal("1", schema.ToJson(body));
        foreach (var write in (Func<byte[]>[])[() => schema.FromJson("1"), () => schema.FromRecord(schema, body)])
        {
            if (isRefused)
            {
                Assert.Contains("the encryption rule 'hide'", Refusal(() => write()));
            }
            else
            {
                Assert.Equal(body, write());
            }
        }
    }

    [Fact]
    public async Task A_header_may_name_the_schema_and_the_message()
    {
        var guid = Guid.NewGuid();
        _answers.Bodies[$"/schemas/guids/{guid}"] =
            """{"schemaType":"PROTOBUF","schema":"message A {} message B { optional int32 n = 1; }"}""";
        using var client = Client("http://one.invalid");
        var record = await client.DecodeAsync(new byte[] { 8, 5 }, (byte[])[1, .. guid.ToByteArray(true), 2, 2]);
        Assert.Equal(Json("{'n':5}"), record!.Json);
    }

    [Fact]
    public async Task The_next_node_is_asked_and_each_gets_its_own_login()
    {
        _answers.Bodies["/base/subjects"] = "[]";
        using var client = Client("http://me:p%40ss@down.invalid", "http://two.invalid/base/");
        await client.ListSubjectsAsync();
        await client.ListSubjectsAsync();
        Assert.Equal(["down.invalid Basic bWU6cEBzcw==", "two.invalid ", "two.invalid "], _answers.Requests);
    }

    [Fact]
    public async Task A_failure_names_the_node_without_its_password_and_is_not_cached()
    {
        using var client = new SchemaRegistryClient(
            new() { Urls = [new("http://me:secret@down.invalid")], BearerToken = "t", Handler = _answers });
        await Assert.ThrowsAsync<SchemaRegistryException>(() => client.GetParsedAsync(1).AsTask());
        var failure = await Assert.ThrowsAsync<SchemaRegistryException>(() => client.GetParsedAsync(1).AsTask());
        Assert.Equal("cannot reach the schema registry at http://down.invalid: refused", failure.Message);
        Assert.Equal(["down.invalid Bearer t", "down.invalid Bearer t"], _answers.Requests);
    }

    [Fact]
    public async Task A_refusal_has_the_registrys_code()
    {
        using var client = Client("http://one.invalid");
        var refusal = await Assert.ThrowsAsync<SchemaRegistryException>(() => client.GetByIdAsync(1));
        Assert.Equal((404, 40403, "not found"), (refusal.Status, refusal.ErrorCode, refusal.Message));
    }

    private SchemaRegistryClient Client(params string[] urls) =>
        new(new() { Urls = [.. urls.Select(url => new Uri(url))], Handler = _answers });

    /// <summary>Answers in place of a network.</summary>
    private sealed class Answers : HttpMessageHandler
    {
        public Dictionary<string, string> Bodies { get; } = [];

        public List<string> Requests { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellation)
        {
            Requests.Add($"{request.RequestUri!.Host} {request.Headers.Authorization}");
            var body = Bodies.GetValueOrDefault(request.RequestUri.AbsolutePath);
            return request.RequestUri.Host == "down.invalid"
                ? throw new HttpRequestException("refused")
                : Task.FromResult(new HttpResponseMessage(body is null ? HttpStatusCode.NotFound : HttpStatusCode.OK)
                {
                    Content = new StringContent(body ?? """{"error_code":40403,"message":"not found"}"""),
                });
        }
    }
}
