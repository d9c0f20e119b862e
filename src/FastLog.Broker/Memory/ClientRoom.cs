using FastLog.Platform.Memory;
using FastLog.Security;

namespace FastLog.Broker.Memory;

/// <summary>
/// One client's way to the <see cref="StateBudget"/>. A client is a user with a family of client ids, wherever it
/// connects from: programs that leak are often short-lived, and have a new address each time.
/// </summary>
internal sealed class ClientRoom(StateBudget budget, KafkaPrincipal principal, string? clientId, string address)
    : IStateRoom
{
    /// <summary>What a producer is told of a batch that is refused.</summary>
    public const string ProducerMessage =
        "A broker has no memory left for more producer ids of this topic or client. Reuse producers.";

    private string Name => field ??= $"{NameFamily.Of(clientId ?? "")} of {principal}";

    /// <summary>Whether a later request on the connection is of the same client.</summary>
    public bool IsOf(KafkaPrincipal user, string? id) => ReferenceEquals(user, principal) && id == clientId;

    /// <inheritdoc/>
    public bool TryTake(StateKind kind, string name, long bytes)
    {
        var isAdmitted = budget.Admits(kind, name, bytes, Name, replicaIds: []);
        if (isAdmitted)
        {
            budget.Add(kind, name, bytes, Name, address);
        }

        return isAdmitted;
    }

    /// <summary>Whether all replicas of a partition have room for a new producer.</summary>
    public bool AdmitsProducer(string topic, ReadOnlySpan<int> replicaIds) =>
        budget.Admits(StateKind.Producers, topic, StateCosts.ProducerBytes, Name, replicaIds);

    /// <summary>A partition has taken a new producer.</summary>
    public void AddProducer(string topic) =>
        budget.Add(StateKind.Producers, topic, StateCosts.ProducerBytes, Name, address);
}
