using System.Text.Json.Nodes;
using FastLog.Client;

namespace FastLog.WebConsole.Tests.Api;

/// <summary>What cannot work is refused in the user's words, and what can is done exactly.</summary>
public sealed class MistakeTests(RunningConsole console) : IClassFixture<RunningConsole>
{
    [Theory]
    [InlineData("POST topics", "{'name':'t','replicas':99999}", "cannot have 99999 replicas")]
    [InlineData("POST topics", "{'name':'t','partitions':99999999999}", "'partitions' has the wrong kind of value")]
    [InlineData("POST topics", "{'name':'t','size':1}", "'size' is not a field")]
    [InlineData("POST topics", "{'name':'t','name':'u'}", "'name' is given twice")]
    [InlineData("POST topics", "{'name':null}", "'name' cannot be null")]
    [InlineData("POST topics", "{}", "lacks 'name'")]
    [InlineData("GET topics?page=x", null, "'page' cannot be \"x\"")]
    [InlineData("GET topics?page=1&page=2", null, "'page' cannot be \"1,2\"")]
    [InlineData("GET topics/t/records?partition=", null, "'partition' cannot be \"\"")]
    [InlineData("GET topics/t/records?committed=1", null, "'committed' cannot be \"1\"")]
    [InlineData("GET top?by=nobody", null, "'by' cannot be \"nobody\"")]
    [InlineData("GET top/keys?topic=t&partition=", null, "'partition' cannot be \"\"")]
    [InlineData("GET group", null, "'id' is missing")]
    [InlineData("GET topics/t/records?since=soon", null, "'since'")]
    [InlineData("GET topics/t/records?since=2026-01-02T00:00Z&until=2026-01-01T00:00Z", null, "starts after its end")]
    [InlineData("POST topics/_schemas/records", "{'value':'v'}", "is internal")]
    [InlineData("POST topics/t/records/0/0/resend?to=_schemas", "{}", "is internal")]
    [InlineData("POST users", "{'user':'carol ','password':'p'}", "ends with a space")]
    [InlineData("PUT quotas", "{'entity':{'user':' a'},'key':'producer_byte_rate','value':1}", "with a space")]
    [InlineData("PUT quotas", "{'entity':{'user':'a'},'key':'producer_byte_rate','value':'1M'}", "a rate such as")]
    [InlineData("PUT quotas", "{'entity':{'user':'a'},'key':'producer_byte_rate','value':''}", "is not a number")]
    [InlineData("PUT quotas", "{'entity':{'user':'a'},'key':'producer_byte_rate'}", "lacks 'value'")]
    [InlineData("POST topics", "{'name':'t','configs':{'retention.ms':'1 GiB'}}", "a time such as 7d")]
    [InlineData("POST client-metrics/subscriptions?name=s", "{}", "needs a config")]
    [InlineData("GET reassignments/plan?plan=undo", null, "The way back is not known")]
    public async Task A_refusal_speaks_of_the_fields(string request, string? body, string reason)
    {
        var (status, text) = await console.SendAsync(request, body);

        var message = (string)JsonNode.Parse(text)!["message"]!;
        Assert.Contains(reason, message, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"System\.|FastLog\.|\.NET", message);
        Assert.InRange(status, 400, 409);
    }

    [Theory]
    [InlineData("User:", "*", "orders", "Literal", "matches nobody")]
    [InlineData("user:carol", "*", "orders", "Literal", "matches nobody")]
    [InlineData("User: carol", "*", "orders", "Literal", "matches nobody")]
    [InlineData("carol", "*", "orders", "Literal", "matches nobody")]
    [InlineData("User:carol", "laptop", "orders", "Literal", "matches no client")]
    [InlineData("User:carol", "*", "ord*", "Literal", "choose the pattern Prefixed")]
    [InlineData("User:carol", "*", "*", "Prefixed", "only with the pattern Literal")]
    [InlineData("User:CN=carol, O=shop", "*", "orders", "Literal", "User:CN=carol,O=shop")]
    [InlineData("User:CN=carol,O=shop", "10.0.0.0/8", "*", "Literal", "SECURITY_DISABLED")]
    public async Task An_ACL_reaches_the_broker_only_if_it_can_match(
        string principal, string host, string topic, string pattern, string reason)
    {
        var (_, text) = await console.SendAsync(
            "POST acls",
            $"{{'resourceType':'Topic','resourceName':'{topic}','patternType':'{pattern}','principal':'{principal}',"
            + $"'host':'{host}','operation':'Read','permission':'Allow'}}");

        Assert.Contains(reason, text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_large_record_is_sent_again_where_its_topic_allows_it()
    {
        var value = new string('x', 2 << 20);
        await console.SendAsync("POST topics", "{'name':'large','configs':{'max.message.bytes':'5000000'}}");
        await console.SendAsync("POST topics/large/records", $"{{'value':'{value}'}}");

        await console.SendAsync("POST topics/large/records/0/0/resend", "{}");

        Assert.Equal((200, value), await console.SendAsync("GET topics/large/records/0/1/value"));
    }

    [Fact]
    public async Task A_record_is_sent_again_with_its_nulls_and_with_names_of_headers_that_are_not_UTF8()
    {
        await console.SendAsync("POST topics", "{'name':'odd','partitions':1}");
        await using var producer = new Producer(new() { BootstrapServers = console.BootstrapServers });
        byte[] name = [0x4b, 0xf6], empty = [];
        await producer.ProduceAsync(
            "odd", new ProducerRecord { Key = empty, Headers = [new(name, null), new(name, empty)] });

        await console.SendAsync("POST topics/odd/records/0/0/resend", "{}");

        var (_, lines) = await console.SendAsync("GET topics/odd/records/export");
        var records = lines.Trim().Split('\n').Select(line => JsonNode.Parse(line)!).ToList();
        Assert.Equal("4bf6", (string?)records[1]["headers"]![0]!["key"]!["hex"]);
        Assert.All(
            ["key", "value", "headers"],
            part => Assert.Equal(records[0][part]?.ToJsonString(), records[1][part]?.ToJsonString()));
    }

    [Fact]
    public async Task A_CSV_file_tells_a_spreadsheet_that_it_is_UTF8()
    {
        await console.SendAsync("POST topics", "{'name':'cities'}");

        var file = await console.Http.GetByteArrayAsync("topics/cities/records/export?format=csv");

        Assert.Equal("\uFEFFpartition"u8.ToArray(), file[..12]);
    }
}
