namespace FastLog.Metadata.Images;

/// <summary>
/// Who may lead a partition when no in-sync replica can. Eligible leader replicas (KIP-966) have the controller count
/// whether a leader may go on; here the leader says when it does, so the set is exact with any min.insync.replicas, and
/// after an outage of all it has everybody. Immutable.
/// </summary>
/// <param name="FormerIsr">Replicas that left the in-sync ones, and without which nothing has been committed.</param>
/// <param name="Doubted">Those of them that crashed or met damage since: they lead only after a comparison.</param>
/// <param name="Floor">Where the log ended when a single replica went on alone, or how far an unsynced one knows
/// it to have been committed. With less it is not whole.</param>
public sealed record Succession(int[] FormerIsr, int[] Doubted, LogEnd Floor)
{
    /// <summary>Nobody but the in-sync replicas.</summary>
    public static Succession None { get; } = new([], [], LogEnd.None);

    /// <summary>Those of <see cref="FormerIsr"/> that did not sync each write, whatever is configured by now.</summary>
    public int[] Unsynced { get; init; } = [];

    /// <summary>Whether both say the same.</summary>
    /// <param name="other">The other one.</param>
    public bool IsSameAs(Succession other) =>
        FormerIsr.AsSpan().SequenceEqual(other.FormerIsr)
        && Doubted.AsSpan().SequenceEqual(other.Doubted)
        && Unsynced.AsSpan().SequenceEqual(other.Unsynced)
        && Floor == other.Floor;
}
