using System.Runtime.ExceptionServices;

namespace FastLog.Storage.Flushing;

/// <summary>
/// The rounds of the journal that are at the disk together, oldest first. They are written and synced in any order, but
/// they end in theirs: a round is durable only with all before it, and one that fails takes all later ones along.
/// <para>Whoever waits for a round that nobody has begun to write writes it. So one thread alone can have several
/// rounds in flight, as in tests.</para>
/// <para>Lock order: the journal's lock, then this one, then a round's.</para>
/// </summary>
internal sealed class RoundsInFlight
{
    private readonly Lock _lock = new();
    private readonly Queue<JournalRound> _rounds = [];

    // The last to be returned is used first, so a quiet journal needs only one buffer.
    private readonly Stack<JournalLane> _freeLanes = [];
    private volatile ExceptionDispatchInfo? _failure;
    private volatile int _count;
    private volatile bool _hasGap;
    private long _durableSequence;

    public bool IsEmpty => _count == 0;

    /// <summary>The entries before this one are durable.</summary>
    public long DurableSequence => Volatile.Read(ref _durableSequence);

    /// <summary>
    /// Whether sequences were given out and not written. A start would miss them like damaged entries, so a new
    /// generation must begin before the next round.
    /// </summary>
    public bool HasGap
    {
        get => _hasGap;
        set => _hasGap = value;
    }

    public bool HasFreeLane
    {
        get
        {
            lock (_lock)
            {
                return _freeLanes.Count > 0;
            }
        }
    }

    public void AddLane(JournalLane lane)
    {
        lock (_lock)
        {
            _freeLanes.Push(lane);
        }
    }

    /// <summary>Waits for all rounds, so that the lanes' files can be closed.</summary>
    public void RemoveLanes()
    {
        lock (_lock)
        {
            EndAll();
            _freeLanes.Clear();
        }
    }

    /// <summary>Plans a round and counts it as in flight. If all lanes are in use, it waits for one.</summary>
    public RoundPlace Add(
        JournalRound round, JournalLedger ledger, JournalHalf half, long position, out JournalLane lane)
    {
        lock (_lock)
        {
            if (_freeLanes.Count == 0)
            {
                EndOldest();
            }

            _rounds.EnsureCapacity(_rounds.Count + 1);
            lane = _freeLanes.Pop();
        }

        try
        {
            var place = lane.Plan(round, ledger, half, position);
            lock (_lock)
            {
                _rounds.Enqueue(round);
                _count++;
            }

            return place;
        }
        catch
        {
            lock (_lock)
            {
                _freeLanes.Push(lane);
                _hasGap = true;
            }

            throw;
        }
    }

    /// <summary>Writes and syncs a round, or waits for the thread that does.</summary>
    public void Run(JournalRound round)
    {
        lock (round.Running)
        {
            if (round.State == RoundState.Planned && _failure is null)
            {
                round.Lane!.Run(round);
            }
        }
    }

    /// <summary>Returns when a round is durable, was refused or has failed.</summary>
    public void End(JournalRound round)
    {
        Run(round);
        lock (_lock)
        {
            while (round.Lane is not null)
            {
                EndOldest();
            }
        }
    }

    /// <summary>The same for all rounds.</summary>
    public void EndAll()
    {
        lock (_lock)
        {
            while (_rounds.Count > 0)
            {
                EndOldest();
            }
        }
    }

    /// <summary>The entries before a sequence were synced while no round was in flight.</summary>
    public void NoteDurable(long sequence) => Volatile.Write(ref _durableSequence, sequence);

    /// <summary>Lets no round succeed from now on.</summary>
    public void Fail(Exception failure) => _failure ??= ExceptionDispatchInfo.Capture(failure);

    /// <summary>After a failure nobody may succeed, though the directory is not offline yet: entries may be lost.
    /// </summary>
    public void ThrowIfFailed() => _failure?.Throw();

    private void EndOldest()
    {
        var round = _rounds.Peek();
        Run(round);
        _failure ??= round.Failure;
        _hasGap |= round.State == RoundState.Refused;
        round.State = _failure is not null ? RoundState.Failed : _hasGap ? RoundState.Refused : RoundState.Durable;
        if (round.State == RoundState.Durable)
        {
            NoteDurable(round.EndSequence);
        }

        _freeLanes.Push(_rounds.Dequeue().Lane!);
        round.Lane = null;
        _count--;
    }
}
