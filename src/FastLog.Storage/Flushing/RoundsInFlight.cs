using System.Runtime.ExceptionServices;

namespace FastLog.Storage.Flushing;

/// <summary>
/// The rounds of the journal that are at the disk together, oldest first. They are written and synced in any order, but
/// they end in theirs: a round is durable only with all before it, and one that fails takes all later ones along.
/// <para>Whoever waits for a round that nobody has begun to write writes it. So one thread alone can have several
/// rounds in flight, as in tests.</para>
/// <para>Nothing waits for the disk under its lock, so a durable round is acknowledged while others are awaited.</para>
/// </summary>
internal sealed class RoundsInFlight
{
    private readonly Lock _lock = new();
    private readonly Queue<JournalRound> _rounds = new(CommitJournal.LanesCount);
    private readonly PriorityQueue<JournalLane, int> _freeLanes = new(CommitJournal.LanesCount);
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
            _freeLanes.Enqueue(lane, lane.Number);
        }
    }

    /// <summary>Waits for all rounds, so that the lanes' files can be closed.</summary>
    public void RemoveLanes()
    {
        EndAll();
        lock (_lock)
        {
            _freeLanes.Clear();
        }
    }

    /// <summary>Plans a round and counts it as in flight. If all lanes are in use, it waits for one.</summary>
    public RoundPlace Add(
        JournalRound round, JournalLedger ledger, JournalHalf half, long position, out JournalLane lane)
    {
        while (FindOldestUnfinished() is { } oldest && !HasFreeLane)
        {
            Run(oldest);
        }

        lock (_lock)
        {
            lane = _freeLanes.Dequeue();
        }

        try
        {
            var place = lane.Plan(round, ledger, half, position);
            lock (_lock)
            {
                _rounds.Enqueue(round);
                _count++;
                round.State = RoundState.Planned;
            }

            return place;
        }
        catch
        {
            lock (_lock)
            {
                _freeLanes.Enqueue(lane, lane.Number);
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
            else if (round.State == RoundState.Planned)
            {
                round.State = RoundState.Failed;
            }
        }
    }

    /// <summary>Returns when a round is durable, was refused or has failed.</summary>
    public void End(JournalRound round)
    {
        Run(round);
        while (FindOldestUnfinished(unlessEnded: round) is { } earlier)
        {
            Run(earlier);
        }
    }

    /// <summary>The same for all rounds.</summary>
    public void EndAll()
    {
        while (FindOldestUnfinished() is { } round)
        {
            Run(round);
        }
    }

    /// <summary>The entries before a sequence were synced while no round was in flight.</summary>
    public void NoteDurable(long sequence) => Volatile.Write(ref _durableSequence, sequence);

    /// <summary>Lets no round succeed from now on.</summary>
    public void Fail(Exception failure) => _failure ??= ExceptionDispatchInfo.Capture(failure);

    /// <summary>After a failure nobody may succeed, though the directory is not offline yet: entries may be lost.
    /// </summary>
    public void ThrowIfFailed() => _failure?.Throw();

    // It first ends the rounds whose turn has come.
    private JournalRound? FindOldestUnfinished(JournalRound? unlessEnded = null)
    {
        lock (_lock)
        {
            while (_rounds.TryPeek(out var round) && round.State != RoundState.Planned)
            {
                _failure ??= round.Failure;
                _hasGap |= round.State == RoundState.Refused;
                round.State = _failure is not null ? RoundState.Failed
                    : _hasGap ? RoundState.Refused
                    : RoundState.Durable;
                NoteDurable(round.State == RoundState.Durable ? round.EndSequence : _durableSequence);
                _freeLanes.Enqueue(round.Lane!, round.Lane!.Number);
                _rounds.Dequeue().Lane = null;
                _count--;
            }

            return unlessEnded is not { Lane: null } && _rounds.TryPeek(out var oldest) ? oldest : null;
        }
    }
}
