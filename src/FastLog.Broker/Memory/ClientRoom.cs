using FastLog.Platform.Memory;
using FastLog.Security;

namespace FastLog.Broker.Memory;

/// <summary>One client's way to the <see cref="StateBudget"/>.</summary>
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
        var state = Describe(kind, name, bytes);
        if (!budget.Admits(state, replicaIds: [], out var fullestId))
        {
            budget.NoteRefusal(state, fullestId);
            return false;
        }

        budget.Add(state);
        return true;
    }

    /// <inheritdoc/>
    public void Take(StateKind kind, string name, long bytes) => budget.Add(Describe(kind, name, bytes));

    /// <summary>Whether all replicas of a partition have room for a new producer, or need not have it.</summary>
    /// <param name="topic">The partition's topic.</param>
    /// <param name="replicaIds">Its replicas.</param>
    /// <param name="producerId">The producer.</param>
    /// <param name="isRunning">Tells the producers that are never refused. It is slow, so it is asked last.</param>
    public bool AdmitsProducer(string topic, ReadOnlySpan<int> replicaIds, long producerId, Predicate<long> isRunning)
    {
        var state = Describe(StateKind.Producers, topic, StateCosts.ProducerBytes);
        if (budget.Admits(state, replicaIds, out var fullestId) || isRunning(producerId))
        {
            return true;
        }

        budget.NoteRefusal(state, fullestId);
        return false;
    }

    /// <summary>A partition has taken a new producer.</summary>
    public void AddProducer(string topic) => Take(StateKind.Producers, topic, StateCosts.ProducerBytes);

    private NewState Describe(StateKind kind, string name, long bytes) =>
        new(kind, Holder.Of(kind, name), bytes, new(principal, clientId?.Length ?? 0, name.Length), Name, address);
}
