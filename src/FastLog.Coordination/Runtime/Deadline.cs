namespace FastLog.Coordination.Runtime;

/// <summary>
/// Something that happens at a set time unless it is put off: the end of a member's session, for example. Putting it
/// off, as every heartbeat does, costs no more than an assignment.
/// </summary>
/// <param name="queue">The shard's deadlines.</param>
/// <param name="action">What happens; the deadline is unset by then and may be set anew.</param>
internal sealed class Deadline(DeadlineQueue queue, Action<Turn> action)
{
    private long? _atMs;

    /// <summary>When it happens, in milliseconds since 1970; null when it is not set.</summary>
    public long? AtMs => _atMs;

    /// <summary>Where it stands in the queue, which alone changes this. The number orders equal times.</summary>
    internal (long AtMs, long Number)? Place { get; set; }

    /// <summary>Sets it, or puts it off, or brings it forward.</summary>
    /// <param name="atMs">When, in milliseconds since 1970.</param>
    public void Set(long atMs)
    {
        _atMs = atMs;
        queue.Follow(this);
    }

    /// <summary>Unsets it, so that it does not happen.</summary>
    public void Clear()
    {
        _atMs = null;
        queue.Follow(this);
    }

    /// <summary>The log refused what the deadline's turn wrote: it happens again, unless it was set anew.</summary>
    /// <param name="atMs">When, in milliseconds since 1970.</param>
    internal void Repeat(long atMs)
    {
        if (_atMs is null)
        {
            Set(atMs);
        }
    }

    internal void Run(Turn turn)
    {
        _atMs = null;
        turn.Due = this;
        action(turn);
    }
}
