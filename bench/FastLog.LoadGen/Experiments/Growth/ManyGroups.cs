using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.LoadGen.Experiments.Growth;

/// <summary>Consumer groups of one member each, over one topic.</summary>
internal sealed class ManyGroups(Steps steps, int count)
{
    public const string Work =
        "of one member; create joins, metadata lists all 10 times, produce commits, fetch reads the offsets";

    private const string Topic = "read";
    private const string Member = "member";
    private const int Offset = 7;

    private readonly int[] _epochs = new int[count];

    public static Task RunAsync(Steps steps, int count) => new ManyGroups(steps, count).RunAsync();

    private async Task RunAsync()
    {
        await steps.Caller.CreateAsync(Topic, 1);
        await Groups.FindCoordinatorAsync(steps);
        await EachAsync("create", JoinAsync);
        await steps.MeasureAsync("metadata", 10, _ => Groups.ListAsync(steps, count));
        await EachAsync("produce", CommitAsync);
        await EachAsync("fetch", index => Groups.FetchAsync(steps, index, Offset));
        await steps.MeasureRestartsAsync(() => Groups.ListAsync(steps, count));
        await EachAsync("delete", DeleteAsync);
    }

    private Task EachAsync(string step, Func<int, Task<ErrorCode>> ask) =>
        Groups.MeasureEachAsync(steps, step, count, ask);

    private async Task<ErrorCode> JoinAsync(int index)
    {
        var response = await steps.Caller.AskAsync(new ConsumerGroupHeartbeatRequest
        {
            GroupId = Groups.NameOf(index),
            MemberId = Member,
            RebalanceTimeoutMs = 60_000,
            SubscribedTopicNames = [Topic],
            TopicPartitions = [],
        });
        _epochs[index] = response.MemberEpoch;
        return response.ErrorCode;
    }

    private async Task<ErrorCode> CommitAsync(int index)
    {
        OffsetCommitRequest request = new()
        {
            GroupId = Groups.NameOf(index),
            MemberId = Member,
            GenerationIdOrMemberEpoch = _epochs[index],
        };
        request.Topics.Add().Name = Topic;
        request.Topics[0].Partitions.Add().CommittedOffset = Offset;
        return (await steps.Caller.AskAsync(request)).Topics[0].Partitions[0].ErrorCode;
    }

    private async Task<ErrorCode> DeleteAsync(int index)
    {
        // The member leaves first; if it did not, the group is refused as not empty.
        await steps.Caller.AskAsync(
            new ConsumerGroupHeartbeatRequest { GroupId = Groups.NameOf(index), MemberId = Member, MemberEpoch = -1 });
        return await Groups.DeleteAsync(steps, index);
    }
}
