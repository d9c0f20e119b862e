namespace FastLog.WebConsole.Tests.Api;

[Trait("Speed", "Slow")]
public sealed class SchemaApiTests
{
    [Fact]
    public async Task A_subject_is_checked_referred_to_locked_and_found_after_its_deletion()
    {
        await using var console = await RunningConsole.StartAsync("schema.registry.listeners=http://127.0.0.1:0");
        async Task<string> AskAsync(string line, string? body = null) =>
            (await console.SendAsync(line, body)).Text.Replace('"', '\'');
        const string Other = "{'type':'PROTOBUF','text':'message Other {}'}";
        await AskAsync("POST subject?name=:.east:item", "{'type':'PROTOBUF','text':'message Item {}'}");
        await AskAsync(
            "POST subject?name=:.east:cart",
            @"{'type':'PROTOBUF','text':'import \'i\';','references':[{'name':'i','subject':'item','version':1}]}");

        Assert.Contains("MESSAGE_REMOVED", await AskAsync("POST subject/check?name=:.east:item", Other));
        Assert.Contains("'isCompatible':true", await AskAsync("POST subject/check?name=new", Other));
        Assert.Contains("'total':0", await AskAsync("GET subjects?context=."));
        Assert.Equal("['.','.east']", await AskAsync("GET schema-contexts"));
        Assert.Contains(":.east:cart", await AskAsync("GET subject/referrers?name=:.east:item&version=1"));
        Assert.Contains("'name':'_schemas','internal':true", await AskAsync("GET topics/_schemas"));

        await AskAsync("PUT subject/mode?name=:.east:item", "{'mode':'READONLY'}");
        Assert.Contains("'mode':'READONLY'", await AskAsync("GET subject?name=:.east:item"));

        await AskAsync("DELETE subject?name=:.east:cart");
        var deleted = Assert.Single((await console.GetAsync("subjects?deleted=true"))["items"]!.AsArray())!;
        Assert.Contains("'deletedVersions':[1]", await AskAsync($"GET subject?name={deleted["subject"]}&deleted=true"));
    }
}
