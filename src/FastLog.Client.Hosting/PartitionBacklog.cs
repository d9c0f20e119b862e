namespace FastLog.Client.Hosting;

/// <summary>
/// The records of one partition that were read and are not finished. It decides which may start, and how far a commit
/// may go. Records that must keep their order share a lane, and only the first of a lane may start.
/// </summary>
/// <remarks>Pure; guarded by its owner.</remarks>
internal sealed class PartitionBacklog(TopicAndPartition name, HandlerOrder order)
{
    private const int RecordOverheadBytes = 256;

    private readonly Dictionary<int, Job> _lastOfLanes = [];
    private readonly PriorityQueue<Job, long> _ready = new();

    // By offset and not by arrival, because reading goes back when a log is truncated.
    private readonly PriorityQueue<Job, long> _uncommittable = new();

    public TopicAndPartition Name => name;

    /// <summary>The memory of all records from the first unfinished one on, which a crash would repeat.</summary>
    public long SizeBytes { get; private set; }

    public bool HasReady => _ready.Count > 0;

    /// <summary>The first record that is not finished; <see cref="long.MaxValue"/> when all are.</summary>
    public long UnfinishedOffset => _uncommittable.TryPeek(out _, out var offset) ? offset : long.MaxValue;

    public void Add(ConsumedRecord record)
    {
        // Two keys with one hash only wait for each other.
        var lane = order == HandlerOrder.Key ? KeyPartitioner.Murmur2(record.Key.GetValueOrDefault().Span) : 0;
        var job = new Job(this, record, lane);
        if (_lastOfLanes.TryGetValue(lane, out var last))
        {
            last.Next = job;
        }
        else
        {
            MakeReady(job);
        }

        _lastOfLanes[lane] = job;
        _uncommittable.Enqueue(job, record.Offset);
        SizeBytes += SizeOf(record);
    }

    /// <summary>The oldest record that may start. Its lane waits until it is finished.</summary>
    public Job Take() => _ready.Dequeue();

    /// <summary>Lets the first of a lane start, or start again.</summary>
    public void MakeReady(Job job) => _ready.Enqueue(job, job.Record.Offset);

    public void Finish(Job job)
    {
        job.IsFinished = true;
        if (job.Next is { } next)
        {
            MakeReady(next);
            job.Next = null;
        }
        else
        {
            _lastOfLanes.Remove(job.Lane);
        }

        while (_uncommittable.TryPeek(out var first, out _) && first.IsFinished)
        {
            SizeBytes -= SizeOf(_uncommittable.Dequeue().Record);
        }
    }

    private static long SizeOf(ConsumedRecord record) =>
        RecordOverheadBytes + (record.Key?.Length ?? 0) + (record.Value?.Length ?? 0)
        + record.Headers.Sum(header => header.Key.Length + (header.Value?.Length ?? 0L));

    /// <summary>One record, and how its handling stands.</summary>
    internal sealed class Job(PartitionBacklog backlog, ConsumedRecord record, int lane)
    {
        public PartitionBacklog Backlog => backlog;

        public ConsumedRecord Record => record;

        public int Lane => lane;

        /// <summary>The next of its lane.</summary>
        public Job? Next { get; set; }

        public int Attempts { get; set; }

        public bool IsFinished { get; set; }
    }
}
