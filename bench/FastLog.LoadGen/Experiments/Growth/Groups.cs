using System.Diagnostics;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.LoadGen.Experiments.Growth;

/// <summary>Requests about numbered groups, whose coordinator may still be loading.</summary>
internal static class Groups
{
    private static readonly TimeSpan LoadingTimeMax = TimeSpan.FromMinutes(2);

    public static string NameOf(int index) => $"group{index}";

    public static async Task WhenLoadedAsync(Func<Task<ErrorCode>> ask)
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

    public static Task MeasureEachAsync(Steps steps, string step, int count, Func<int, Task<ErrorCode>> ask) =>
        steps.MeasureAsync(step, () => Steps.SideBySideAsync(count, index => WhenLoadedAsync(() => ask(index))));

    public static Task FindCoordinatorAsync(Steps steps) => WhenLoadedAsync(async () =>
    {
        FindCoordinatorRequest request = new() { CoordinatorKeys = { NameOf(0) } };
        return (await steps.Caller.AskAsync(request)).Coordinators[0].ErrorCode;
    });

    public static Task ListAsync(Steps steps, int count) => WhenLoadedAsync(async () =>
    {
        var response = await steps.Caller.AskAsync(new ListGroupsRequest());
        if (response.ErrorCode == ErrorCode.None)
        {
            Caller.Expect(count, response.Groups.Count, "groups");
        }

        return response.ErrorCode;
    });

    /// <summary>Reads all offsets of a group, which must add up to a sum.</summary>
    public static async Task<ErrorCode> FetchAsync(Steps steps, int index, long sum)
    {
        OffsetFetchRequest request = new();
        request.Groups.Add(new() { GroupId = NameOf(index), Topics = null });
        var group = (await steps.Caller.AskAsync(request)).Groups[0];
        if (group.ErrorCode == ErrorCode.None)
        {
            var found = group.Topics.SelectMany(topic => topic.Partitions).Sum(partition => partition.CommittedOffset);
            Caller.Expect(sum, found, "the sum of the committed offsets");
        }

        return group.ErrorCode;
    }

    public static async Task<ErrorCode> DeleteAsync(Steps steps, int index)
    {
        DeleteGroupsRequest request = new() { GroupsNames = { NameOf(index) } };
        return (await steps.Caller.AskAsync(request)).Results[0].ErrorCode;
    }
}
