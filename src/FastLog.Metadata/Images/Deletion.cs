using System.Collections.Immutable;

namespace FastLog.Metadata.Images;

/// <summary>A topic that was deleted, and can be restored or has been. Immutable.</summary>
/// <param name="Id">The id that it had.</param>
/// <param name="Name">The name that it had.</param>
/// <param name="DeletedMs">When it was deleted, in Unix time.</param>
/// <param name="ExpiresMs">When it is purged unless it is restored, in Unix time.</param>
public sealed record Deletion(Guid Id, string Name, long DeletedMs, long ExpiresMs)
{
    /// <summary>The topic as it was at the deletion; null once it is restored.</summary>
    public TopicImage? Topic { get; init; }

    /// <summary>The ACLs at the deletion, of which only those of its name count. Null once it is restored, and after a
    /// snapshot of 0.9.0, which does not have them.</summary>
    public AclIndex? Acls { get; init; }

    /// <summary>The id under which it was restored; zero before.</summary>
    public Guid HeirId { get; init; }

    /// <summary>The first leader epoch of each partition after the restore; empty before.</summary>
    public ImmutableArray<int> FirstEpochs { get; init; } = [];

    /// <summary>How the transactions have ended that may be open in its logs, by producer id.</summary>
    public ImmutableSortedDictionary<long, TransactionEnd> Ends { get; init; } =
        ImmutableSortedDictionary<long, TransactionEnd>.Empty;
}

/// <summary>The marker that a deleted topic has missed.</summary>
/// <param name="MarkerEpoch">The producer epoch that the marker has.</param>
/// <param name="ProducerEpoch">The last epoch in which the transaction can have written.</param>
/// <param name="IsCommitted">Whether its records count.</param>
public readonly record struct TransactionEnd(short MarkerEpoch, short ProducerEpoch, bool IsCommitted);
