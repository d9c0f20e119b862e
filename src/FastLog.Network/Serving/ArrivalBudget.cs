namespace FastLog.Network;

/// <summary>
/// The memory of requests that have not been taken yet, over all connections. Each reserves the next part of itself
/// before it is read. At the bound it waits, but only behind requests of about its own size.
/// </summary>
/// <remarks>
/// <para>Unfinished requests could fill the bound and wait for each other for ever. So two of each size may leave it
/// and arrive to their end. One is the oldest, so that every request has its turn. The other is the newest, so that a
/// fast sender need not wait for all the slow ones that came before it. The largest requests have only the
/// place of the oldest, since a second one would cost too much. For all other sizes, connections that have proved to
/// be fast wait in a line of their own, where no crowd of slow newcomers can be ahead of them.</para>
/// <para>Lock order: the gate of a <see cref="RequestAdmission"/>, then this one's; waiters are woken outside of it.
/// The gate is taken only while some request is at the bound.</para>
/// </remarks>
/// <param name="bytesMax">The bound; less than 0 for none.</param>
/// <param name="requestBytesMax">The size of the largest request.</param>
public sealed class ArrivalBudget(long bytesMax, int requestBytesMax)
{
    // Each size is a quarter of the one before it. It has two lines, except for the largest. The last is for nodes.
    private const int SizesCount = 8;
    private const int NodesIndex = (2 * SizesCount) - 1;

    private readonly Lock _gate = new();
    private readonly Line[] _lines =
        [.. Enumerable.Range(0, NodesIndex + 1).Select(index => new Line { LetsNewestAhead = index > 0 })];

    private long _reservedBytes;
    private long _arrivedBytes;
    private long _lastNumber;
    private int _atBoundCount;

    /// <summary>How much of these requests has arrived.</summary>
    public long ArrivedBytes => Volatile.Read(ref _arrivedBytes);

    /// <summary>About what they hold. Those beyond the bound count only with what has arrived.</summary>
    public long HeldBytes => Math.Max(Volatile.Read(ref _reservedBytes), ArrivedBytes);

    /// <summary>The size of the largest request.</summary>
    public int RequestBytesMax => requestBytesMax;

    public bool HasWaiters
    {
        get
        {
            lock (_gate)
            {
                return Array.Exists(_lines, line => line.Waiting.Count > 0);
            }
        }
    }

    /// <summary>How much a request reserves in all with its next step. The steps grow with what has arrived, so
    /// announcing much reserves little.</summary>
    public static long EndOfStepAfter(long arrivedBytes) =>
        arrivedBytes + Math.Clamp(3 * arrivedBytes, BlockPool.SmallBytes, BlockPool.LargestPooledBytes);

    /// <summary>Begins the claim of a request. It reserves nothing yet.</summary>
    public void Open(Claim claim, int sizeBytes, bool isOfNode)
    {
        var rank = 0;
        for (var bytes = requestBytesMax / 4; sizeBytes <= bytes && rank < SizesCount - 1; bytes /= 4)
        {
            rank++;
        }

        claim.FastBytes = claim.IsSlow ? 0 : Math.Max(claim.FastBytes, claim.SizeBytes);
        var isFast = claim.FastBytes >= sizeBytes / 4;
        var index = isOfNode ? NodesIndex : Math.Max(0, (2 * rank) - (isFast ? 0 : 1));
        (claim.Budget, claim.SizeBytes) = (this, sizeBytes);
        (claim.WasSlow, claim.IsSlow, claim.IsOld) = (claim.IsSlow, false, false);
        (claim.Line, claim.Number) = (_lines[index], Interlocked.Increment(ref _lastNumber));
    }

