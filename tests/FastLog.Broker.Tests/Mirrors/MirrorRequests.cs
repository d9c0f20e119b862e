using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using Progress = FastLog.Protocol.Messages.DescribeMirrorsResponse.PartitionData;

namespace FastLog.Broker.Tests.Mirrors;

/// <summary>Requests about the mirror "m" and its topic "t", which has one partition.</summary>
internal static class MirrorRequests
{
    public static AlterMirrorResponse TryAlter(this TestClient client, MirrorAction action, AlterMirrorRequest request)
    {
        (request.Name, request.Action) = ("m", (sbyte)action);
        return client.Send(request, 0);
    }

    public static void Alter(this TestClient client, MirrorAction action, AlterMirrorRequest? request = null)
    {
        var response = client.TryAlter(action, request ?? new());
        Assert.True(response.ErrorCode == ErrorCode.None, response.ErrorMessage);
        Assert.All(response.Topics, topic => Assert.True(topic.ErrorCode == ErrorCode.None, topic.ErrorMessage));
    }

    public static void Mirror(this TestClient client, string source, AlterMirrorRequest.TopicData? topic = null)
    {
        client.Alter(MirrorAction.Create, new() { BootstrapServers = source });
        client.AddTopic(topic ?? new());
    }

    public static void AddTopic(this TestClient client, AlterMirrorRequest.TopicData topic)
    {
        (topic.Name, topic.PartitionsCount) = ("t", 1);
        client.Alter(MirrorAction.AddTopics, new() { Topics = { topic } });
    }

    public static async Task<Progress> UntilAsync(this TestClient leader, Func<Progress, bool> isSo)
    {
        Progress? seen = null;
        await Wait.UntilAsync(() =>
        {
            seen = leader.Send(new DescribeMirrorsRequest(), 0).Topics.SingleOrDefault()?.Partitions[0];
            return seen is { IsLeader: true } && isSo(seen);
        });
        return seen!;
    }

    public static Task<Progress> UntilAsync(this TestClient leader, MirrorState state) =>
        leader.UntilAsync(seen => seen.State == (sbyte)state);

    public static Task<Progress> CopiedAsync(this TestClient leader, long end) =>
        leader.UntilAsync(seen => seen.EndOffset == end && seen.State == (sbyte)MirrorState.Mirroring);

    public static Task<Progress> SwitchAsync(this TestClient leader)
    {
        leader.Alter(MirrorAction.Switch, new() { Topics = { new() { Name = "t" } } });
        return leader.UntilAsync(MirrorState.Switched);
    }

    public static MessageList<AlterMirrorRequest.Entry> Entries(params string[] lines) =>
    [
        .. lines.Select(line => line.Split('=', 2))
            .Select(pair => new AlterMirrorRequest.Entry { Name = pair[0], Value = pair[1] }),
    ];
}
