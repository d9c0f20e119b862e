using FastLog.Platform;
using FastLog.Replication.Hosting;
using FastLog.Storage;

namespace FastLog.Replication.Partitions;

/// <summary>
/// The logs that one directory has yet to delete and to open. They are done in rounds, so many share their syncs. A
/// round deletes first, and a deletion withdraws the opening before it: so one name's changes keep their order, and a
/// disk that hangs collects no more than one of each kind for a name. Thread-safe, and nothing here waits.
/// </summary>
/// <param name="runAsync">Does a round on the directory's executor, and does not throw.</param>
internal sealed class DirectoryChanges(Func<DirectoryChanges.Round, Task> runAsync)
{
    private readonly Lock _lock = new();
    private readonly HashSet<TopicPartition> _held = [];
    private Round _next = new();
    private Round? _running;
    private bool _isNextStarted;
    private volatile Task _done = Task.CompletedTask;

    /// <summary>Completes when all that was started is done, except for the names that are held.</summary>
    public Task Done => _done;

    public void Open(LogOpening opening)
    {
        lock (_lock)
        {
            _next.Openings.Add(opening.Partition, opening);
        }
    }

    public void Delete(TopicPartition partition, bool isReassigned, LogKeeping? keeping = null)
    {
        lock (_lock)
        {
            if (!(_next.Openings.Remove(partition, out var withdrawn) && withdrawn.IsNew))
            {
                // The folder is still that of the first topic that was deleted since the last round.
                if (keeping is not null)
                {
                    _next.Keepings.TryAdd(partition, keeping);
                }

                _next.Deletions[partition] = isReassigned;
            }
        }
    }

    /// <summary>The directory is to stop missing a log that it once had.</summary>
    public void Forget(TopicPartition partition)
    {
        lock (_lock)
        {
            _next.Forgotten.Add(partition);
        }
    }

    /// <summary>Has all that was added done, after the round that is running.</summary>
    public void Start()
    {
        lock (_lock)
        {
            if (!_isNextStarted && !_next.IsEmpty)
            {
                var before = _done;
                _isNextStarted = true;
                _done = NodeEnvironment.Current.Run(() => RunAfterAsync(before));
            }
        }
    }

    /// <summary>Keeps a name out of the rounds, because a move works on it.</summary>
    /// <returns>False while the name has changes to come, which the move must not overtake.</returns>
    public bool TryHold(TopicPartition partition)
    {
        lock (_lock)
        {
            return !_next.Contains(partition) && _running?.Contains(partition) != true && _held.Add(partition);
        }
    }

    public bool Holds(TopicPartition partition)
    {
        lock (_lock)
        {
            return _held.Contains(partition);
        }
    }

    public void Release(TopicPartition partition)
    {
        lock (_lock)
        {
            _held.Remove(partition);
        }
    }

    /// <summary>Takes the next round out. The caller does it.</summary>
    public Round Take()
    {
        lock (_lock)
        {
            var round = _next;
            _next = round.SplitOff(_held);
            return round;
        }
    }

    private async Task RunAfterAsync(Task before)
    {
        await before.ConfigureAwait(false);
        Round round;
        lock (_lock)
        {
            _isNextStarted = false;
            _running = round = Take();
        }

        await runAsync(round).ConfigureAwait(false);
        lock (_lock)
        {
            _running = null;
        }
    }

    /// <summary>Changes that are made together, in the order of these properties.</summary>
    internal sealed class Round
    {
        public HashSet<TopicPartition> Forgotten { get; } = [];

        /// <summary>Those of the deletions whose logs are put away instead, where that is possible.</summary>
        public Dictionary<TopicPartition, LogKeeping> Keepings { get; } = [];

        /// <summary>Says of each log whether it has moved to other brokers.</summary>
        public Dictionary<TopicPartition, bool> Deletions { get; } = [];

        public Dictionary<TopicPartition, LogOpening> Openings { get; } = [];

        public bool IsEmpty => Forgotten.Count + Deletions.Count + Openings.Count == 0;

        public bool Contains(TopicPartition partition) =>
            Forgotten.Contains(partition) || Deletions.ContainsKey(partition) || Openings.ContainsKey(partition);

        public Round SplitOff(IEnumerable<TopicPartition> partitions)
        {
            var rest = new Round();
            foreach (var partition in partitions)
            {
                if (Keepings.Remove(partition, out var keeping))
                {
                    rest.Keepings.Add(partition, keeping);
                }

                if (Deletions.Remove(partition, out var isReassigned))
                {
                    rest.Deletions.Add(partition, isReassigned);
                }

                if (Openings.Remove(partition, out var opening))
                {
                    rest.Openings.Add(partition, opening);
                }
            }

            return rest;
        }
    }
}