    /// <summary>Lets a request have so many bytes in all. If it has to wait, its connection is woken when it has them.
    /// </summary>
    public bool TryReserve(Claim claim, long arrivedBytes, long wantedBytes)
    {
        Interlocked.Add(ref _arrivedBytes, arrivedBytes - claim.ArrivedBytes);
        claim.ArrivedBytes = arrivedBytes;
        if (!claim.IsAtBound)
        {
            claim.WantedBytes = wantedBytes;
            if (wantedBytes <= claim.ReservedBytes || (Volatile.Read(ref _atBoundCount) == 0 && TryGrantWithin(claim)))
            {
                return true;
            }

            // Before the next look, so that a release after it takes the gate.
            claim.IsAtBound = true;
            Interlocked.Increment(ref _atBoundCount);
        }

        lock (_gate)
        {
            if (wantedBytes <= claim.ReservedBytes || claim.IsWaiting)
            {
                return !claim.IsWaiting;
            }

            claim.WantedBytes = wantedBytes;
            var line = claim.Line!;
            if (claim == line.Oldest || claim == line.Newest)
            {
                claim.Grant();
                return true;
            }

            var isFirst = line.Waiting.First is not { } first || claim.Number < first.Value.Number;
            if (isFirst && TryGrantWithin(claim))
            {
                LeaveBound(claim);
                return true;
            }

            if (isFirst && line.Oldest is null)
            {
                line.Oldest = GrantBeyond(claim);
            }
            else if (line.HasPlaceForNewest && claim.MayGoAhead)
            {
                line.Newest = GrantBeyond(claim);
            }
            else
            {
                line.Add(claim);
            }

            return !claim.IsWaiting;
        }
    }

    /// <summary>A request that went ahead as the newest of its size gives that place to a still newer one, and goes on
    /// by its age. It counts against the bound again, so it keeps its place if the bound would be exceeded by much.
    /// </summary>
    public void LetNewerPass(Claim claim)
    {
        lock (_gate)
        {
            if (claim.Line is not { } line || line.Newest != claim || line.FindNewest() is not { } newest
                || newest.Number < claim.Number
                || Interlocked.Read(ref _reservedBytes) + claim.ReservedBytes
                    > bytesMax + Math.Max(bytesMax / 4, BlockPool.LargestPooledBytes))
            {
                return;
            }

            Interlocked.Add(ref _reservedBytes, claim.ReservedBytes);
            line.Newest = null;
        }

        WakeGranted();
    }

    /// <summary>The request was taken, or its connection has ended. Wakes those that have room now.</summary>
    public void Release(Claim claim)
    {
        if (claim.Line is not { } line)
        {
            return;
        }

        if (claim.IsAtBound)
        {
            lock (_gate)
            {
                if (claim.IsWaiting)
                {
                    line.Waiting.Remove(claim.Place);
                }
                else if (claim == line.Oldest)
                {
                    (line.Oldest, claim.ReservedBytes) = (null, 0);
                }
                else if (claim == line.Newest)
                {
                    (line.Newest, claim.ReservedBytes) = (null, 0);
                }

                LeaveBound(claim);
            }
        }

        Interlocked.Add(ref _arrivedBytes, -claim.ArrivedBytes);
        Interlocked.Add(ref _reservedBytes, -claim.ReservedBytes);
        (claim.Line, claim.ArrivedBytes, claim.ReservedBytes) = (null, 0, 0);
        WakeGranted();
    }

    private void WakeGranted()
    {
        while (Volatile.Read(ref _atBoundCount) > 0 && GrantNext() is { } next)
        {
            next.Wake();
        }
    }

    // Nodes, short requests and fast senders come first. No others starve, since each line has places of its own.
    private Claim? GrantNext()
    {
        lock (_gate)
        {
            for (var index = NodesIndex; index >= 0; index--)
            {
                if (GrantNext(_lines[index]) is { } next)
                {
                    _lines[index].Waiting.Remove(next.Place);
                    return next;
                }
            }

            return null;
        }
    }

    private Claim? GrantNext(Line line) =>
        line.Waiting.First?.Value is not { } first ? null
        : line.Oldest is null ? line.Oldest = GrantBeyond(first)
        : line.HasPlaceForNewest && line.FindNewest() is { } newest ? line.Newest = GrantBeyond(newest)
        : TryGrantWithin(first) ? first
        : null;

