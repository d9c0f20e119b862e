using FastLog.Platform.Memory;
using FastLog.Security;

namespace FastLog.Broker.Memory;

/// <summary>One client's way to the <see cref="StateBudget"/>.</summary>
public sealed class ClientRoom(StateBudget budget, KafkaPrincipal principal, string? clientId, string address)
    : IStateRoom
{
    /// <summary>What a producer is told of a batch that is refused.</summary>
    public const string ProducerMessage =
        "A broker has no memory left for more producer ids of this topic or client. Reuse producers.";

    private string Name => field ??= $"{NameFamily.Of(clientId ?? "")} of {principal}";

    /// <summary>Whether a later request on the connection is of the same client.</summary>
    public bool IsOf(KafkaPrincipal user, string? id) => ReferenceEquals(user, principal) && id == clientId;

    /// <inheritdoc/>
    public bool TryTake(StateKind kind, string name, long bytes, bool isRunning = false)
    {
        var state = Describe(kind, name, bytes);
        if (!budget.Admits(state, replicaIds: [], isRunning))
        {
            return false;
        }

        budget.Add(state);
        return true;
    }

    /// <summary>Whether all replicas of a partition have room for a producer that is new to it.</summary>
    public bool AdmitsProducer(string topic, ReadOnlySpan<int> replicaIds, long producerId)
    {
        var state = Describe(StateKind.Producers, topic, StateCosts.ProducerBytes);
        if (budget.IsStranger(producerId))
        {
            return budget.Admits(state, replicaIds, isRunning: false);
        }

        // It is slow to find out whether a producer is running, so that is asked only of one that would be refused.
        return budget.Admits(state, replicaIds, isRunning: false, isLastTry: false)
            || budget.Admits(state, replicaIds, budget.IsRunning(producerId));
    }

    /// <summary>A partition has taken a new producer.</summary>
    public void AddProducer(string topic, long producerId)
    {
        budget.Add(Describe(StateKind.Producers, topic, StateCosts.ProducerBytes));
        budget.NoteRunning(producerId);
    }

    private NewState Describe(StateKind kind, string name, long bytes)
    {
        var shape = new ClientShape(principal, clientId?.Length ?? 0, kind == StateKind.Producers ? 0 : name.Length);
        return new(kind, Holder.Of(kind, name), bytes, shape, Name, address);
    }
}
