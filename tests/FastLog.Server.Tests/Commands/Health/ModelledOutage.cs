using FastLog.Client;
using FastLog.Operations.Presence;
using FastLog.Protocol;
using FastLog.Server.Commands;
using FastLog.Server.Commands.Health;

namespace FastLog.Server.Tests.Commands.Health;

/// <summary>
/// What health finds in a cluster of brokers 1 to 3 with three voters, after the faults that a test states. The topic
/// "t" has one partition led by each broker, with three replicas and a minimum of two.
/// </summary>
/// <param name="VoterIds">1 to 3, or separate controllers.</param>
internal sealed record ModelledOutage(int[] VoterIds)
{
    private const long NowMs = 1_000_000;
    private const long OutageMs = 30_000;

    private static readonly int[] BrokerIds = [1, 2, 3];

    /// <summary>The nodes that nobody hears.</summary>
    public int[] Gone { get; init; } = [];

    /// <summary>The brokers that only the client reaches.</summary>
    public int[] Isolated { get; init; } = [];

    /// <summary>The brokers that only the client does not reach.</summary>
    public int[] Unreached { get; init; } = [];

    /// <summary>The brokers that the controller has fenced, and taken out of the in-sync replicas.</summary>
    public int[] Fenced { get; init; } = [];

    /// <summary>Further brokers that are out of sync.</summary>
    public int[] Lagging { get; init; } = [];

    /// <summary>Whether machines have fallen silent, which unlike a closed port looks like a split network.</summary>
    public bool IsSilent { get; init; }

    /// <summary>Whether the brokers are of 0.7.0, and so do not say whom they hear.</summary>
    public bool IsOld { get; init; }

    /// <summary>Whether the user lacks Describe on the cluster, and so learns of no voters and no heartbeats.</summary>
    public bool IsRefused { get; init; }

    /// <summary>A partition of a second topic "u".</summary>
    public PartitionState? Other { get; init; }

    /// <summary>What broker 1 reports beyond being well.</summary>
    public BrokerFacts First { get; init; } = new(1);

    private int[] Connected => [.. BrokerIds.Union(VoterIds).Except(Gone).Except(Isolated)];

    private int[] Answering => [.. BrokerIds.Except(Gone).Except(Unreached)];

    private int LeaderId => VoterIds.Intersect(Connected).ToList() is [var first, _, ..] ? first : -1;

    public ClusterFacts ToFacts()
    {
        var isLed = LeaderId >= 0 && Answering.Any(Connected.Contains);
        var attendance = new Attendance([.. Answering.Select(AnswerOf)])
        {
            Failures = Unreached.ToDictionary(
                EndpointOf, id => new KafkaException(ErrorCode.NetworkException, $"host{id} is not known")),
            Quorum = isLed && !IsRefused ? new(LeaderId, 1, 10, [.. VoterIds.Select(ReplicaOf)], []) : null,
            QuorumFailure = IsRefused ? new KafkaException(ErrorCode.ClusterAuthorizationFailed)
                : isLed ? null
                : new KafkaException(ErrorCode.RequestTimedOut),
        };
        Dictionary<string, IReadOnlyList<PartitionState>> topics = new() { ["t"] = [.. BrokerIds.Select(StateOf)] };
        if (Other is not null)
        {
            topics["u"] = [Other];
        }

        return new(attendance)
        {
            Partitions = topics,
            Brokers = [.. Answering.Except(Fenced).Select(id => id == 1 ? First : new(id))],
        };
    }

    private static BrokerEndpoint EndpointOf(int id) => new($"host{id}", 9092);

    // An isolated broker has not learned that it is fenced.
    private BrokerAnswer AnswerOf(int id) => new(
        EndpointOf(id),
        [
            .. BrokerIds.Select(one =>
                new BrokerDescription(one, EndpointOf(one), null, Fenced.Contains(one) && !Isolated.Contains(id))),
        ],
        IsOld ? null : ContactOf(id));

    // Without a majority no new epoch begins, so a node goes on knowing a controller that is gone.
    private BrokerContact ContactOf(int id)
    {
        int[] heard = Isolated.Contains(id) ? [] : [.. Connected.Except([id])];
        var isInTouch = LeaderId >= 0 && !Isolated.Contains(id);
        return new(id, isInTouch ? LeaderId : VoterIds[^1], isInTouch ? 100 : OutageMs)
        {
            MayBeReplaced = !isInTouch && (IsSilent || Isolated.Contains(id)),
            VoterIds = IsRefused ? [] : VoterIds,
            HeardIds = IsRefused ? [] : heard,
            MissedIds = IsRefused ? [] : [.. BrokerIds.Union(VoterIds).Except([id]).Except(heard)],
        };
    }

    private QuorumReplica ReplicaOf(int id)
    {
        var heardMs = Connected.Contains(id) ? NowMs : NowMs - OutageMs;
        return new(id, Guid.Empty, 10, heardMs, heardMs);
    }

    private PartitionState StateOf(int preferred)
    {
        int[] isr = [.. BrokerIds.Except(Fenced).Except(Lagging)];
        var leader = isr.Contains(preferred) ? preferred : isr[0];
        return new(new(preferred - 1, leader, 0, BrokerIds, isr, [])) { InSyncReplicasMin = 2 };
    }
}
