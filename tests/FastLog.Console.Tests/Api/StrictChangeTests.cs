namespace FastLog.WebConsole.Tests.Api;

public sealed class StrictChangeTests(RunningConsole console) : IClassFixture<RunningConsole>
{
    private const string Acl =
        "resourceType=Topic&resourceName=t&principal=User:a&host=*&permission=Allow&patternType=";

    [Theory]
    [InlineData("POST topics", "{'name':'new','partitionsCount':3}", "partitionsCount")]
    [InlineData("POST topics", "{'name':'other','name':'new'}", "name")]
    [InlineData("POST topics?partitions=3", "{'name':'new'}", "no parameter 'partitions'")]
    [InlineData("POST topics/kept/records/0/0/resend", "{'key':{'text':'00','hex':true}}", "hex")]
    [InlineData("DELETE topics/kept/records?partition=1", null, "only force")]
    [InlineData("DELETE topics/kept/records", "{'partition':1}", "no body")]
    [InlineData("DELETE topics/kept?topic=other", null, "no parameter 'topic'")]
    [InlineData("DELETE group?id=a&id=b", null, "once")]
    [InlineData("DELETE subject?name=s&version=", null, "with a value")]
    [InlineData("DELETE subject?name=s&version=-1", null, "1 or more")]
    [InlineData("PATCH configs/broker?name=", "{'log.retention.ms':'1'}", "with a value")]
    [InlineData($"DELETE acls?{Acl}Match&operation=Read", null, "one ACL")]
    [InlineData($"DELETE acls?{Acl}Literal&operation=Any", null, "one ACL")]
    [InlineData($"DELETE acls?{Acl}Literal&operation=Read,Write", null, "must be one of")]
    [InlineData(
        "POST acls",
        "{'resourceType':'Topic','resourceName':'t','patternType':'Literal','principal':'User:a','host':'*',"
        + "'operation':'Read,Write','permission':'Allow'}",
        "must be one of")]
    [InlineData("POST acls", "[", "/api lists the fields")]
    [InlineData("GET group/reset?id=g&to=offset", null, "'at' is needed")]
    [InlineData("GET group/reset?id=g&to=time&at=1700000000", null, "milliseconds")]
    [InlineData("GET group/reset?id=g&to=time&at=2026-01-31T12:00:00", null, "UTC or local time")]
    public async Task What_would_be_ignored_or_guessed_is_refused(string request, string? body, string reason)
    {
        if ((await console.SendAsync("POST topics", "{'name':'kept'}")).Status == 200)
        {
            await console.SendAsync("POST topics/kept/records", "{'value':'v'}");
        }

        var (status, text) = await console.SendAsync(request, body);

        Assert.Contains(reason, text, StringComparison.Ordinal);
        Assert.Equal(400, status);
        Assert.Equal((200, "v"), await console.SendAsync("GET topics/kept/records/0/0/value"));
        Assert.Equal(404, (await console.SendAsync("GET topics/new")).Status);
    }

    [Fact]
    public async Task Every_change_takes_exactly_its_documented_parameters()
    {
        var changes = (
            from path in (await console.GetAsync("/api"))["paths"]!.AsObject()
            from operation in path.Value!.AsObject()
            where operation.Key != "get"
            let known = (operation.Value!["parameters"]?.AsArray() ?? [])
                .Where(one => (string?)one!["in"] == "query").Select(one => (string)one!["name"]!).ToList()
            select (Line: $"{operation.Key.ToUpperInvariant()} {path.Key}", Known: known)).ToList();

        Assert.NotEmpty(changes);
        foreach (var (line, known) in changes)
        {
            var (status, text) = await console.SendAsync($"{line}?dryRun=true", "{}");

            Assert.Equal((line, 400), (line, status));
            Assert.Contains(
                known.Count == 0 ? "takes no parameters." : $"takes only {string.Join(", ", known)}.",
                text,
                StringComparison.OrdinalIgnoreCase);
        }
    }

    [Fact]
    public async Task The_preview_of_a_reset_shows_its_time_and_can_be_sent_back()
    {
        await console.SendAsync("POST topics", "{'name':'reset'}");
        await console.SendAsync("POST topics/reset/records", "{'value':'v'}");

        var preview = await console.GetAsync("group/reset?id=r&topic=reset&to=time&at=2999-01-01T01:00%2B01:00");
        var (status, _) = await console.SendAsync("POST group/reset?id=r", preview["partitions"]!.ToJsonString());

        Assert.Equal(("2999-01-01T00:00:00Z", 204), ((string?)preview["time"], status));
        Assert.Equal(1, (int)(await console.GetAsync("group?id=r"))["partitions"]!["items"]![0]!["committed"]!);
    }
}
