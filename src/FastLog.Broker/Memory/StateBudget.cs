using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Memory;

/// <summary>
/// Keeps a broker's <see cref="StateLedger"/>: takes its censuses, and lets requests ask it. Only new state comes
/// here, and no other lock is taken under this one.
/// </summary>
public sealed class StateBudget : IDisposable
{
    private const int NamesShownMax = 5;
    private const int RefusalShownMs = 60_000;
    private const int WarningPeriodMs = 600_000;

    // A follower says it with every fetch.
    private const int FollowerReportValidMs = 10_000;

    // Nobody asks before a follower or a load adds state. So the next census comes before they could fill what is free.
    private const int GrowthBytesPerMs = 200_000;
    private const int PeriodMsMin = 250;
    private const int PeriodMsMax = 10_000;

    private const int StrangersKeptMs = 10_000;

    // Refused producers come again and again, and must not have all replicas asked each time. So each of these places
    // has the last id that no replica knew, plus one. They are used without a lock.
    private readonly long[] _strangers = new long[4096];
    private readonly Lock _lock = new();
    private readonly Lock _counting = new();
    private readonly Dictionary<int, (long FreeBytes, long AtMs)> _shortFollowers = [];
    private readonly long[] _refusalsCounts = new long[StateCensus.Kinds.Length];
    private readonly int _nodeId;
    private readonly long _heapBytes;
    private readonly Action<StateCensus> _count;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly long _start;
    private readonly StateLedger _ledger;
    private readonly ITimer _timer;
    private (Holder Holder, string Client, int? FollowerId, long AtMs)? _refused;
    private (long AtMs, bool OfRefusal)? _warned;
    private long _strangersSinceMs;
    private bool _isCensusDue;
    private volatile bool _isShort;
    private long _freeBytesIfShort = -1;

