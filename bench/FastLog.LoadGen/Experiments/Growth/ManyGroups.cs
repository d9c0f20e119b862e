using System.Diagnostics;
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

    private static readonly TimeSpan LoadingTimeMax = TimeSpan.FromMinutes(2);

    private readonly int[] _epochs = new int[count];

    public static Task RunAsync(Steps steps, int count) => new ManyGroups(steps, count).RunAsync();

    private static string NameOf(int index) => $"group{index}";

    private static async Task WhenLoadedAsync(Func<Task<ErrorCode>> ask)
    {
        var clock = Stopwatch.StartNew();
        ErrorCode error;
        while ((error = await ask())
            is ErrorCode.CoordinatorLoadInProgress or ErrorCode.CoordinatorNotAvailable or ErrorCode.NotCoordinator
            && clock.Elapsed < LoadingTimeMax)
        {
            await Task.Delay(10);
        }

        Caller.Expect(ErrorCode.None, error, "the coordinator's answer");
    }

    private async Task RunAsync()
    {
        await steps.Caller.CreateAsync(Topic, 1);
        await WhenLoadedAsync(FindCoordinatorAsync);
        await EachAsync("create", JoinAsync);
        await steps.MeasureAsync("metadata", 10, _ => WhenLoadedAsync(ListAsync));
        await EachAsync("produce", CommitAsync);
        await EachAsync("fetch", FetchAsync);
        await steps.MeasureRestartsAsync(() => WhenLoadedAsync(ListAsync));
        await EachAsync("delete", DeleteAsync);
    }

    private Task EachAsync(string step, Func<int, Task<ErrorCode>> ask) =>
        steps.MeasureAsync(step, () => Steps.SideBySideAsync(count, index => WhenLoadedAsync(() => ask(index))));

    private async Task<ErrorCode> FindCoordinatorAsync()
    {
        FindCoordinatorRequest request = new() { CoordinatorKeys = { NameOf(0) } };
        return (await steps.Caller.AskAsync(request)).Coordinators[0].ErrorCode;
    }

    private async Task<ErrorCode> JoinAsync(int index)
    {
        var response = await steps.Caller.AskAsync(new ConsumerGroupHeartbeatRequest
        {
            GroupId = NameOf(index),
            MemberId = Member,
            RebalanceTimeoutMs = 60_000,
            SubscribedTopicNames = [Topic],
            TopicPartitions = [],
        });
        _epochs[index] = response.MemberEpoch;
        return response.ErrorCode;
    }

    private async Task<ErrorCode> ListAsync()
    {
        var response = await steps.Caller.AskAsync(new ListGroupsRequest());
        if (response.ErrorCode == ErrorCode.None)
        {
            Caller.Expect(count, response.Groups.Count, "groups");
        }

        return response.ErrorCode;
    }

    private async Task<ErrorCode> CommitAsync(int index)
    {
        OffsetCommitRequest request = new()
        {
            GroupId = NameOf(index),
            MemberId = Member,
            GenerationIdOrMemberEpoch = _epochs[index],
        };
        request.Topics.Add().Name = Topic;
        request.Topics[0].Partitions.Add().CommittedOffset = Offset;
        return (await steps.Caller.AskAsync(request)).Topics[0].Partitions[0].ErrorCode;
    }

    private async Task<ErrorCode> FetchAsync(int index)
    {
        OffsetFetchRequest request = new();
        request.Groups.Add(new() { GroupId = NameOf(index), Topics = null });
        var group = (await steps.Caller.AskAsync(request)).Groups[0];
        Caller.Expect(Offset, group.Topics.Sum(topic => topic.Partitions[0].CommittedOffset), "the committed offset");
        return group.ErrorCode;
    }

    private async Task<ErrorCode> DeleteAsync(int index)
    {
        // The member leaves first; if it did not, the group is refused as not empty.
        await steps.Caller.AskAsync(
            new ConsumerGroupHeartbeatRequest { GroupId = NameOf(index), MemberId = Member, MemberEpoch = -1 });
        DeleteGroupsRequest request = new() { GroupsNames = { NameOf(index) } };
        return (await steps.Caller.AskAsync(request)).Results[0].ErrorCode;
    }
}
