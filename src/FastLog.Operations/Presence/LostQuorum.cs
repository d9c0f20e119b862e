using static System.FormattableString;

namespace FastLog.Operations.Presence;

/// <summary>What an operator is told when no controller keeps the metadata up to date; asks nobody.</summary>
/// <param name="Cause">Which nodes do not answer, and what follows for the quorum.</param>
/// <param name="Effect">What still works, and what does not.</param>
/// <param name="Advice">What to do.</param>
public sealed record LostQuorum(string Cause, string Effect, string Advice)
{
    private const string Frozen = "no leader or in-sync replica can change, and neither can topics or configs";

    private const string OtherSide = "If the network is split, repair it, and run 'fastlog cluster health' on the "
        + "other side too, which may have a majority. Stop no other node meanwhile.";

    /// <summary>Null while the metadata is current.</summary>
    public static LostQuorum? Of(Attendance attendance)
    {
        if (!attendance.IsStale)
        {
            return null;
        }

        var (cause, remedy) = Explain(attendance);
        return new(cause, EffectIn(attendance), $"{remedy} {OtherSide}");
    }

    /// <summary>As in "nodes 1, 2 and 3".</summary>
    public static string NameOf(IReadOnlyList<int> ids) => ids is [var only]
        ? Invariant($"node {only}")
        : Invariant($"nodes {string.Join(", ", ids.SkipLast(1))} and {ids[^1]}");

    private static (string Cause, string Remedy) Explain(Attendance attendance)
    {
        var (missing, count) = (attendance.MissingVoters, attendance.VoterIds.Count);
        if (attendance.HasLostMajority)
        {
            var (left, needed) = (count - missing.Count, (count / 2) + 1);
            var share = count == 1 ? "there is no other"
                : Invariant($"{left} of {count} {(left == 1 ? "is" : "are")} left, and {needed} are needed");
            return ($"{Silent(missing)}, so the controllers have no majority: {share}", $"Start {NameOf(missing)}.");
        }

        // Older brokers do not say who the voters are, so all that is known is which brokers are gone.
        var silent = missing.Union(attendance.BrokersThatAre(BrokerStatus.Silent)).Order().ToList();
        return silent.Count > 0
            ? ($"{Silent(silent)}, and no controller is active: the controllers may have lost their majority",
                $"Start {NameOf(silent)}, and any controller that does not run.")
            : ("no controller is active, or no broker that answers can reach it",
                "Start any controller that does not run. If all run, read their logs, and check their disks.");
    }

    private static string EffectIn(Attendance attendance)
    {
        var rivalled = attendance.Contacts.Where(one => one.MayBeReplaced).Select(one => one.NodeId).Distinct().Order();
        return rivalled.ToList() is { Count: > 0 } ids
            ? $"Running brokers still serve the partitions that no silent broker could have taken over, but {Frozen}. "
                + $"A majority may go on without {NameOf(ids)}"
            : $"Running brokers still serve the partitions that they lead, but {Frozen}";
    }

    private static string Silent(IReadOnlyList<int> ids) =>
        $"{NameOf(ids)} {(ids.Count == 1 ? "does" : "do")} not answer";
}
