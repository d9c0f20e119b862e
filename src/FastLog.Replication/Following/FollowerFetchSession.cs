using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Replication;

/// <summary>
/// The incremental session of one fetcher (KIP-227): tells the leader only what it does not know yet. A round is
/// <see cref="Begin"/>, <see cref="Add"/> for each partition, <see cref="End"/>, then <see cref="OnResponse"/>.
/// </summary>
internal sealed class FollowerFetchSession
{
    private readonly Dictionary<(Guid TopicId, int Index), Entry> _entries = [];
    private readonly Dictionary<IFollower, Entry> _resting = [];
    private readonly List<(Guid TopicId, int Index)> _forgotten = [];
    private FetchRequest.FetchTopic? _topic;
    private int _id;
    private int _epoch;
    private int _round;

    /// <summary>Partitions that the round asks for.</summary>
    public int Count { get; private set; }

    /// <summary>All partitions of the round.</summary>
    public IEnumerable<IFollower> Followers => _entries.Values.Select(entry => entry.Follower);

    /// <summary>Whether all below the offsets of the round is on the disk by now.</summary>
    public bool IsSynced() =>
        _entries.Values.All(static entry => entry.Ask.DurableOffset < 0 || entry.Follower.HasSynced(entry.Ask));

    /// <summary>Begins a request.</summary>
    public void Begin(FetchRequest request)
    {
        request.SessionId = _id;
        request.SessionEpoch = _epoch;
        request.Topics.Clear();
        request.ForgottenTopicsData.Clear();
        _topic = null;
        _round++;
        Count = 0;
        if (_epoch == 0)
        {
            WakeAll();
        }
    }

    /// <summary>Asks for a partition as in the last round, if it was at rest then and no answer has named it since.
    /// </summary>
    public bool TryRepeat(IFollower follower)
    {
        if (!_resting.TryGetValue(follower, out var entry))
        {
            return false;
        }

        entry.Round = _round;
        Count++;
        return true;
    }

    /// <summary>Ends the rest of all partitions.</summary>
    public void WakeAll() => _resting.Clear();

    /// <summary>Ends the rest of one.</summary>
    public void Wake(IFollower follower) => _resting.Remove(follower);

    /// <summary>Asks for a partition; those of one topic come one after the other.</summary>
    /// <param name="request">The round's request.</param>
    /// <param name="follower">The partition.</param>
    /// <param name="ask">What it asks for.</param>
    /// <param name="bytesMax">How much of that.</param>
    /// <param name="rests">Whether only an answer is expected to change what it asks for.</param>
    public void Add(FetchRequest request, IFollower follower, in FetchAsk ask, int bytesMax, bool rests = false)
    {
        Count++;
        var replica = follower.Replica;
        var key = (follower.TopicId, replica.Index);
        var isKnown = _entries.TryGetValue(key, out var entry);
        if (entry is null)
        {
            _entries.Add(key, entry = new Entry { Follower = follower });
        }

        entry.Round = _round;
        if (rests)
        {
            _resting[follower] = entry;
        }

        if (isKnown && _epoch != 0 && ReferenceEquals(entry.Follower, follower) && entry.Ask == ask
            && entry.BytesMax == bytesMax)
        {
            return;
        }

        (entry.Follower, entry.Ask, entry.BytesMax) = (follower, ask, bytesMax);
        if (_topic?.TopicId != follower.TopicId)
        {
            _topic = request.Topics.Add();
            _topic.TopicId = follower.TopicId;
        }

        var partition = _topic.Partitions.Add();
        partition.Partition = replica.Index;
        partition.CurrentLeaderEpoch = ask.LeaderEpoch;
        partition.FetchOffset = ask.Offset;
        partition.DurableOffset = ask.DurableOffset;
        partition.LastFetchedEpoch = ask.LastEpoch;
        partition.LogStartOffset = ask.LogStartOffset;
        partition.CleanedOffset = ask.CleanedOffset;
        partition.PartitionMaxBytes = bytesMax;
    }

    /// <summary>Ends the request: what was not asked for any more is forgotten.</summary>
    public void End(FetchRequest request)
    {
        if (_entries.Count == Count)
        {
            return;
        }

        if (Count == 0)
        {
            // Nothing is sent, so the leader would keep what it knows, and take old offsets for new ones with the next
            // request: that one begins a new session and ends this one.
            _entries.Clear();
            _epoch = 0;
            return;
        }

        foreach (var (key, entry) in _entries)
        {
            if (entry.Round != _round)
            {
                _forgotten.Add(key);
            }
        }

        foreach (var key in _forgotten)
        {
            _entries.Remove(key);
            if (_epoch != 0)
            {
                var topic = request.ForgottenTopicsData.Add();
                topic.TopicId = key.TopicId;
                topic.Partitions.Add(key.Index);
            }
        }

        _forgotten.Clear();
    }

    /// <summary>What was asked for a partition of the response; null when nothing was.</summary>
    public (IFollower Follower, FetchAsk Ask)? Find(Guid topicId, int index) =>
        _entries.TryGetValue((topicId, index), out var entry) ? (entry.Follower, entry.Ask) : null;

    /// <summary>Follows what the response says of the session.</summary>
    public void OnResponse(FetchResponse response)
    {
        if (response.ErrorCode != ErrorCode.None)
        {
            // Epoch 0 with an id ends the session that the leader may still have.
            _id = response.ErrorCode == ErrorCode.FetchSessionIdNotFound ? 0 : _id;
            _epoch = 0;
        }
        else if (response.SessionId == 0)
        {
            Reset();
        }
        else
        {
            _id = response.SessionId;
            _epoch = _epoch == int.MaxValue ? 1 : _epoch + 1;
        }
    }

    /// <summary>The connection is another one: begins anew.</summary>
    public void Reset() => (_id, _epoch) = (0, 0);

    private sealed class Entry
    {
        public required IFollower Follower { get; set; }

        public FetchAsk Ask { get; set; }

        public int BytesMax { get; set; }

        public int Round { get; set; }
    }
}
