using System.Runtime.InteropServices;
using FastLog.Platform.Sharing;
using FastLog.Storage.Parts;

namespace FastLog.Storage.Flushing;

/// <summary>
/// The commits that wait for a round. They queue here and not in the device, so others can pass them, and they grow
/// while they wait. A state machine, whose times are seconds on any one clock.
/// </summary>
internal sealed class RoundQueue(PlannerScale scale)
{
    /// <summary>
    /// A round takes at least this share of the large commits that wait. They gain little by waiting, and on a disk
    /// with a write cache each round costs a flush of that cache.
    /// </summary>
    private const double LargeShareMin = 0.5;

    private readonly List<Commit> _waiting = [];

    public bool IsEmpty => _waiting.Count == 0;

    /// <summary>Since when the oldest commit waits; infinite for none.</summary>
    public double OldestSince { get; private set; } = double.PositiveInfinity;

    /// <summary>The time that the device needs for the commits that the last round has left.</summary>
    public double LeftSeconds { get; private set; }

    /// <param name="log">The log.</param>
    /// <param name="mayUseJournal">False if the journal cannot take this commit, however small it is.</param>
    /// <param name="since">When the commit began to wait.</param>
    /// <param name="countedBytes">The bytes that were counted for a step of the journal, which declined them.</param>
    public void Add(IScheduledLog log, bool mayUseJournal, double since, int countedBytes = 0)
    {
        _waiting.Add(new Commit(log, mayUseJournal, since, countedBytes));
        OldestSince = Math.Min(OldestSince, since);
    }

    /// <summary>
    /// Moves the commits of the next round to a list. Small and large ones get half of the round each, and what the
    /// other kind leaves, so neither waits for a long queue of the other.
    /// </summary>
    public void Take(in DiskPlan plan, List<Commit> round)
    {
        var (smallSeconds, largeSeconds) = Weigh(plan);
        var seconds = Math.Max(plan.RoundSeconds, LargeShareMin * largeSeconds);
        if (smallSeconds + largeSeconds > seconds)
        {
            _waiting.Sort(static (one, other) => one.Due.CompareTo(other.Due));
        }

        // One large commit may exceed its half by far, and the small ones then get as much.
        var takenSeconds = Take(isSmall: false, Math.Max(seconds / 2, seconds - smallSeconds), round);
        takenSeconds += Take(isSmall: true, Math.Max(takenSeconds, seconds - takenSeconds), round);
        LeftSeconds = IsEmpty ? 0 : smallSeconds + largeSeconds - takenSeconds;
    }

    /// <returns>The time that the device needs for the commits that were taken.</returns>
    private double Take(bool isSmall, double seconds, List<Commit> round)
    {
        var (keptCount, takenSeconds) = (0, 0.0);
        OldestSince = double.PositiveInfinity;
        foreach (var commit in CollectionsMarshal.AsSpan(_waiting))
        {
            if (commit.IsSmall == isSmall && (takenSeconds < seconds || commit.Seconds == 0))
            {
                takenSeconds += commit.Seconds;
                round.Add(commit);
            }
            else
            {
                (_waiting[keptCount++], OldestSince) = (commit, Math.Min(OldestSince, commit.Since));
            }
        }

        CollectionsMarshal.SetCount(_waiting, keptCount);
        return takenSeconds;
    }

    private (double SmallSeconds, double LargeSeconds) Weigh(in DiskPlan plan)
    {
        var (smallSeconds, largeSeconds) = (0.0, 0.0);
        foreach (ref var commit in CollectionsMarshal.AsSpan(_waiting))
        {
            commit.SizeInBytes = Math.Max(0, commit.Log.UncommittedBytes);
            commit.Worth = commit.SizeInBytes + (commit.Log.JournaledBytes / 2);
            commit.IsSmall = commit.MayUseJournal && commit.SizeInBytes <= scale.SmallCommitBytesMax;

            // A tiny commit that cannot use the journal gains nothing by waiting either, so each round takes it.
            commit.Seconds = commit.SizeInBytes < scale.MovedCommitBytesMin
                ? 0
                : plan.SecondsOf(commit.SizeInBytes, commit.IsSmall, commit.Log.IsCached, scale);
            (commit.IsSmall ? ref smallSeconds : ref largeSeconds) += commit.Seconds;
        }

        // Large commits go in about the order in which they would end if all shared the device evenly.
        foreach (ref var commit in CollectionsMarshal.AsSpan(_waiting))
        {
            commit.Due = commit.Since + (commit.IsSmall ? 0 : Math.Min(_waiting.Count * commit.Seconds, largeSeconds));
        }

        return (smallSeconds, largeSeconds);
    }

    /// <summary>A log that waits, as the last round has seen it.</summary>
    internal record struct Commit(IScheduledLog Log, bool MayUseJournal, double Since, int CountedBytes)
    {
        public int SizeInBytes { get; set; }

        /// <summary>What a write to its segment saves: its second copy, and a part of the log's next write-out.
        /// </summary>
        public long Worth { get; set; }

        /// <summary>Whether its round chooses between the journal and its segment.</summary>
        public bool IsSmall { get; set; }

        /// <summary>The time that the device needs for it; 0 while the limit is unknown.</summary>
        public double Seconds { get; set; }

        /// <summary>Its place in the order of its kind.</summary>
        public double Due { get; set; }
    }
}
