using FastLog.Cluster.Failover;
using FastLog.Platform;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster.Health;

/// <summary>Says which queues are stalled, and logs when that begins and ends. It has no clock, and one caller at a
/// time shows it the ages about once a second.</summary>
internal sealed class StallList(int nodeId, ILogger logger)
{
    // An overloaded queue stalls again and again, and the log takes that for one stall.
    private static readonly TimeSpan QuietTime = TimeSpan.FromMinutes(1);

    private readonly Dictionary<QueueProgress, DateTimeOffset> _toldAt = [];
    private Dictionary<QueueProgress, (Stall Stall, bool IsTold)> _overdue = [];

    public IReadOnlyList<Stall> Look(
        IEnumerable<(QueueProgress Queue, (TimeSpan Age, string? Subject) Oldest)> queues, DateTimeOffset now)
    {
        List<Stall> stalls = [];
        (var before, _overdue) = (_overdue, []);
        foreach (var (queue, (age, subject)) in queues.Where(one => one.Oldest.Age >= Stall.AgeMaxOf(one.Queue.Kind)))
        {
            if (before.Remove(queue, out var known))
            {
                stalls.Add(known.Stall);
                _overdue[queue] = known with { IsTold = known.IsTold || TryTell(queue, known.Stall, now) };
            }
            else
            {
                // It counts from the next look on, because all work is old just after a pause of the process.
                _overdue[queue] = (Stall.Of(nodeId, queue, now - age, subject), IsTold: false);
            }
        }

        foreach (var (queue, _) in before.Where(one => one.Value.IsTold))
        {
            logger.LogInformation(
                ClusterEvents.Of("queue-moving"),
                "The {Kind} queue '{Name}' of node {NodeId} is no longer held up",
                Stall.LabelOf(queue.Kind),
                queue.Name,
                nodeId);
        }

        return stalls;
    }

    private bool TryTell(QueueProgress queue, Stall stall, DateTimeOffset now)
    {
        if (_toldAt.TryGetValue(queue, out var toldAt) && (now - toldAt).Duration() < QuietTime)
        {
            return false;
        }

        _toldAt[queue] = now;
        logger.LogWarning(ClusterEvents.Of("queue-stuck"), "Work is overdue: {Stall}", stall.Text);
        return true;
    }
}
