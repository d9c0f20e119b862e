using System.Text;
using System.Text.Json.Nodes;
using FastLog.Client;
using FastLog.Client.Share;
using FastLog.Records;

namespace FastLog.WebConsole.Tests.Api;

public sealed class DailyWorkTests(RunningConsole console) : IClassFixture<RunningConsole>
{
    [Fact]
    public async Task A_download_has_whole_records_and_no_formulas()
    {
        var value = new string('x', 40_000);
        await console.SendAsync("POST topics", "{'name':'cells'}");
        await console.SendAsync(
            "POST topics/cells/records", "{'key':' =1+1','value':'a,\\'x\\'','headers':{'@h':'v'}}");
        await console.SendAsync("POST topics/cells/records", "{'value':'other'}");
        await console.SendAsync("POST topics/cells/records", $"{{'value':'{value}'}}");

        using var csv = await console.Http.GetAsync("topics/cells/records/export?format=csv&search=X&ignoreCase=true");
        var lines = (await csv.Content.ReadAsStringAsync()).Split("\r\n").Select(line => line.Split(',', 4)[^1]);
        var json = await console.Http.GetStringAsync("topics/cells/records/export?from=newest");

        Assert.Equal("attachment; filename=\"cells.csv\"", csv.Content.Headers.ContentDisposition!.ToString());
        Assert.Equal(["key,value,headers", "\"' =1+1\",\"a,\"\"x\"\"\",\"'@h=v\"", $",\"{value}\",\"\"", ""], lines);
        Assert.Equal(
            ["a,\"x\"", "other", value],
            json.TrimEnd().Split('\n').Select(line => (string?)JsonNode.Parse(line)!["value"]!["text"]));
    }

    [Fact]
    public async Task A_topic_shows_records_and_rate_and_is_emptied()
    {
        await console.SendAsync("POST topics", "{'name':'counted','partitions':2}");
        var written = 0;
        await Wait.UntilAsync(async () =>
        {
            await console.SendAsync("POST topics/counted/records", $"{{'value':'v','partition':{written++ % 2}}}");
            return (double?)(await RowAsync())?["recordsPerSecond"] > 0;
        });
        await Wait.UntilAsync(async () => (long?)(await RowAsync())!["records"] == written);

        Assert.Equal(200, (await console.SendAsync("DELETE topics/counted/records")).Status);

        await Wait.UntilAsync(async () => (long?)(await RowAsync())!["records"] == 0);
        Assert.DoesNotContain(
            "offset", await console.Http.GetStringAsync("topics/counted/records"), StringComparison.Ordinal);

        async Task<JsonNode?> RowAsync() =>
            (await console.GetAsync("topics?search=counted&sort=rate"))["items"]!.AsArray().SingleOrDefault();
    }

