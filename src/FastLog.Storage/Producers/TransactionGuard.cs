namespace FastLog.Storage;

/// <summary>
/// Lets the first batch of a transaction into a log. It is taken before the coordinator is asked whether the
/// transaction goes on there, and is worth nothing once a marker has come in between: a batch that is late would open a
/// transaction that nobody ends (KIP-890).
/// </summary>
public sealed class TransactionGuard
{
    internal TransactionGuard(short epoch, int baseSequence, long takenMs, bool movesEpoch = false)
    {
        Epoch = epoch;
        SequenceMin = baseSequence;
        TakenMs = takenMs;
        MovesEpoch = movesEpoch;
    }

    /// <summary>For a batch whose transaction must be open in the log already.</summary>
    public static TransactionGuard Opened { get; } = new(-1, -1, long.MaxValue);

    /// <summary>
    /// For the marker that a coordinator sends, and perhaps sends again: when a copy of it is late, the next
    /// transaction may be open by then. Without it a marker ends whatever is open, as an operator may want.
    /// </summary>
    public static TransactionGuard Marker { get; } = new(-1, -1, long.MaxValue);

    /// <summary>The same where the coordinator says that the marker has a later epoch than its transaction.</summary>
    public static TransactionGuard MarkerOfNextEpoch { get; } = new(-1, -1, long.MaxValue);

    internal short Epoch { get; }

    /// <summary>
    /// The lowest sequence that came while the coordinator was asked: whatever becomes of the batches in between, the
    /// transaction cannot begin behind it.
    /// </summary>
    internal int SequenceMin { get; private set; }

    internal long TakenMs { get; }

    /// <summary>Whether the producer takes a new epoch from every end of a transaction (KIP-890).</summary>
    internal bool MovesEpoch { get; }

    internal void Include(int baseSequence) => SequenceMin = Math.Min(SequenceMin, baseSequence);
}
