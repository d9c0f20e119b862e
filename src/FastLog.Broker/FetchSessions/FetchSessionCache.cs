using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using FastLog.Broker.Loggers;
using FastLog.Platform;

namespace FastLog.Broker.FetchSessions;

/// <summary>
/// All incremental fetch sessions of this broker, at most <c>max.incremental.fetch.session.cache.slots</c>. A session
/// that has not been used for two minutes, or an unprivileged one when a follower needs its room, gives way; when
/// none can, the fetcher is answered session id 0 and goes on sending full requests (KIP-227). A fetcher
/// whose connection broke opens a new session and never ends the old one, so idle ones also go while there is room.
/// </summary>
public sealed class FetchSessionCache(int slotsMax, TimeProvider time)
{
    private const long EvictableAfterMs = 120_000;

    // By then the broker has closed the fetcher's connection too, unless connections.max.idle.ms was raised.
    private const long AbandonedAfterMs = 600_000;

    /// <summary>The least room for partitions, however small the heap is: some 80 MB of memory.</summary>
    internal const int PartitionsMaxLeast = 262_144;

    // So sessions take at most a twelfth of a larger heap.
    private const int HeapBytesPerPartition = 4096;

    private const string Consequence =
        "Some fetchers go on without a session, which costs more network and CPU. Consumers give way to followers";

    private readonly string _slotsWarning =
        $"All {slotsMax} fetch sessions are in use (max.incremental.fetch.session.cache.slots). {Consequence}";

    private readonly Lock _lock = new();

    // Changed under the lock. A fetch that goes on with the same partitions does not take it.
    private readonly ConcurrentDictionary<int, FetchSession> _sessions = [];
    private readonly long _start = time.GetTimestamp();
    private int _partitionsCount;
    private long _lastNumber;

    /// <summary>Sessions that exist at present.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _sessions.Count;
            }
        }
    }

    /// <summary>How large the heap may get.</summary>
    internal long HeapBytesMax { get; init; }

    /// <summary>Is told when a fetcher goes without a session.</summary>
    internal LimitWarnings? Warnings { get; init; }

    // In all sessions together. Kafka bounds the sessions only: requests with made-up partitions fill its memory.
    private long PartitionsMax => Math.Max(PartitionsMaxLeast, HeapBytesMax / HeapBytesPerPartition);

    private string PartitionsWarning =>
        $"Fetch sessions have reached their limit of {PartitionsMax} partitions, which grows with the broker's memory. "
        + Consequence;

    /// <summary>A new session, or null when there is no slot for it.</summary>
    internal FetchSession? TryCreate(bool usesTopicIds, bool privileged)
    {
        lock (_lock)
        {
            RemoveIdle(_partitionsCount > PartitionsMax / 2 ? EvictableAfterMs : AbandonedAfterMs);
            if (slotsMax == 0 || (_sessions.Count >= slotsMax && !TryEvict(FindEvictable(privileged), _slotsWarning)))
            {
                return null;
            }

            int id;
            do
            {
                id = NewId();
            }
            while (_sessions.ContainsKey(id));
            var session = new FetchSession(id, usesTopicIds, privileged)
            {
                LastUsedMs = NowMs(),
                Number = ++_lastNumber,
            };
            _sessions[id] = session;
            return session;
        }
    }

    /// <summary>The sessions, which may change meanwhile.</summary>
    internal IEnumerable<FetchSession> ListAll() => _sessions.Select(entry => entry.Value);

    /// <summary>The session of that id, touched; null when there is none.</summary>
    internal FetchSession? Find(int id)
    {
        if (_sessions.TryGetValue(id, out var session))
        {
            session.LastUsedMs = NowMs();
        }

        return session;
    }

    /// <summary>Ends a session; unknown ids are ignored.</summary>
    internal void Remove(int id)
    {
        lock (_lock)
        {
            TryRemove(id);
        }
    }

    /// <summary>
    /// Counts the partitions that a session has now; its owner has it locked. Others give way as they do for a
    /// slot. False when there is no room even so: the session is ended.
    /// </summary>
    internal bool TryResize(FetchSession session)
    {
        if (session.Count == session.CountedPartitions)
        {
            return true;
        }

        lock (_lock)
        {
            if (!_sessions.ContainsKey(session.Id))
            {
                // Ended meanwhile by another request; it is not counted any more.
                return true;
            }

            _partitionsCount += session.Count - session.CountedPartitions;
            session.CountedPartitions = session.Count;
            if (_partitionsCount > PartitionsMax && !TryMakeRoom(session))
            {
                return !TryRemove(session.Id);
            }

            return true;
        }
    }

    private static int NewId()
    {
        Span<byte> bytes = stackalloc byte[sizeof(int)];
        NodeEnvironment.Current.FillSecret(bytes);
        return Math.Max(1, MemoryMarshal.Read<int>(bytes) & int.MaxValue);
    }

    private static void Close(FetchSession session)
    {
        lock (session)
        {
            session.Close();
        }
    }

    private bool TryRemove(int id)
    {
        if (!_sessions.TryRemove(id, out var session))
        {
            return false;
        }

        _partitionsCount -= session.CountedPartitions;

        // Not here, because a session's lock comes before the cache's.
        NodeEnvironment.Current.Queue(Close, session);
        return true;
    }

    private void RemoveIdle(long idleMsMax)
    {
        var nowMs = NowMs();
        foreach (var (_, session) in _sessions)
        {
            if (nowMs - session.LastUsedMs > idleMsMax)
            {
                TryRemove(session.Id);
            }
        }
    }

    private bool TryMakeRoom(FetchSession session)
    {
        // Nobody gives way to a session that would not fit even then.
        var evictable = FindEvictable(session.Privileged).Where(other => other != session);
        if (_partitionsCount - evictable.Sum(other => other.CountedPartitions) > PartitionsMax)
        {
            Warnings?.Reached(PartitionsWarning);
            return false;
        }

        while (_partitionsCount > PartitionsMax)
        {
            if (!TryEvict(evictable, PartitionsWarning))
            {
                return false;
            }
        }

        return true;
    }

    private IEnumerable<FetchSession> FindEvictable(bool privileged) => _sessions
        .Select(entry => entry.Value)
        .Where(session => (privileged && !session.Privileged) || IsIdle(session));

    /// <summary>Ends the session that was used least recently, and warns unless that one was idle.</summary>
    private bool TryEvict(IEnumerable<FetchSession> evictable, string warning)
    {
        var victim = evictable.MinBy(session => (session.LastUsedMs, session.Number));
        if (victim is null || !IsIdle(victim))
        {
            Warnings?.Reached(warning);
        }

        return victim is not null && TryRemove(victim.Id);
    }

    private bool IsIdle(FetchSession session) => NowMs() - session.LastUsedMs > EvictableAfterMs;

    private long NowMs() => (long)time.GetElapsedTime(_start).TotalMilliseconds;
}
