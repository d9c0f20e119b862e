namespace FastLog.Replication.Context;

/// <summary>Takes changes of in-sync replicas to the controller.</summary>
public interface IIsrChanges
{
    /// <summary>Asks for a change; <see cref="IIsrProposer.OnAnswer"/> hears the answer.</summary>
    void Submit(IIsrProposer partition, IsrChange change);
}

/// <summary>A partition's leader that asks for such a change. Log lines name it by its <c>ToString</c>.</summary>
public interface IIsrProposer
{
    Guid TopicId { get; }

    int Index { get; }

    /// <summary>The leader epoch of a record in its log; -1 for none.</summary>
    int EpochOf(long offset);

    /// <summary>The controller answered.</summary>
    /// <returns>Whether the change is to be asked for again.</returns>
    bool OnAnswer(IsrChange change, in IsrAnswer answer);
}
