using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Operations.Presence;
using FastLog.Protocol;
using static FastLog.Operations.Presence.LostQuorum;

namespace FastLog.Server.Commands.Health;

/// <summary>Judges which brokers and controllers are there; asks nobody.</summary>
internal static class PresenceChecks
{
    public const string QuorumName = "quorum";

    private const string BrokersName = "brokers";
    private const long VoterSilenceMsMax = 10_000;

    /// <summary>The finding that no controller is active, which explains all silent nodes; null if one is.</summary>
    public static HealthCheck? NoController(Attendance attendance, Causes causes) =>
        LostQuorum.Of(attendance) is { } lost
            ? causes.Add(
                HealthCheck.Failed(QuorumName, $"{lost.Cause}. {lost.Effect}", lost.Advice),
                [.. attendance.MissingVoters, .. attendance.BrokersThatAre(BrokerStatus.Silent)])
            : null;

    /// <summary>Whether all voters follow the active controller.</summary>
    public static HealthCheck Quorum(Attendance attendance, Causes causes)
    {
        if (attendance.Quorum is not { } quorum)
        {
            return Undescribed(attendance.QuorumFailure!);
        }

        // The leader's own time is its present, whatever the clock says here.
        var nowMs = quorum.Voters.Max(voter => voter.LastFetchMs);
        var missing = attendance.MissingVoters;
        var behind = quorum.Voters
            .Where(voter => voter.NodeId != quorum.LeaderId)
            .Where(voter => nowMs - voter.LastCaughtUpMs > VoterSilenceMsMax || missing.Contains(voter.NodeId))
            .ToLookup(
                voter => nowMs - voter.LastFetchMs > VoterSilenceMsMax || missing.Contains(voter.NodeId),
                voter => voter.NodeId);
        List<int> down = [.. behind[true]], slow = [.. behind[false]];
        var (count, left) = (quorum.Voters.Count, quorum.Voters.Count - down.Count - slow.Count);
        var inSync = $"{CountOf(left, count, "controller")} in sync";
        if (left == count)
        {
            return HealthCheck.Ok(QuorumName, $"node {quorum.LeaderId} is the active controller, and {inSync}");
        }

        var states = string.Join(" and ", StateOf(down, "down").Concat(StateOf(slow, "lagging")));
        var check = HealthCheck.Warning(
            QuorumName,
            $"only {inSync}, and the cluster needs {(count / 2) + 1}",
            (down.Count > 0 ? $"Start {NameOf(down)}" : $"Let {NameOf(slow)} catch up")
            + " before you stop another controller; 'fastlog cluster quorum' shows the lag. "
            + "A controller whose disk was replaced must be removed as a voter and added again.");
        check = causes.Add(check, [.. down, .. slow]);
        return check.CausedBy is null ? check with { Reason = $"{states}, so {check.Reason}" } : check;
    }

    /// <summary>The check for a quorum that is not described, although it is not known to be lost.</summary>
    public static HealthCheck Undescribed(KafkaException failure) => failure.ErrorCode == ErrorCode.RequestTimedOut
        ? HealthCheck.Failed(
            QuorumName,
            "the active controller does not answer in time, although the brokers hear it",
            "Read the log of the active controller, and check its disk and its load.")
        : Unanswered.Check(QuorumName, failure);

    /// <summary>Whether all registered brokers serve: one check, and one more for those that only the caller misses.
    /// </summary>
    public static IEnumerable<HealthCheck> Brokers(Attendance attendance, Causes causes)
    {
        var (down, cutOff) =
            (attendance.BrokersThatAre(BrokerStatus.Down), attendance.BrokersThatAre(BrokerStatus.CutOff));
        var (silent, unreached) =
            (attendance.BrokersThatAre(BrokerStatus.Silent), attendance.BrokersThatAre(BrokerStatus.Unreached));
        int[] absent = [.. down, .. silent, .. cutOff];
        var count = attendance.Brokers.Count;
        var running = $"{CountOf(count - absent.Length, count, "broker")} running";
        string[] states =
        [
            .. StateOf(down, "down"), .. SilenceOf(silent), .. StateOf(cutOff, "cut off from the controllers"),
        ];
        if (absent.Length > 0)
        {
            var reason = $"{string.Join(" and ", states)}, so only {running}";
            var check = HealthCheck.Warning(BrokersName, reason, AdviceFor([.. down.Concat(silent).Order()], cutOff));
            yield return causes.Add(check, absent);
        }
        else
        {
            yield return HealthCheck.Ok(BrokersName, unreached.Count == 0 ? running : $"by the metadata, {running}");
        }

        if (unreached.Count > 0)
        {
            yield return Unreached(attendance, unreached);
        }
    }

    // It has a name of its own, because consequences find their cause by name.
    private static HealthCheck Unreached(Attendance attendance, IReadOnlyList<int> ids)
    {
        var endpoint = attendance.Brokers.First(broker => broker.NodeId == ids[0]).Endpoint;
        var why = attendance.Failures.GetValueOrDefault(endpoint)?.Message ?? $"no answer from {endpoint}";
        var (heard, process) = ids.All(attendance.IsHeard)
            ? (", but other brokers get heartbeats from there", "")
            : ("", "the process and ");
        return HealthCheck.Failed(
            "unreached-brokers",
            $"{SilenceOf(ids)[0]} this client{heard}: {why}",
            $"Check {process}advertised.listeners there, and the network from this machine. Until then those disks "
                + "and replicas cannot be checked.");
    }

    private static string AdviceFor(IReadOnlyList<int> gone, IReadOnlyList<int> cutOff)
    {
        List<string> sentences = [];
        if (gone.Count > 0)
        {
            var id = gone is [var only] ? $"{only}" : "ID";
            sentences.Add(
                $"Start {NameOf(gone)}, and stop no other meanwhile. If the process runs, its log says why it has not "
                + "joined. If it is gone for good, start a node with the same id on an empty disk. Or, once another "
                + $"broker can take its replicas, move them with 'fastlog cluster drain {id} --execute', and then "
                + $"remove it with 'fastlog cluster unregister {id}'.");
        }

        if (cutOff.Count > 0)
        {
            sentences.Add(
                $"Check the network between {NameOf(cutOff)} and the controllers, and the disk of the metadata log "
                + "there. A node that is cut off rejoins by itself once the fault is gone.");
        }

        return string.Join(' ', sentences);
    }

    private static string[] StateOf(IReadOnlyList<int> ids, string state) =>
        ids.Count == 0 ? [] : [$"{NameOf(ids)} {(ids.Count == 1 ? "is" : "are")} {state}"];

    private static string[] SilenceOf(IReadOnlyList<int> ids) =>
        ids.Count == 0 ? [] : [$"{NameOf(ids)} {(ids.Count == 1 ? "does" : "do")} not answer"];

    private static string CountOf(int some, int all, string noun) =>
        $"{some} of {all} {noun}{(all == 1 ? "" : "s")} {(some == 1 ? "is" : "are")}";
}
