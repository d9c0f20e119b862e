using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;

namespace FastLog.Server.Tests.Mirrors;

/// <summary>Clusters that have drifted apart in ways that the mirror's notes do not show.</summary>
[Trait("Speed", "Slow")]
public sealed class MirrorDriftTests : TwoSites
{
    [Fact]
    public async Task A_new_topic_with_the_name_of_a_switched_one_is_reported_and_copied_once_the_name_is_free()
    {
        await StartMirroringAsync();
        await Source.WriteAsync(1, "other");
        await Here.UntilCopiedAsync(1, "other");
        await Source.Admin.DeleteTopicAsync("t");
        await Here.FailOverAsync("t");
        await Source.WriteAsync(5);
        await Source.CommitAsync(4);

        await Here.UntilProblemAsync(TopicRules.Conflict("t"));
        var promoting = await PromoteUntilAsync($"topics: {TopicRules.Conflict("t")}");
        await Here.Admin.DeleteTopicAsync("t");

        Assert.Contains(new("t", 0, 5, 0), (await promoting).Partitions);
        Assert.Equal(4, await Here.CommittedAsync());
    }

    [Theory]
    [InlineData("retention.ms", "-1")]
    [InlineData("retention.bytes", "1000000000")]
    public async Task Records_that_were_deleted_here_during_a_pause_are_missed(string key, string value)
    {
        await StartMirroringAsync(here: ["log.initial.task.delay.ms=0", "log.retention.check.interval.ms=20"]);
        await Here.Admin.AlterMirrorAsync(Site.MirrorName, new(MirrorAction.Pause));
        await Source.SetAsync(key, value);
        await Wait.UntilAsync(async () =>
        {
            // A turn of the sync from before the pause may still undo this.
            await Here.SetAsync("retention.ms", "1");
            return (await Here.Admin.ListOffsetsAsync([new(Site.T0, StartPosition.Earliest)]))[Site.T0].Offset == 3;
        });

        await Here.Admin.AlterMirrorAsync(Site.MirrorName, new(MirrorAction.Resume));

        const string Lost = "starts: only the source still has t-0 below offset 3, and those records have not expired";
        await Here.UntilProblemAsync(Lost);
        var warnings = MirrorStatus.WarningsForFailover(await Here.DescribeAsync(), []);
        Assert.Contains("the starts were not known to be in sync", warnings);
        var promoting = await PromoteUntilAsync(Lost);
        await Source.Admin.DeleteRecordsAsync(Site.T0, 3);
        Assert.Empty((await promoting).Warnings);
    }

    [Fact]
    public async Task A_group_that_changes_its_type_is_replaced_unless_it_has_other_offsets_here()
    {
        await StartMirroringAsync();
        await Source.CommitAsync(1);
        await Here.UntilComparedAsync();
        await TurnIntoQueueAsync();
        await UntilQueueIsCopiedAsync();

        await Source.Admin.DeleteGroupAsync("g");
        await Source.CommitAsync(3);
        await Here.UntilComparedAsync();
        await Here.UntilCommittedAsync(3);

        await Here.WriteAsync(1, "own");
        await Here.CommitAsync(1, "own");
        await TurnIntoQueueAsync();
        await Here.UntilProblemAsync("group g is a share group only at the source");
        Assert.Equal(1, await Here.CommittedAsync("own"));
        await Here.Admin.DeleteGroupAsync("g");
        await UntilQueueIsCopiedAsync();

        async Task TurnIntoQueueAsync()
        {
            await Source.Admin.DeleteGroupAsync("g");
            await Source.Admin.AlterShareGroupOffsetsAsync(
                "g", new Dictionary<TopicAndPartition, long> { [Site.T0] = 2 });
        }

        async Task UntilQueueIsCopiedAsync()
        {
            await Wait.UntilAsync(async () => await Here.Admin.ListGroupsAsync() is [{ Type: "share" }]
                && (await Here.Admin.ListShareGroupOffsetsAsync("g")).Values.Any(one => one.StartOffset == 2));
            await Here.UntilComparedAsync();
        }
    }

    [Fact]
    public async Task An_offset_that_only_this_cluster_has_is_named_without_a_note_and_stays()
    {
        await StartMirroringAsync();

        await Here.CommitAsync(2);

        await Here.UntilNoticeAsync("group g has an offset in t-0 only here");
        Assert.StartsWith("group g has an offset in t-0 only here", Assert.Single((await PromoteAsync()).Warnings));
        Assert.Equal(2, await Here.CommittedAsync());
    }

    [Theory]
    [InlineData(3)]
    [InlineData(1)]
    public async Task A_promotion_waits_for_offsets_that_members_of_another_topic_keep_out(long offset)
    {
        await StartMirroringAsync();
        await Source.CommitAsync(2);
        await Here.UntilCommittedAsync(2);
        await Here.WriteAsync(1, "moved");
        await Here.CommitAsync(0, "moved");
        await using var consumer = new Consumer(new() { BootstrapServers = Here.Address, GroupId = "g" });
        consumer.Subscribe(["moved"]);
        await consumer.RecordsAsync(Wait.Timeout()).FirstAsync();
        await Wait.UntilAsync(async () => (await Here.Admin.DescribeGroupAsync("g")).State == "Stable");
        await Here.UntilComparedAsync();

        await Source.CommitAsync(offset);

        var blocked = $"group g has offset 2 in t-0 here, and should have {offset}: stop its members";
        await Here.UntilProblemAsync(blocked);
        var promoting = await PromoteUntilAsync(blocked);
        await consumer.CloseAsync();
        Assert.Empty((await promoting).Warnings);
        Assert.Equal(offset, await Here.CommittedAsync());
    }
}
