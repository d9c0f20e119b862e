using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Streams;

/// <summary>Requests about streams groups, in short.</summary>
internal static class StreamsRequests
{
    /// <summary>Joins with one subtopology, whose changelog is named after the group.</summary>
    public static StreamsGroupHeartbeatRequest Join(string group, string member, string topic)
    {
        var part = new StreamsGroupHeartbeatRequest.Subtopology { SubtopologyId = "0", SourceTopics = { topic } };
        part.StateChangelogTopics.Add(new()
        {
            Name = $"{group}-changelog",
            TopicConfigs = { new() { Key = "cleanup.policy", Value = "compact" } },
        });
        return new()
        {
            GroupId = group,
            MemberId = member,
            ProcessId = member,
            RebalanceTimeoutMs = 300_000,
            Topology = new() { Subtopologies = { part } },
            ActiveTasks = [],
            StandbyTasks = [],
            WarmupTasks = [],
        };
    }
}
