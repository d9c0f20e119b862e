using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster.Failover;

/// <summary>Carries a node's verdict out, and tells the operator. One caller at a time, up to its first wait.</summary>
/// <param name="node">The node.</param>
/// <param name="verdict">The newest verdict.</param>
/// <param name="logger">Where ailments are told.</param>
internal sealed class Remedies(IWatchedNode node, Func<Verdict> verdict, ILogger logger)
{
    private const long ReminderMs = 60_000;

    private readonly List<Ailment> _told = [];
    private long _remindAtMs = long.MinValue;
    private (Ailments Ailments, MetadataImage Image)? _decided;
    private volatile bool _isDeciding;
    private bool _wasStuck;

    /// <summary>Does what the verdict asks for; ends when the controller has decided, if it was asked.</summary>
    public Task ApplyAsync(long nowMs)
    {
        var found = verdict();
        node.SetQuorumGrace(found.QuorumGraceMs);
        foreach (var voterId in found.AbsentVoters)
        {
            node.OnVoterAbsent(voterId);
        }

        if (found.MustResign)
        {
            node.Resign();
        }

        node.Replicator?.StepBack(found.Ailments, found.IsOutOfDate, found.Rivals, found.CutOffFrom);
        node.Controller?.NoteAilments(found.Ailments);
        RemindOfOwn(found.Ailments, nowMs);
        TellCluster(found.Ailments);
        TellStuck(found.IsStuck);
        return node.Controller is { IsActive: true } controller
            && !_isDeciding
            && found.Ailments.Lasting.Any()
            && _decided != (found.Ailments, controller.Current)
                ? DecideAsync(controller, found.Ailments)
                : Task.CompletedTask;
    }

    private static bool IsSame(Ailment one, Ailment other) =>
        (one.NodeId, one.Kind, one.Path) == (other.NodeId, other.Kind, other.Path);

    private async Task DecideAsync(Controller controller, Ailments ailments)
    {
        _isDeciding = true;
        try
        {
            // The turn may come late, and what has passed by then is left alone.
            var image = controller.Current;
            var error = await controller.StepBackAsync(() => verdict().Ailments).ConfigureAwait(false);
            _decided = error == ErrorCode.None ? (ailments, image) : null;
        }
        finally
        {
            _isDeciding = false;
        }
    }

    private void RemindOfOwn(Ailments ailments, long nowMs)
    {
        var own = ailments.Lasting.Where(ailment => ailment.NodeId == node.NodeId).ToList();
        if (own.Count > 0 && nowMs >= _remindAtMs)
        {
            _remindAtMs = nowMs + ReminderMs;
            logger.LogWarning(
                "This faulty node gives up leadership: {Ailments}", string.Join("; ", own.Select(one => one.Text)));
        }
    }

    private void TellStuck(bool isStuck)
    {
        if (isStuck && !_wasStuck)
        {
            logger.LogWarning(
                ClusterEvents.Of("controller-stuck"),
                "Node {NodeId} makes no progress on the metadata, and will not be the active controller until it does",
                node.NodeId);
        }

        _wasStuck = isStuck;
    }

    // All nodes see the same, so only the one that acts on it tells.
    private void TellCluster(Ailments ailments)
    {
        if (node.Controller is not { IsActive: true })
        {
            _told.Clear();
            return;
        }

        foreach (var ailment in ailments.Lasting.Where(one => !_told.Exists(told => IsSame(told, one))).ToList())
        {
            _told.Add(ailment);
            logger.LogWarning(
                ClusterEvents.Of(ailment.Name), "Other replicas take over where they can: {Ailment}", ailment.Text);
        }

        foreach (var ailment in _told.FindAll(told => !ailments.All.Any(one => IsSame(told, one))))
        {
            _told.Remove(ailment);
            if (node.Image.FindBroker(ailment.NodeId) is not { IsActive: false }
                && !ailments.All.Any(one => one.NodeId == ailment.NodeId))
            {
                logger.LogInformation(
                    ClusterEvents.Of("node-recovered"),
                    "Node {NodeId} has recovered from {Ailment} and may rejoin the ISR",
                    ailment.NodeId,
                    ailment.Name);
            }
        }
    }
}
