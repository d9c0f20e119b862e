using System.Text.Json.Nodes;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Server.Commands;

namespace FastLog.Server.Tests.Mirrors;

[Trait("Speed", "Slow")]
public sealed class MirroredTopicTests : TwoSites
{
    [Fact]
    public async Task A_copy_is_shown_with_its_mirror_and_keeps_its_records_until_it_is_switched()
    {
        await StartMirroringAsync();
        await Here.WriteAsync(1, "own");

        await Wait.UntilAsync(async () => (await DescribeAsync()).Contains("copy of mirror m: mirroring, lag 0"));
        Assert.Equal("m", (string?)JsonNode.Parse(await DescribeAsync(isJson: true))![0]!["mirror"]!["name"]);
        var listed = new StringWriter();
        var mirrors = await TopicMirrors.ReadNamesAsync(Here.Admin, Wait.Timeout());
        TopicOutput.List(await Here.Admin.ListTopicsAsync(), isJson: false, listed, mirrors);
        Assert.Matches(@"(?ms)MIRROR$.*^own [^\n]* -$.*^t [^\n]* m$", listed.ToString());
        var refusal = await Assert.ThrowsAsync<KafkaException>(
            () => TopicMirrors.ProtectAsync(Here.Admin, "t", Wait.Timeout()));
        Assert.Contains("delete the records at the source", refusal.Message);

        await Here.FailOverAsync();

        Assert.DoesNotContain("mirror", await DescribeAsync());
        await TopicMirrors.ProtectAsync(Here.Admin, "t", Wait.Timeout());
    }

    private async Task<string> DescribeAsync(bool isJson = false)
    {
        var topic = await TopicDescription.ReadAsync(Here.Admin, await Here.Admin.DescribeTopicAsync("t"), default);
        var mirrors = await TopicMirrors.ReadAsync(Here.Admin, Wait.Timeout());
        var shown = new StringWriter();
        TopicOutput.Describe([topic with { Mirror = mirrors.GetValueOrDefault("t") }], isJson, shown);
        return shown.ToString();
    }
}
