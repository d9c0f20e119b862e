using FastLog.Client;
using FastLog.Cluster.Capacity;
using FastLog.Cluster.Health;

namespace FastLog.Server.Commands.Health;

/// <summary>The lines of <c>cluster health</c> on what limits a broker: its throttles, and its capacity.</summary>
internal static class LimitChecks
{
    public const string ThrottleName = "throttle";
    public const string CapacityName = "capacity";

    /// <summary>The time that the figures of capacity should cover.</summary>
    public const int WindowMs = 15_000;

    /// <summary>Any burst fills a shorter time.</summary>
    private const double WindowSecondsMin = 10;

    /// <param name="broker">One that has answered.</param>
    /// <param name="ailments">Those of all nodes.</param>
    public static IEnumerable<HealthCheck> Of(BrokerFacts broker, IReadOnlyList<NodeAilment> ailments)
    {
        foreach (var throttle in broker.Throttles)
        {
            // A throttle is set on purpose, and a growing backlog names the one on its own broker. But a follower
            // cannot know of its leader's.
            var mayHarm = throttle.Key == Throttle.LeaderKey
                && ailments.Any(ailment => ailment.Kind == "replica-backlog" && ailment.NodeId != broker.Id);
            yield return new(
                ThrottleName,
                mayHarm ? HealthStatus.Warning : HealthStatus.Ok,
                $"on broker {broker.Id}, {throttle.Key} holds {throttle.Work} to "
                    + Resource.ShowRate(throttle.BytesPerSecond),
                $"If that is too slow, run 'fastlog config set {throttle.Key}=BYTES --broker {broker.Id}'.");
        }

        if (broker.Capacity is { Nearest: not null, Seconds: >= WindowSecondsMin } capacity
            && capacity.Resources.Any(resource => resource.Load >= Resource.FullShare))
        {
            var check = HealthCheck.Warning(
                CapacityName,
                $"broker {broker.Id} is saturated. {capacity.Summary.TrimEnd('.')}",
                capacity.Advice is [var first, ..] ? first : "'fastlog cluster capacity' shows the details.");
            yield return check with { Subject = $"{broker.Id}" };
        }
    }
}