    [Fact]
    public async Task Groups_are_sorted_by_lag_and_have_a_past_before_anybody_looks()
    {
        foreach (var topic in new[] { "left", "right" })
        {
            await console.SendAsync("POST topics", $"{{'name':'{topic}'}}");
            await console.SendAsync($"POST topics/{topic}/records", "{'value':'v'}");
            await console.SendAsync($"POST topics/{topic}/records", "{'value':'v'}");
        }

        await CommitAsync("lag-a", "left", 1);
        await CommitAsync("lag-b", "left", 2);
        await CommitAsync("lag-b", "right", 0);
        await CommitAsync("lag-c", "right", 2);

        // A sample leaves out a group whose lag is not known yet. Asking the console would count as a look.
        await using var admin = new AdminClient(new() { BootstrapServers = console.BootstrapServers });
        await Wait.UntilAsync(async () =>
        {
            await console.Broker.History!.SampleAsync(default);
            return (await admin.DescribeGroupActivityAsync("lag-b", 1)).Lags is [.., { Lag: 2 }];
        });
        await CommitAsync("lag-b", "right", 1);
        await CommitAsync("lag-a", "left", 2);
        await CommitAsync("lag-c", "right", 0);

        Assert.Equal(["lag-c 2", "lag-b 1"], await LagsAsync("groups?search=lag-&sort=lag&size=2"));
        Assert.Equal(["lag-a 0", "lag-b 0"], await LagsAsync("topics/left/consumers"));
        Assert.Equal(["lag-c 2", "lag-b 1"], await LagsAsync("topics/right/consumers"));
        var history = (await console.GetAsync("group?id=lag-b"))["history"]!.AsArray().Select(at => (int)at!["total"]!);
        Assert.Contains(2, history);
        Assert.Equal(1, history.Last());

        Task CommitAsync(string group, string topic, int offset) => console.SendAsync(
            $"POST group/reset?id={group}", $"[{{'topic':'{topic}','partition':0,'newOffset':{offset}}}]");

        async Task<IEnumerable<string>> LagsAsync(string path) =>
            (await console.GetAsync(path))["items"]!.AsArray().Select(row => $"{row!["id"]} {row["lag"]}");
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_dead_letter_is_sent_again_but_only_to_where_its_group_reads()
    {
        await console.SendAsync("POST topics", "{'name':'jobs'}");
        await console.SendAsync("POST topics", "{'name':'jobs-dead'}");
        await console.SendAsync(
            "PATCH configs/group?name=workers",
            "{'fastlog.share.dead.letter.topic':'jobs-dead','share.auto.offset.reset':'earliest'}");
        await console.SendAsync("POST topics/jobs/records", "{'key':'k','value':'job','headers':{'trace':'1'}}");
        await using var worker =
            new ShareConsumer(new() { BootstrapServers = console.BootstrapServers, GroupId = "workers" }, ["jobs"]);
        await using var jobs = worker.RecordsAsync(Wait.Timeout()).GetAsyncEnumerator();
        await jobs.MoveNextAsync();
        await Wait.UntilAsync(async () =>
            (int?)(await console.GetAsync("group?id=workers"))["queue"]?["inFlight"] == 1);
        jobs.Current.Acknowledge(AcknowledgeType.Reject);
        await worker.CommitAsync();
        await Wait.UntilAsync(async () =>
            (await console.SendAsync("GET topics/jobs-dead/records/0/0/key")).Text == "k");
        await using var producer = new Producer(new() { BootstrapServers = console.BootstrapServers });
        await producer.ProduceAsync("jobs-dead", new ProducerRecord
        {
            Headers = [HeaderOf("group", "workers"), HeaderOf("topic", "jobs-dead"), HeaderOf("partition", "0")],
        });

        var (_, text) = await console.SendAsync(
            "POST group/dead-letters?id=workers", "[{'partition':0,'offset':0},{'partition':0,'offset':1}]");

        var outcomes = JsonNode.Parse(text)!;
        Assert.Equal(("jobs", 1), ((string?)outcomes[0]!["sent"]!["topic"], (int)outcomes[0]!["sent"]!["offset"]!));
        Assert.Contains("is no dead letter", (string?)outcomes[1]!["error"], StringComparison.Ordinal);
        var again = JsonNode.Parse(await console.Http.GetStringAsync("topics/jobs/records/export?from=offset&at=1"))!;
        var header = Assert.Single(again["headers"]!.AsArray())!;
        Assert.Equal("k job trace", $"{again["key"]!["text"]} {again["value"]!["text"]} {header["key"]!["text"]}");

        static RecordHeader HeaderOf(string name, string value) =>
            new(Encoding.UTF8.GetBytes($"fastlog.dead.letter.{name}"), Encoding.UTF8.GetBytes(value));
    }

    [Fact]
    public async Task A_download_has_no_formula_behind_a_semicolon_or_a_line_break()
    {
        await console.SendAsync("POST topics", "{'name':'semicolons'}");
        await console.SendAsync("POST topics/semicolons/records", "{'value':'x;=1+1\\n@y'}");

        var csv = await console.Http.GetStringAsync("topics/semicolons/records/export?format=csv");

        Assert.Contains("\"x;'=1+1\n'@y\"", csv, StringComparison.Ordinal);
    }
}
