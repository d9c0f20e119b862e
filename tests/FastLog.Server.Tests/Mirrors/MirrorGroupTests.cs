using FastLog.Client;
using FastLog.Client.Share;
using FastLog.Operations.Mirrors;

namespace FastLog.Server.Tests.Mirrors;

[Trait("Speed", "Slow")]
public sealed class MirrorGroupTests : TwoSites
{
    [Fact]
    public async Task A_reset_while_the_standby_is_down_follows_and_a_group_that_has_moved_here_is_left_alone()
    {
        await StartMirroringAsync();
        await Source.StartQueueAtAsync(3);
        await Source.CommitAsync(1);
        await UntilNotedAsync("g", GroupNote.Seen.Resting);
        await Here.CommitAsync(3);
        await UntilNotedAsync("g", GroupNote.Seen.Moved);
        await UntilNotedAsync("queue", GroupNote.Seen.Resting);

        await Here.Node.DisposeAsync();
        await Source.StartQueueAtAsync(1);
        await Here.StartAsync();

        await Wait.UntilAsync(async () => await Here.QueueStartAsync() == 1);
        await Source.Admin.DeleteGroupAsync("g");
        await UntilNotedAsync("g", null);
        Assert.Equal(3, await Here.CommittedAsync());
    }

    [Fact]
    public async Task Groups_that_are_deleted_at_the_source_lose_their_offsets_but_not_with_their_topic()
    {
        await StartMirroringAsync();
        await Source.WriteAsync(1, "gone");
        await Source.StartQueueAtAsync(2);
        await Source.CommitAsync(2);
        await Source.CommitAsync(1, "gone");
        await Here.UntilCommittedAsync(1, "gone");
        await Wait.UntilAsync(async () => MirrorNotes.Groups.Of(await Here.DescribeAsync()).Count == 3);

        await Source.Admin.DeleteTopicAsync("gone");
        await Source.Admin.DeleteGroupAsync("g");
        await Source.Admin.DeleteGroupAsync("queue");

        await UntilNotedAsync("g", null);
        await UntilNotedAsync("queue", null);
        Assert.Equal((-1, -1), (await Here.CommittedAsync(), await Here.QueueStartAsync()));
        Assert.Equal(1, await Here.CommittedAsync("gone"));
    }

    [Fact]
    public async Task A_mirror_whose_notes_are_full_names_the_limit_and_still_copies_offsets()
    {
        await StartMirroringAsync();
        var notes = Enumerable.Range(0, 50_000).Select(index => new MirrorNotes("x.").Set($"{index}"));
        await MirrorNotes.WriteAsync(Here.Admin, Site.MirrorName, notes, CancellationToken.None);

        await Source.CommitAsync(1);

        await Here.UntilNoticeAsync("limit of 50000 entries");
        await Here.UntilCommittedAsync(1);
    }

    [Fact]
    public async Task A_promotion_waits_for_a_transaction_that_holds_only_the_first_offsets_of_a_group()
    {
        await StartMirroringAsync();
        await using var producer = new Producer(new() { BootstrapServers = Source.Address, TransactionalId = "job" });
        await producer.InitTransactionsAsync();
        await producer.BeginTransactionAsync();
        await producer.SendOffsetsToTransactionAsync(
            new Dictionary<TopicAndPartition, OffsetAndMetadata> { [Site.T0] = new(2) }, new("g"));

        var promoting = await PromoteUntilAsync("an open transaction holds offsets of group g");
        await producer.CommitTransactionAsync();
        await promoting;

        Assert.Equal(2, await Here.CommittedAsync());
    }

    [Fact]
    public async Task A_promotion_waits_for_a_group_whose_records_only_the_source_has_and_warns_of_them()
    {
        await StartAsync(here: ["log.initial.task.delay.ms=0", "log.retention.check.interval.ms=20"]);
        await Source.CommitAsync(1);
        await Here.MirrorAsync(
            Source, settings: Site.Quick with { Configs = new Dictionary<string, string> { ["retention.ms"] = "1" } });
        await Here.UntilCopiedAsync(3);
        await Wait.UntilAsync(async () =>
            (await Here.Admin.ListOffsetsAsync([new(Site.T0, StartPosition.Earliest)]))[Site.T0].Offset == 3);

        var promoting = await PromoteUntilAsync("group g has yet to read t-0 below offset 3");
        await Source.CommitAsync(3);

        Assert.Contains("only the source still has t-0 below offset 3", (await promoting).Warnings);
    }

    [Fact]
    public async Task The_end_of_a_drill_moves_groups_back_to_the_transaction_that_it_aborted()
    {
        await StartMirroringAsync();
        await using var producer = await Source.BeginTransactionAsync();
        await Here.UntilCopiedAsync(4);
        await Here.FailOverAsync();
        await Here.CommitAsync(4);
        await producer.CommitTransactionAsync();

        await Here.MirrorAsync(Source, reverses: true);

        Assert.Equal(3, await Here.CommittedAsync());
    }

    [Fact]
    public async Task A_reversal_makes_a_share_group_forget_what_it_acknowledged_beyond_the_cut()
    {
        await StartMirroringAsync();
        await Here.FailOverAsync();
        await Source.WriteAsync(2);
        await Source.StartQueueAtAsync(2);
        await using (var worker = NewWorker())
        {
            // Offset 2 stays unacknowledged, and with it the group's start.
            (await worker.RecordsAsync(Wait.Timeout()).FirstAsync(record => record.Offset == 4)).Acknowledge();
            await worker.CommitAsync();
        }

        await Here.WriteAsync(1);
        await Source.MirrorAsync(Here, reverses: true);
        await Source.UntilCopiedAsync(5);

        await using var next = NewWorker();
        await next.RecordsAsync(Wait.Timeout()).FirstAsync(record => record.Offset == 4);

        ShareConsumer NewWorker() => new(new() { BootstrapServers = Source.Address, GroupId = "queue" }, ["t"]);
    }

    [Fact]
    public async Task A_reversal_names_the_groups_that_begin_a_compacted_topic_again()
    {
        await StartMirroringAsync(["log.cleanup.policy=compact"]);
        await Here.FailOverAsync();
        await Here.CommitAsync(2);

        var plan = await Here.MirrorAsync(Source, reverses: true);

        Assert.StartsWith("group g goes back from offset 2 to the start of t-0", Assert.Single(plan.Warnings));
    }

    private Task UntilNotedAsync(string group, GroupNote.Seen? kind) => Wait.UntilAsync(
        async () => MirrorNotes.Groups.Of(await Here.DescribeAsync()).TryGetValue($"t/{group}", out var note)
            ? GroupNote.Parse(note).Kind == kind
            : kind is null,
        $"group {group} is noted as {kind}");
}
