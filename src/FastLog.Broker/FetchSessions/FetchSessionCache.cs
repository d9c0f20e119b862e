using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using FastLog.Platform;

namespace FastLog.Broker.FetchSessions;

/// <summary>
/// All incremental fetch sessions of this broker, at most <c>max.incremental.fetch.session.cache.slots</c>. A session
/// that has not been used for two minutes, or an unprivileged one when a follower needs the slot, makes room; when
/// none can, the fetcher is answered session id 0 and goes on sending full requests (KIP-227). A fetcher
/// whose connection broke opens a new session and never ends the old one, so idle ones also go while there is room.
/// </summary>
public sealed class FetchSessionCache(int slotsMax, TimeProvider time)
{
    private const long EvictableAfterMs = 120_000;

    // By then the broker has closed the fetcher's connection too, unless connections.max.idle.ms was raised.
    private const long AbandonedAfterMs = 600_000;

    /// <summary>
    /// Partitions in all sessions together, some 80 MB of memory. Kafka bounds the sessions only; a few requests with
    /// made-up partitions would fill the memory.
    /// </summary>
    internal const int PartitionsMax = 262_144;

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

    /// <summary>A new session, or null when there is no slot for it.</summary>
    internal FetchSession? TryCreate(bool usesTopicIds, bool privileged)
    {
        lock (_lock)
        {
            RemoveIdle(_partitionsCount > PartitionsMax / 2 ? EvictableAfterMs : AbandonedAfterMs);
            if (_sessions.Count >= slotsMax && !TryEvict(privileged))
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
    /// Counts the partitions that a session has now; its owner has it locked. False when that is more than there is room
    /// for: the session is ended.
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
            return _partitionsCount <= PartitionsMax || !TryRemove(session.Id);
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

    private bool TryEvict(bool privileged)
    {
        FetchSession? victim = null;
        var nowMs = NowMs();
        foreach (var (_, session) in _sessions)
        {
            var evictable = nowMs - session.LastUsedMs > EvictableAfterMs || (privileged && !session.Privileged);
            if (evictable && (victim is null || AgeOf(session).CompareTo(AgeOf(victim)) < 0))
            {
                victim = session;
            }
        }

        return victim is not null && TryRemove(victim.Id);

        static (long, long) AgeOf(FetchSession session) => (session.LastUsedMs, session.Number);
    }

    private long NowMs() => (long)time.GetElapsedTime(_start).TotalMilliseconds;
}
