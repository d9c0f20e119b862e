using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.LoadGen.Experiments.Growth;

/// <summary>Committed offsets of groups without members, each of which has read all partitions of one topic.</summary>
internal sealed class ManyOffsets(Steps steps, int groupsCount, int partitionsCount)
{
    public const string Work =
        "offsets, up to 200 a group; create and produce commit all, metadata lists the groups, fetch reads the offsets";

    private const string Topic = "read";
    private const int PartitionsMax = 200;
    private const int LastOffset = 2;

    public static Task RunAsync(Steps steps, int count) =>
        new ManyOffsets(steps, Math.Max(1, count / PartitionsMax), Math.Min(count, PartitionsMax)).RunAsync();

    private async Task RunAsync()
    {
        await steps.Caller.CreateAsync(Topic, partitionsCount);
        await Groups.FindCoordinatorAsync(steps);
        await EachAsync("create", group => CommitAsync(group, LastOffset - 1));
        await steps.MeasureAsync("metadata", () => Groups.ListAsync(steps, groupsCount));
        await EachAsync("produce", group => CommitAsync(group, LastOffset));
        await EachAsync("fetch", FetchAsync);
        await steps.MeasureRestartsAsync(async () =>
        {
            await Groups.ListAsync(steps, groupsCount);
            await Groups.WhenLoadedAsync(() => FetchAsync(groupsCount - 1));
        });
        await EachAsync("delete", group => Groups.DeleteAsync(steps, group));
    }

    private Task EachAsync(string step, Func<int, Task<ErrorCode>> ask) =>
        Groups.MeasureEachAsync(steps, step, groupsCount, ask);

    private async Task<ErrorCode> CommitAsync(int group, int offset)
    {
        OffsetCommitRequest request = new() { GroupId = Groups.NameOf(group) };
        request.Topics.Add().Name = Topic;
        for (var index = 0; index < partitionsCount; index++)
        {
            request.Topics[0].Partitions.Add(new() { PartitionIndex = index, CommittedOffset = offset });
        }

        return (await steps.Caller.AskAsync(request)).Topics[0].Partitions
            .Select(partition => partition.ErrorCode).FirstOrDefault(error => error != ErrorCode.None);
    }

    private Task<ErrorCode> FetchAsync(int group) => Groups.FetchAsync(steps, group, partitionsCount * LastOffset);
}
