using FastLog.Network;
using FastLog.Platform;
using FastLog.Replication.Partitions;
using Microsoft.Extensions.ObjectPool;

namespace FastLog.Broker.Producers;

/// <summary>
/// Starts the queues of many partitions with one wake-up for each disk: the thread that has served one queue goes on
/// to the next. A queue that hangs holds up only this round, since every writer starts its own. One thread at a time.
/// </summary>
public sealed class AppendRounds
{
    private static readonly ObjectPool<Round> Spare = ObjectPools.Of(() => new Round(), keptMax: 256);

    private readonly List<(DiskExecutor Disk, Round Round)> _rounds = [];
    private Partition? _last;

    /// <summary>A batch waits in the partition's queue.</summary>
    public void Add(Partition partition)
    {
        if (partition != _last)
        {
            _last = partition;
            RoundOf(partition.Disk).Queues.Enqueue(partition.Appends);
        }
    }

    /// <summary>Hands what was added to the disks.</summary>
    public void Start()
    {
        foreach (var (_, round) in _rounds)
        {
            round.GoOn();
        }

        _rounds.Clear();
        _last = null;
    }

    private Round RoundOf(DiskExecutor disk)
    {
        foreach (var known in _rounds)
        {
            if (known.Disk == disk)
            {
                return known.Round;
            }
        }

        _rounds.Add((disk, Spare.Get()));
        return _rounds[^1].Round;
    }

    private sealed class Round
    {
        private readonly Action _goOn;

        public Round() => _goOn = GoOn;

        public Queue<AppendQueue> Queues { get; } = [];

        public void GoOn()
        {
            while (Queues.TryDequeue(out var queue))
            {
                if (queue.Start(Queues.Count > 0 ? _goOn : null))
                {
                    return;
                }
            }

            Spare.Return(this);
        }
    }
}
