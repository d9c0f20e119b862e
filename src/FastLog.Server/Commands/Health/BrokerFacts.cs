using FastLog.Client;
using FastLog.Protocol.Messages;

namespace FastLog.Server.Commands.Health;

/// <summary>What one broker has told <c>cluster health</c> of itself.</summary>
/// <param name="Id">The broker.</param>
internal sealed record BrokerFacts(int Id)
{
    /// <summary>Why it has not described its log directories. It was then asked nothing else.</summary>
    public KafkaException? Failure { get; init; }

    public IReadOnlyList<LogDirectoryDescription> Directories { get; init; } = [];

    public IReadOnlyList<ReplicaTrouble> Troubles { get; init; } = [];

    public IReadOnlyList<NodeAilment> Ailments { get; init; } = [];

    public BrokerDamage Damage { get; init; } = new([]);

    /// <summary>Why its work with the object store fails; null while it does not.</summary>
    public string? StoreProblem { get; init; }

    public IReadOnlyList<DescribeClusterResponse.DescribedThrottle> Throttles { get; init; } = [];

    public BrokerCapacity? Capacity { get; init; }
}
