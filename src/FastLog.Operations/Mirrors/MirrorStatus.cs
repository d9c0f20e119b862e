using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>How a mirror or one of its topics is.</summary>
/// <param name="Name">Its name.</param>
/// <param name="State">The state of its partitions that most needs attention.</param>
/// <param name="Partitions">How many partitions it has.</param>
/// <param name="LagRecords">By how many offsets it is behind; null while that is not known, and after a switch.</param>
/// <param name="LagMs">For how long it has not been known to be complete.</param>
/// <param name="Problems">What is wrong.</param>
public record MirrorStatus(
    string Name, MirrorState State, int Partitions, long? LagRecords, long? LagMs, IReadOnlyList<string> Problems)
{
    private const int ProblemsMax = 10;

    private static readonly MirrorState[] ByUrgency =
    [
        MirrorState.Failed, MirrorState.Paused, MirrorState.Waiting, MirrorState.Switching, MirrorState.Mirroring,
        MirrorState.Switched,
    ];

    /// <summary>Whether a mirror has done its work: nothing follows any more, not even a new topic.</summary>
    public static bool IsSwitched(MirrorDescription mirror) =>
        !mirror.Topics.Any(topic => topic.IsCopying) && MirrorNotes.Switched.AreIn(mirror.Notes);

    /// <summary>That of a mirror, with the problems of its sync.</summary>
    public static MirrorStatus Of(MirrorDescription mirror)
    {
        var status = Of(mirror.Name, [.. mirror.Topics.SelectMany(topic => topic.Partitions)]);
        var isSwitched = IsSwitched(mirror);
        var ofSync = MirrorNotes.Problems.Of(mirror).Where(_ => !isSwitched && !mirror.IsPaused)
            .SelectMany(part => part.Value.Split('\n'), (part, line) => $"{part.Key}: {line}");
        return status with
        {
            State = status.Partitions > 0 ? status.State
                : isSwitched ? MirrorState.Switched
                : mirror.IsPaused ? MirrorState.Paused
                : MirrorState.Mirroring,
            Problems = [.. status.Problems, .. ofSync.Order(StringComparer.Ordinal)],
        };
    }

    /// <summary>That of some partitions.</summary>
    public static MirrorStatus Of(string name, IReadOnlyList<MirroredPartition> partitions)
    {
        var copying = partitions.Where(one => one.State is not (MirrorState.Switching or MirrorState.Switched));
        var lags = copying.Select(one => one.LagFrom(one.EndOffset)).ToList();
        var problems = partitions.Where(one => one.Problem is not null)
            .OrderBy(one => one.State != MirrorState.Failed)
            .GroupBy(one => one.Problem, one => one.Partition)
            .Select(same => $"{same.First()}{(same.Count() > 1 ? $" and {same.Count() - 1} more" : "")}: {same.Key}");
        return new MirrorStatus(
            name,
            Array.Find(ByUrgency, state => partitions.Any(one => one.State == state)),
            partitions.Count,
            lags.Count == 0 || lags.Contains(null) ? null : lags.Sum(),
            copying.Max(one => one.LagMs),
            [.. problems.Take(ProblemsMax)]);
    }
}
