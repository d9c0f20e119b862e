using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Testing.Brokers;

namespace FastLog.Broker.Tests.Mirrors;

/// <summary>A write to the copy of topic "t" hangs. The copy of "u" lies on another disk.</summary>
public sealed class HungCopyTests
{
    [Fact]
    public async Task The_other_copy_goes_on_also_after_a_pause_and_the_switch_waits_for_the_write()
    {
        var (files, mayWrite, isHanging) = (new FaultyFileSystem(), new TaskCompletionSource(), false);
        await using var source = await TestBroker.StartAsync();
        await using var standby =
            await TestBroker.StartAsync(files, path => [$"log.dirs={path}/a,{path}/b", "mirror.num.fetchers=1"]);
        using var here = source.Connect();
        using var there = standby.Connect();
        there.Mirror(source.EndPoint.ToString(), new() { SourceTopicId = here.CreateTopic("t") });
        await there.CopiedAsync(0);
        AlterMirrorRequest.TopicData other =
            new() { Name = "u", PartitionsCount = 1, SourceTopicId = here.CreateTopic("u") };
        there.Alter(MirrorAction.AddTopics, new() { Topics = { other } });
        await CopyAsync(endOffset: 1);
        files.Fault = (_, path) =>
        {
            if (path.Contains("/t-0/", StringComparison.Ordinal) && path.EndsWith(".log", StringComparison.Ordinal))
            {
                Volatile.Write(ref isHanging, true);
                mayWrite.Task.Wait();
            }

            return 0;
        };

        try
        {
            here.Produce("t", TestBatch.Of("late"));
            await Wait.UntilAsync(() => Volatile.Read(ref isHanging));
            await CopyAsync(endOffset: 2);
            there.Alter(MirrorAction.Pause);
            await Wait.UntilAsync(() => Describe("u").State == (sbyte)MirrorState.Paused);
            there.Alter(MirrorAction.Resume);
            there.Alter(MirrorAction.Switch, new() { Topics = { new() { Name = "t" } } });
            await CopyAsync(endOffset: 3);
            Assert.Equal(-1, Describe("t").SwitchOffset);
        }
        finally
        {
            mayWrite.SetResult();
        }

        await Wait.UntilAsync(() => Describe("t").State == (sbyte)MirrorState.Switched);
        Assert.Equal(1, Describe("t").SwitchOffset);

        DescribeMirrorsResponse.PartitionData Describe(string topic) =>
            there.Send(new DescribeMirrorsRequest(), 0).Topics.Single(one => one.Name == topic).Partitions[0];

        Task CopyAsync(long endOffset)
        {
            here.Produce("u", TestBatch.Of("a"));
            return Wait.UntilAsync(() => Describe("u").EndOffset == endOffset);
        }
    }
}
