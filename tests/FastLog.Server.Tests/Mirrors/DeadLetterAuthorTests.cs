using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Server.Commands.Health;

namespace FastLog.Server.Tests.Mirrors;

[Trait("Speed", "Slow")]
public sealed class DeadLetterAuthorTests : TwoSites
{
    private const string Key = "fastlog.share.dead.letter.topic";

    private static readonly string[] Guarded = [Acls.Authorizer, "super.users=User:ANONYMOUS"];

    [Fact]
    public async Task A_mirror_passes_on_who_named_a_dead_letter_topic()
    {
        await StartAsync(Guarded, Guarded);
        await Source.StartQueueAtAsync(1);
        await SetAsync(Source, "User:shop@10.0.0.7");

        await Here.MirrorAsync(Source);
        await Here.UntilComparedAsync();

        Assert.Equal(("dead", "User:shop@10.0.0.7"), await ConfigAsync());
        Assert.Null(await AdviceAsync());

        await SetAsync(Source, "User:heir@10.0.0.8");
        await Here.UntilComparedAsync();

        Assert.Equal(("dead", "User:heir@10.0.0.8"), await ConfigAsync());
    }

    [Fact]
    public async Task Health_names_a_setting_without_an_author_until_somebody_sets_it_again()
    {
        await StartAsync([], Guarded);
        await Source.StartQueueAtAsync(1);
        await SetAsync(Source);
        await Here.MirrorAsync(Source);
        await Here.UntilComparedAsync();

        var advice = await AdviceAsync();
        Assert.Equal(("dead", ""), await ConfigAsync());
        Assert.Equal(HealthStatus.Ok, advice?.Status);
        Assert.EndsWith("1 group(s): queue", advice!.Reason);

        await SetAsync(Here);
        Assert.Null(await AdviceAsync());
    }

    private static Task SetAsync(Site site, string? author = null) => site.Admin.IncrementalAlterConfigsAsync(
        ConfigResourceType.Group, "queue", [new(Key, ConfigChangeKind.Set, "dead") { SetBy = author }]);

    private async Task<(string?, string?)> ConfigAsync() =>
        (await Here.Admin.DescribeConfigsAsync(ConfigResourceType.Group, "queue"))
        .Where(entry => entry.Name == Key).Select(entry => (entry.Value, entry.SetBy)).Single();

    private async Task<HealthCheck?> AdviceAsync() =>
        (await ClusterHealthCommand.CheckAsync(new ClientOptions { BootstrapServers = Here.Address }, default)).Checks
        .SingleOrDefault(check => check.Name == "dead-letter-author");
}