    private void LeaveBound(Claim claim)
    {
        claim.IsAtBound = false;
        Interlocked.Decrement(ref _atBoundCount);
    }

    private Claim GrantBeyond(Claim claim)
    {
        Interlocked.Add(ref _reservedBytes, -claim.ReservedBytes);
        claim.Grant();
        return claim;
    }

    private bool TryGrantWithin(Claim claim)
    {
        var moreBytes = claim.WantedBytes - claim.ReservedBytes;
        long before;
        do
        {
            before = Interlocked.Read(ref _reservedBytes);
            if (bytesMax >= 0 && before + moreBytes > bytesMax)
            {
                return false;
            }
        }
        while (Interlocked.CompareExchange(ref _reservedBytes, before + moreBytes, before) != before);
        claim.Grant();
        return true;
    }

    /// <summary>The requests of about one size that are at the bound.</summary>
    public sealed class Line
    {
        /// <summary>The oldest comes first.</summary>
        public LinkedList<Claim> Waiting { get; } = new();

        /// <summary>It is beyond the bound, because it was the oldest.</summary>
        public Claim? Oldest { get; set; }

        /// <summary>It is beyond the bound, because it was the newest.</summary>
        public Claim? Newest { get; set; }

        public bool LetsNewestAhead { get; init; }

        public bool HasPlaceForNewest => LetsNewestAhead && Newest is null;

        /// <summary>The newest waiting request that may go ahead; null for none.</summary>
        public Claim? FindNewest()
        {
            var place = Waiting.Last;
            while (place is { Value: { MayGoAhead: false, IsOld: false } })
            {
                place = place.Previous;
            }

            return place is { Value.MayGoAhead: true } ? place.Value : null;
        }

        public void Add(Claim claim)
        {
            if (Waiting.Last is not { } last || last.Value.Number < claim.Number)
            {
                Waiting.AddLast(claim.Place);
                return;
            }

            // It has had some of its steps, so it is among the oldest.
            var newer = Waiting.First!;
            while (newer.Value.Number < claim.Number)
            {
                newer = newer.Next!;
            }

            Waiting.AddBefore(newer, claim.Place);
        }
    }

    /// <summary>What one connection has, for one request after the other.</summary>
    /// <param name="wake">Has the connection ask again.</param>
    public sealed class Claim(Action wake)
    {
        private LinkedListNode<Claim>? _place;

        /// <summary>What its last request counted against; null before the first.</summary>
        public ArrivalBudget? Budget { get; set; }

        public int SizeBytes { get; set; }

        /// <summary>Where its request waits at the bound; null between requests.</summary>
        public Line? Line { get; set; }

        /// <summary>The age of its request: a newer one has a higher number.</summary>
        public long Number { get; set; }

        /// <summary>Whether its sender has kept this request waiting. The next one then does not go ahead.</summary>
        public bool IsSlow { get; set; }

        /// <summary>The same of the request before.</summary>
        public bool WasSlow { get; set; }

        /// <summary>The size of its largest request since it last was slow.</summary>
        public int FastBytes { get; set; }

        /// <summary>Whether its request began some seconds ago, and so did all that wait before it.</summary>
        public bool IsOld { get; set; }

        /// <summary>Whether it may get the place of the newest. That is for recent requests of fast senders.</summary>
        public bool MayGoAhead => !WasSlow && !IsOld;

        public long ArrivedBytes { get; set; }

        public long ReservedBytes { get; set; }

        public long WantedBytes { get; set; }

        /// <summary>It may be waiting, or beyond the bound, and so the gate guards it. Only its connection sets this.
        /// </summary>
        public bool IsAtBound { get; set; }

        /// <summary>Grows as long as the connection gets on.</summary>
        public long GrantsCount { get; private set; }

        public LinkedListNode<Claim> Place => _place ??= new(this);

        public bool IsWaiting => _place?.List is not null;

        public bool IsOpen => Line is not null;

        public void Grant() => (ReservedBytes, GrantsCount) = (WantedBytes, GrantsCount + 1);

        public void Wake() => wake();
    }
}