    /// <summary>It finds the heap empty until <see cref="Count"/> is called, and counts by itself from then on.
    /// </summary>
    public StateBudget(int nodeId, long heapBytes, Action<StateCensus> count, TimeProvider time, ILogger logger)
    {
        (_nodeId, _count, _time, _logger, _start) = (nodeId, count, time, logger, time.GetTimestamp());
        (_heapBytes, _ledger) = (heapBytes, new StateLedger(new StateCensus(heapBytes)));
        _timer = time.CreateTimer(_ => Count(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Whether room is short here or on a follower. Otherwise nothing small is refused.</summary>
    public bool IsShort => _isShort;

    /// <summary>What this broker reports to its leaders: what is free, or -1 while that is plenty.</summary>
    public long FreeBytesIfShort => Volatile.Read(ref _freeBytesIfShort);

    private long NowMs => (long)_time.GetElapsedTime(_start).TotalMilliseconds;

    /// <summary>Whether a replica on this broker knows a producer. It visits all of them.</summary>
    public Predicate<long> KnowsProducer { get; init; } = _ => false;

    /// <summary>Whether no replica knew a producer when they were last asked.</summary>
    public bool IsStranger(long producerId) => StrangerAt(producerId) == producerId + 1;

    /// <summary>Whether a producer has written to any partition here, and so is no newcomer in further ones.</summary>
    public bool IsRunning(long producerId)
    {
        if (KnowsProducer(producerId))
        {
            return true;
        }

        StrangerAt(producerId) = producerId + 1;
        return false;
    }

    /// <summary>A partition here has taken a producer.</summary>
    public void NoteRunning(long producerId) =>
        Interlocked.CompareExchange(ref StrangerAt(producerId), 0, producerId + 1);

    /// <summary>Whether a client may add state, which some other brokers would keep too.</summary>
    /// <param name="state">What it wants to add.</param>
    /// <param name="replicaIds">Those brokers.</param>
    /// <param name="isRunning">Whether it only adds partitions to a producer, group or session that is known.</param>
    /// <param name="isLastTry">Whether metrics and health are to hear of a refusal.</param>
    public bool Admits(in NewState state, ReadOnlySpan<int> replicaIds, bool isRunning, bool isLastTry = true)
    {
        lock (_lock)
        {
            var (freeBytes, fullestId) = (long.MaxValue, (int?)null);
            foreach (var id in replicaIds)
            {
                if (_shortFollowers.TryGetValue(id, out var follower) && follower.FreeBytes < freeBytes)
                {
                    (freeBytes, fullestId) = (follower.FreeBytes, id);
                }
            }

            if (_ledger.Admits(state, freeBytes, isRunning))
            {
                return true;
            }

            if (isLastTry)
            {
                _refusalsCounts[(int)state.Kind]++;
                _refused = (state.Holder, state.Client, freeBytes < _ledger.FreeBytes ? fullestId : null, NowMs);
            }

            return false;
        }
    }

    /// <inheritdoc cref="StateLedger.Add"/>
    public void Add(in NewState state)
    {
        lock (_lock)
        {
            _ledger.Add(state);
            _isShort |= _ledger.IsShort;

            // What was added may be gone again, as short sessions are, and must not count against anybody then.
            if (!_isCensusDue && _ledger.AddedBytes > Math.Max(_ledger.FreeBytes / 4, _ledger.Census.BoundBytes / 64))
            {
                _isCensusDue = true;
                _timer.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);
            }
        }
    }

    /// <summary>A follower, which keeps the producers of what is led here, is short of room.</summary>
    public void NoteFollower(int id, long freeBytes)
    {
        lock (_lock)
        {
            _shortFollowers[id] = (freeBytes, NowMs);
            _isShort = true;
        }
    }

    /// <summary>Takes a census now.</summary>
    public void Count()
    {
        lock (_counting)
        {
            var census = new StateCensus(_heapBytes);
            _count(census);
            if (NowMs - _strangersSinceMs >= StrangersKeptMs)
            {
                // A followed partition may have come to know one.
                Array.Clear(_strangers);
                _strangersSinceMs = NowMs;
            }

            lock (_lock)
            {
                _ledger.Follow(census);
                foreach (var (id, follower) in _shortFollowers)
                {
                    if (NowMs - follower.AtMs > FollowerReportValidMs)
                    {
                        _shortFollowers.Remove(id);
                    }
                }

                Schedule();
            }

            Warn();
        }
    }

    /// <summary>The figures of the last census.</summary>
    public StateReport Report()
    {
        lock (_lock)
        {
            var refused = _refused is var (holder, client, followerId, atMs) && NowMs - atMs < RefusalShownMs
                ? $"in the last minute {new Holder(Holder.ClientType, client)} was refused more for {holder}"
                    + (followerId is null ? "" : $", because a replica on broker {followerId} is short of memory")
                : null;
            return new(
                _ledger.Census,
                _ledger.LargestHolders(NamesShownMax),
                _ledger.LargestClients(NamesShownMax),
                [.. _refusalsCounts],
                refused);
        }
    }

    public void Dispose() => _timer.Dispose();

    private ref long StrangerAt(long producerId) => ref _strangers[producerId & (_strangers.Length - 1)];

    private void Schedule()
    {
        (_isShort, _isCensusDue) = (_ledger.IsShort || _shortFollowers.Count > 0, false);
        Volatile.Write(ref _freeBytesIfShort, _ledger.IsShort ? _ledger.FreeBytes : -1);
        var periodMs = Math.Clamp(_ledger.FreeBytes / GrowthBytesPerMs, PeriodMsMin, PeriodMsMax);
        _timer.Change(TimeSpan.FromMilliseconds(periodMs), Timeout.InfiniteTimeSpan);
    }

    // The first refusal is news even right after a warning.
    private void Warn()
    {
        if (_isShort && Report() is var report && report.Describe(_nodeId) is { } problem
            && (_warned is not { } last || NowMs - last.AtMs >= WarningPeriodMs
                || (report.Refused is not null && !last.OfRefusal)))
        {
            _warned = (NowMs, report.Refused is not null);
            _logger.LogWarning("Memory runs short: {Problem}. 'fastlog cluster health' says what to do", problem);
        }
    }
}
