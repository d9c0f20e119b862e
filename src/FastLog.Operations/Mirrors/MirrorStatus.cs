using System.Text.Json.Serialization;
using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>How a mirror or one of its topics is.</summary>
/// <param name="Name">Its name.</param>
/// <param name="State">The state of its partitions that most needs attention.</param>
/// <param name="Partitions">How many partitions it has.</param>
/// <param name="LagRecords">By how many offsets it is behind; null while that is not known, and after a switch.</param>
/// <param name="LagMs">For how long it has not been known to be complete; null if a partition does not say.</param>
/// <param name="Problems">What is wrong.</param>
public record MirrorStatus(
    string Name, MirrorState State, int Partitions, long? LagRecords, long? LagMs, IReadOnlyList<string> Problems)
{
    private const int ProblemsMax = 10;
    private const long LagMsMax = 300_000;

    // A mirror with a long interval may miss this many rounds before its last comparison is too old.
    private const int MissedRoundsMax = 20;

    private static readonly MirrorState[] ByUrgency =
    [
        MirrorState.Failed, MirrorState.Paused, MirrorState.Waiting, MirrorState.Switching, MirrorState.Mirroring,
        MirrorState.Switched,
    ];

    /// <summary>How long ago the last complete comparison of its topics, configs, groups, ACLs and schemas began. All
    /// that differed then is repaired, or among the problems. Null for a topic, and while there is none.</summary>
    [JsonInclude]
    public long? ComparedMs { get; init; }

    /// <summary>What the sync leaves as it is, but the operator should know before a switch.</summary>
    [JsonInclude]
    public IReadOnlyList<string> Notices { get; init; } = [];

    /// <summary>Whether it is known to be in sync but for its lag, or has done its work.</summary>
    public bool IsHealthy =>
        this is { State: MirrorState.Mirroring or MirrorState.Switched, Problems: [], LagMs: not > LagMsMax };

    /// <summary>Whether a mirror has done its work: nothing follows any more, not even a new topic.</summary>
    public static bool IsSwitched(MirrorDescription mirror) =>
        !mirror.Topics.Any(topic => topic.IsCopying) && MirrorNotes.Switched.AreIn(mirror.Notes);

    /// <summary>That of a mirror, with the problems of its sync.</summary>
    public static MirrorStatus Of(MirrorDescription mirror)
    {
        var status = Of(mirror.Name, [.. mirror.Topics.SelectMany(topic => topic.Partitions)]);
        var isSwitched = IsSwitched(mirror);
        var ofSync = isSwitched || mirror.IsPaused ? [] : DifferencesOf(mirror).Concat(JudgeAge(mirror));
        return status with
        {
            State = status.Partitions > 0 ? status.State
                : isSwitched ? MirrorState.Switched
                : mirror.IsPaused ? MirrorState.Paused
                : MirrorState.Mirroring,
            Problems = [.. status.Problems, .. ofSync],
            ComparedMs = isSwitched ? null : AgeOf(mirror),
            Notices = [.. mirror.Comparisons.SelectMany(part => part.Notices)],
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
            copying.Any(one => one.LagMs is null) ? null : copying.Max(one => one.LagMs),
            [.. problems.Take(ProblemsMax)]);
    }

    /// <summary>What the sync could not repair or read.</summary>
    public static IEnumerable<string> DifferencesOf(MirrorDescription mirror) => mirror.Comparisons.Count > 0
        ? mirror.Comparisons.SelectMany(part => part.Differences, (part, text) => $"{part.Part}: {text}")
        : MirrorNotes.Problems.Of(mirror)
            .SelectMany(part => part.Value.Split('\n'), (part, text) => $"{part.Key}: {text}");

    /// <summary>Why the copy may not be what the source was. That the source is gone is no news in a failover.
    /// </summary>
    public static IEnumerable<string> WarningsForFailover(MirrorDescription mirror, IEnumerable<MirroredTopic> topics)
    {
        string[] ofPause = mirror.IsPaused ? ["the mirror was paused, so the copy lacks all changes since then"] : [];
        var failed = topics.SelectMany(topic => topic.Partitions).Where(one => one.State == MirrorState.Failed);
        return IsSwitched(mirror) ? [] :
        [
            .. ofPause,
            .. Of(mirror.Name, [.. failed]).Problems.Select(problem => $"copying had failed for {problem}"),
            .. mirror.Comparisons.Where(part => part.Part != MirrorSync.SourcePart && part.Differences.Count > 0)
                .Select(part => $"the {part.Part} were not known to be in sync"),
            .. JudgeAge(mirror),
        ];
    }

    /// <summary>Why the last comparison proves too little, if it does.</summary>
    internal static IEnumerable<string> JudgeAge(MirrorDescription mirror)
    {
        var comparedMs = AgeOf(mirror);
        var cause = mirror.Comparisons.Count == 0
            ? ": the active broker with the lowest id reports no sync. If it runs an earlier release, upgrade it"
            : mirror.Comparisons.Where(part => part.Pending is not null).Select(part => $": {part.Pending}")
                .FirstOrDefault();
        var intervalMs = (long)MirrorSettings.In(mirror.Notes).SyncIntervalMs;
        if (comparedMs is null)
        {
            yield return $"no comparison with the source is complete yet{cause}";
        }
        else if (comparedMs > Math.Max(LagMsMax, MissedRoundsMax * intervalMs))
        {
            yield return $"the last complete comparison with the source is {comparedMs / 60_000} min old{cause}";
        }
    }

    private static long? AgeOf(MirrorDescription mirror) =>
        mirror.Comparisons.Any(part => part.AgeMs is null) ? null : mirror.Comparisons.Max(part => part.AgeMs);
}
