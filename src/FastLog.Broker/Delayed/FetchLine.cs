using FastLog.Broker.FetchSessions;
using FastLog.Records;

namespace FastLog.Broker.Delayed;

/// <summary>
/// The fetches that a streaming follower has waiting on one connection. They are served one after the other, because
/// each answer goes on where the one before it ended.
/// </summary>
public sealed class FetchLine : IThreadPoolWorkItem
{
    // Four times what a follower keeps waiting.
    private const int FetchesMax = 64;

    private readonly Lock _lock = new();

    // The first one is being served.
    private readonly Queue<FetchOperation> _fetches = new();
    private FetchSession? _session;

    /// <summary>Whether no fetch waits.</summary>
    public bool IsEmpty => Count == 0;

    /// <summary>Whether more fetches wait than any follower sends.</summary>
    public bool IsFull => Count >= FetchesMax;

    private int Count
    {
        get
        {
            lock (_lock)
            {
                return _fetches.Count;
            }
        }
    }

    /// <summary>A request has arrived. The fetches of any other session would wait in vain.</summary>
    public void OnRequest(FetchSession? session)
    {
        if (session is null || session != _session)
        {
            CutShort();
        }

        _session = session;
    }

    /// <summary>Starts a fetch as soon as those before it are answered.</summary>
    public void Add(FetchOperation fetch)
    {
        lock (_lock)
        {
            _fetches.Enqueue(fetch);
            if (_fetches.Count > 1)
            {
                return;
            }
        }

        fetch.Start();
    }

    /// <summary>The fetch that was being served has its answer. The next one starts when that is sent.</summary>
    public void OnAnswered()
    {
        lock (_lock)
        {
            _fetches.Dequeue();
            if (_fetches.Count > 0)
            {
                FollowUp.QueueBrief(this);
            }
        }
    }

    /// <summary>Has the waiting fetches answered without a further wait for records.</summary>
    public void CutShort()
    {
        lock (_lock)
        {
            foreach (var fetch in _fetches)
            {
                fetch.CutShort();
            }
        }
    }

    void IThreadPoolWorkItem.Execute()
    {
        FetchOperation next;
        lock (_lock)
        {
            next = _fetches.Peek();
        }

        next.Start();
    }
}
