using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Replication.Partitions;

namespace FastLog.Cluster.Health;

/// <summary>
/// Gives an age to the records that a broker's leaders have taken and not yet committed. Under overload each sync and
/// each fetch may be short while a write waits for many of them, so no other queue shows that time. The logs' ends are
/// sampled, which costs a produce nothing. One caller at a time.
/// </summary>
internal sealed class UncommittedWrites(ReplicaRegistry replicas)
{
    // With a look each second, some sample is overdue for as long as writes are.
    private const int SamplesMax = 10;

    private readonly List<Sample> _samples = [];

    public QueueProgress Progress { get; } = new(QueueKind.Write, "uncommitted");

    public void Look()
    {
        _samples.RemoveAll(sample => sample.TryFinish());
        if (_samples.Count < SamplesMax
            && replicas.Partitions.Select(led => new Mark(led, led.Log.LogEndOffset)).Where(mark => mark.IsAwaited)
                .ToList() is { Count: > 0 } marks)
        {
            _samples.Add(new Sample(marks, Progress.Begin()));
        }
    }

    private readonly record struct Mark(Partition Partition, long EndOffset)
    {
        // Below min.insync.replicas the high watermark stands still on purpose, and another check says so.
        public bool IsAwaited => Partition.HighWatermark < EndOffset
            && Partition is { Failure: ErrorCode.None, HasEnoughInSyncReplicas: true };
    }

    private sealed class Sample(List<Mark> marks, QueueProgress.Ticket ticket)
    {
        public bool TryFinish()
        {
            marks.RemoveAll(mark => !mark.IsAwaited);
            if (marks.Count > 0)
            {
                ticket.Subject = marks[0].Partition.ToString();
                return false;
            }

            ticket.Dispose();
            return true;
        }
    }
}
