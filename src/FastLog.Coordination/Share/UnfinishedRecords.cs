using System.Runtime.InteropServices;

namespace FastLog.Coordination.Share;

/// <summary>What an unfinished record waits for.</summary>
internal enum RunState : byte
{
    /// <summary>For a member.</summary>
    Available,

    /// <summary>For its member's acknowledgement, or the end of its lock.</summary>
    Acquired,

    /// <summary>For the end of its back-off.</summary>
    Paused,

    /// <summary>For the dead letter topic, since a member rejected it.</summary>
    Rejected,

    /// <summary>For the dead letter topic, since it ran out of tries.</summary>
    Exhausted,
}

/// <summary>Batches of the log that were first delivered together. When they fail often, they come in parts.</summary>
internal sealed class InFlightBatch(long first, long last)
{
    public long First => first;

    public long Last { get; set; } = last;

    public long Count => Last - First + 1;
}

/// <summary>Consecutive unfinished records that are alike.</summary>
/// <param name="First">The first offset.</param>
/// <param name="Last">The last offset, inclusive.</param>
/// <param name="State">What they wait for.</param>
/// <param name="DeliveryCount">How often they were delivered.</param>
/// <param name="DueMs">When their lock or back-off ends.</param>
/// <param name="MemberId">Who holds their lock.</param>
internal readonly record struct Run(
    long First, long Last, RunState State, short DeliveryCount, long DueMs = long.MaxValue, string? MemberId = null)
{
    public long Count => Last - First + 1;

    /// <summary>What they were first delivered with; null until then.</summary>
    public InFlightBatch? Batch { get; init; }

    /// <summary>Whether a patient member holds them, or has released them by an acknowledgement.</summary>
    public bool IsPatient { get; init; }

    /// <summary>How many of them wait for the retry that a patient member has asked for.</summary>
    public long WaitingCount => IsPatient && State is RunState.Paused or RunState.Available ? Count : 0;

    public Run In(RunState state, long dueMs = long.MaxValue) =>
        this with { State = state, DueMs = dueMs, MemberId = null };
}

/// <summary>
/// The records of a share partition that were handed out and are not finished, as sorted runs. Finished records take no
/// room, so one slow record does not hold up those behind it.
/// </summary>
internal sealed class UnfinishedRecords
{
    private readonly List<Run> _runs = [];
    private readonly long[] _counts = new long[Enum.GetValues<RunState>().Length];

    public long Count { get; private set; }

    /// <inheritdoc cref="Run.WaitingCount"/>
    public long WaitingCount { get; private set; }

    /// <summary>No run is due before this time.</summary>
    public long DueMs { get; private set; } = long.MaxValue;

    public long? FirstOffset => _runs.Count > 0 ? _runs[0].First : null;

    public long CountIn(RunState state) => _counts[(int)state];

    /// <summary>The runs that end at an offset or later; valid until the next change.</summary>
    public ReadOnlySpan<Run> From(long offset) => CollectionsMarshal.AsSpan(_runs)[IndexOf(offset)..];

    /// <summary>Adds records behind all others.</summary>
    public void Append(Run run)
    {
        Enter(run);
        if (_runs is [.., var before] && before with { First = before.Last + 1, Last = run.Last } == run)
        {
            _runs[^1] = before with { Last = run.Last };
        }
        else
        {
            _runs.Add(run);
        }
    }

    /// <summary>Replaces the runs between two offsets; those for which the change gives null are finished.</summary>
    public void Change(long first, long last, Func<Run, Run?> change)
    {
        var from = SplitAt(first);
        Replace(from, SplitAt(last + 1), change);
    }

    /// <summary>The same for all runs.</summary>
    public void ChangeAll(Func<Run, Run?> change)
    {
        DueMs = long.MaxValue;
        Replace(0, _runs.Count, change);
    }

    private void Replace(int from, int to, Func<Run, Run?> change)
    {
        var kept = from;
        for (var i = from; i < to; i++)
        {
            var run = _runs[i];
            Count -= run.Count;
            WaitingCount -= run.WaitingCount;
            _counts[(int)run.State] -= run.Count;
            if (change(run) is { } changed)
            {
                Enter(changed);
                _runs[kept++] = changed;
            }
        }

        _runs.RemoveRange(kept, to - kept);
    }

    private void Enter(Run run)
    {
        Count += run.Count;
        WaitingCount += run.WaitingCount;
        _counts[(int)run.State] += run.Count;
        DueMs = Math.Min(DueMs, run.DueMs);
    }

    /// <returns>The first run that begins at the offset or later.</returns>
    private int SplitAt(long offset)
    {
        var index = IndexOf(offset);
        if (index == _runs.Count || _runs[index].First >= offset)
        {
            return index;
        }

        _runs.Insert(index + 1, _runs[index] with { First = offset });
        _runs[index] = _runs[index] with { Last = offset - 1 };
        return index + 1;
    }

    private int IndexOf(long offset)
    {
        var (low, high) = (0, _runs.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _runs[middle].Last < offset ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
