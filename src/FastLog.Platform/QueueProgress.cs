namespace FastLog.Platform;

/// <summary>
/// Knows the age of the oldest work in one queue. The queue takes a ticket when work arrives and returns it when the
/// work is done, so an idle queue has no age. Thread-safe, and it allocates nothing once it is warm.
/// </summary>
/// <param name="kind">What the queue does.</param>
/// <param name="name">Tells the queues of one kind apart, as the path of a log directory does.</param>
public sealed class QueueProgress(QueueKind kind, string name)
{
    private const int SpareTicketsMax = 1024;

    private readonly TimeProvider _time = NodeEnvironment.Current.Time;
    private readonly Lock _lock = new();
    private readonly List<Ticket> _open = [];
    private readonly Stack<Ticket> _spare = [];

    public QueueKind Kind => kind;

    public string Name => name;

    /// <summary>The age of the oldest work, which is zero for none, and what that work last waited for.</summary>
    public (TimeSpan Age, string? Subject) Oldest
    {
        get
        {
            lock (_lock)
            {
                return _open.Where(ticket => ticket.HasAge).MinBy(ticket => ticket.Since) is { } oldest
                    ? (_time.GetElapsedTime(oldest.Since), oldest.Subject)
                    : default;
            }
        }
    }

    /// <summary>Work has arrived. The caller disposes the ticket exactly once, when the work is done.</summary>
    public Ticket Begin(string? subject = null)
    {
        lock (_lock)
        {
            var ticket = _spare.TryPop(out var spare) ? spare : new Ticket(this);
            (ticket.Place, ticket.Subject, ticket.WaitsFor) = (_open.Count, subject, this);
            ticket.Renew();
            _open.Add(ticket);
            return ticket;
        }
    }

    private void End(Ticket ticket)
    {
        lock (_lock)
        {
            var last = _open[^1];
            (_open[ticket.Place], last.Place) = (last, ticket.Place);
            _open.RemoveAt(_open.Count - 1);
            (ticket.Place, ticket.Subject, ticket.IsAbandoned) = (-1, null, null);
            if (_spare.Count < SpareTicketsMax)
            {
                _spare.Push(ticket);
            }
        }
    }

    /// <summary>Stands for one piece of work. The queue uses the object again after it is disposed.</summary>
    public sealed class Ticket(QueueProgress queue) : IDisposable
    {
        private long _since;

        /// <summary>What the work waits for, such as a file or a partition.</summary>
        public string? Subject { get; set; }

        /// <summary>Work that waits for another queue, as a move does for its other disk, has no age here.</summary>
        internal QueueProgress? WaitsFor { get; set; }

        /// <summary>Says whether nothing depends on the work any more. It has no age then.</summary>
        public Func<bool>? IsAbandoned { get; set; }

        internal bool HasAge => WaitsFor == queue && IsAbandoned?.Invoke() != true;

        internal int Place { get; set; }

        public long Since => Volatile.Read(ref _since);

        /// <summary>Long work has finished a step, so its age begins again.</summary>
        public void Renew() => Volatile.Write(ref _since, queue._time.GetTimestamp());

        public void Dispose() => queue.End(this);
    }
}
