using FastLog.Storage;

namespace FastLog.Replication.Repair;

/// <summary>What another replica has of some offsets.</summary>
internal enum CopyKind
{
    /// <summary>It cannot be asked now.</summary>
    Unknown,

    /// <summary>It has records there.</summary>
    Records,

    /// <summary>They are damaged there too, or deleted.</summary>
    Damaged,

    /// <summary>Its log ends before them, or it will not give them.</summary>
    Nothing,
}

/// <summary>Another replica's answer to <see cref="CopyClient"/>.</summary>
/// <param name="Kind">What it has.</param>
internal sealed record CopyAnswer(CopyKind Kind)
{
    /// <summary>Whether the broker knows such questions. Kafka and older releases answer as to a consumer.</summary>
    public bool IsUnderstood { get; init; }

    /// <summary>Its records, or the placeholder with which a follower may pass its damage.</summary>
    public byte[] Batches { get; init; } = [];

    public IReadOnlyList<AbortedTransaction> Aborted { get; init; } = [];

    /// <summary>Where its own damage ends; -1 while it does not know.</summary>
    public long DamagedEndOffset { get; init; } = -1;

    /// <summary>See <see cref="ScrubStep.Digest"/>.</summary>
    public long? Digest { get; init; }

    /// <summary>
    /// Whether no other replica may be asked after this answer. A leader that does not know such questions may have
    /// removed tombstones by time alone, and a follower's less compacted range would bring their keys back.
    /// </summary>
    public bool EndsSearch(bool isOfLeader, bool mayHaveGaps) => isOfLeader && mayHaveGaps && !IsUnderstood;
}
