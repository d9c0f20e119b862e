using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Server.Commands.Repair;

namespace FastLog.Server.Tests.Mirrors;

/// <summary>One cluster loses the objects with offsets 1 and 2 of six, and its operator skips them.</summary>
[Trait("Speed", "Slow")]
public sealed class MirrorGapTests : TwoSites
{
    private const string Lack = "gaps: the copy lacks t-0 offsets 1 to 2, where the source has records: delete the";
    private const string Shared = "neither cluster serves t-0 offsets 1 to 2";

    private static readonly Dictionary<string, string> Tiered = new()
    {
        ["remote.storage.enable"] = "true",
        ["segment.bytes"] = "1000",
        ["local.retention.bytes"] = "1000",
    };

    [Fact]
    public async Task Records_that_return_at_the_source_hold_up_the_promotion_until_the_topic_is_copied_again()
    {
        var lost = await MirrorAcrossGapAsync();

        await PutBackAsync(Source, lost[1]);
        await Here.UntilProblemAsync(Lack);
        using var stop = new CancellationTokenSource();
        var progress = new SwitchProgress();
        var promoting = new Promotion(Here.LinkTo(Source), [], progress).RunAsync(stop.Token);
        await Wait.UntilAsync(() => progress.Obstacles.Any(text => text.Contains(Lack)));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => promoting);

        await PutBackAsync(Source, lost[0]);
        await Here.Admin.DeleteTopicAsync("t");
        await Wait.UntilAsync(async () => !GapNote.AllOf(await Here.DescribeAsync()).Any());
        await Here.UntilCopiedAsync(6);
        Assert.Empty((await PromoteAsync()).Warnings);
        await AssertEqualAsync(Here.LinkTo(Source), 6);
    }

    [Fact]
    public async Task A_gap_that_both_clusters_have_is_a_warning()
    {
        await MirrorAcrossGapAsync();

        Assert.StartsWith(Shared, Assert.Single((await PromoteAsync()).Warnings));
    }

    [Fact]
    public async Task Records_that_are_skipped_in_the_copy_hold_up_the_promotion_until_they_are_back()
    {
        await StartTieredAsync();
        await Here.MirrorAsync(Source, settings: Site.Quick with { Configs = Tiered });
        await WriteAsync(end => Here.UntilCopiedAsync(end));
        var lost = await LoseAndSkipAsync(Here);

        var promoting = await PromoteUntilAsync(Lack);
        await PutBackAsync(Here, lost);

        Assert.Empty((await promoting).Warnings);
    }

    private static string StoreOf(Site site) => Directory.CreateDirectory(Path.Combine(site.Folder, "store")).FullName;

    private static async Task<ILookup<int, TopicAndPartition>> LedAsync(Site site) =>
        (await site.Admin.DescribeTopicAsync("t")).Partitions.ToLookup(one => one.LeaderId, _ => Site.T0);

    private static async Task<(string Path, byte[] Bytes)[]> LoseAndSkipAsync(Site site)
    {
        var led = await LedAsync(site);
        await Wait.UntilAsync(async () => (await site.Admin.DescribeLogDirsAsync(led.Single().Key, ["t"]))[0].Replicas
            is [{ Tiers: { LocalStartOffset: 4, RemoteEndOffset: 5 } }]);
        var lost = Directory.GetFiles(Directory.GetDirectories(StoreOf(site), "t-*").Single(), "0/*.log")
            .Order(StringComparer.Ordinal).Take(1..3).Select(path => (Path: path, File.ReadAllBytes(path))).ToArray();
        Array.ForEach(lost, one => File.Delete(one.Path));
        await VerifyCommand.VerifyAsync(site.Admin, led, 0, Wait.Timeout());
        var outcome = await SkipDamageCommand.SkipAsync(site.Admin, led, executes: true, Wait.Timeout());
        Assert.Equal(new("t", 0, 1, 2, null), Assert.Single(outcome.Ranges));
        return lost;
    }

    private static async Task PutBackAsync(Site site, params (string Path, byte[] Bytes)[] objects)
    {
        var aside = Path.Combine(site.Folder, "object");
        foreach (var (path, bytes) in objects)
        {
            await File.WriteAllBytesAsync(aside, bytes);
            File.Move(aside, path);
        }

        await VerifyCommand.VerifyAsync(site.Admin, await LedAsync(site), 0, Wait.Timeout(), readsStore: true);
    }

    private async Task StartTieredAsync()
    {
        await Task.WhenAll(new[] { Source, Here }.Select(site => site.StartAsync(
            $"fastlog.remote.storage.url=file://{StoreOf(site)}",
            "remote.log.manager.task.interval.ms=50",
            "log.retention.check.interval.ms=50",
            "log.initial.task.delay.ms=0")));
        await Source.Admin.CreateTopicAsync(new("t") { Configs = Tiered });
    }

    // Each record fills a segment.
    private async Task WriteAsync(Func<long, Task> afterEachAsync)
    {
        await using var producer = new Producer(new() { BootstrapServers = Source.Address });
        for (var end = 1; end <= 6; end++)
        {
            await producer.ProduceAsync("t", new ProducerRecord { Value = new byte[600] });
            await afterEachAsync(end);
        }
    }

    private async Task<(string Path, byte[] Bytes)[]> MirrorAcrossGapAsync()
    {
        await StartTieredAsync();
        await WriteAsync(_ => Task.CompletedTask);
        var lost = await LoseAndSkipAsync(Source);
        await Here.MirrorAsync(Source);
        await Here.UntilNoticeAsync(Shared);
        return lost;
    }
}
