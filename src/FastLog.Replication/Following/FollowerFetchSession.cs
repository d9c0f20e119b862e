using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Replication;

/// <summary>
/// The incremental session of one fetcher (KIP-227): tells the leader only what it does not know yet. A round is
/// <see cref="Begin"/>, <see cref="Add"/> for each partition, <see cref="End"/>, then <see cref="OnResponse"/>.
/// A partition that rests stays in the session without being added again, until it is woken.
/// </summary>
/// <param name="offersStreaming">Whether the leader is asked to stream. One that does is sent further requests before
/// it has answered, and each partition's answers form a <see cref="PartitionStream"/>.</param>
internal sealed class FollowerFetchSession(bool offersStreaming)
{
    private readonly Dictionary<(Guid TopicId, int Index), Entry> _entries = [];
    private readonly LinkedList<Entry> _awake = [];

    // The one that has rested longest comes first.
    private readonly LinkedList<Entry> _resting = [];
    private readonly List<IFollower> _woken = [];
    private FetchRequest.FetchTopic? _topic;
    private int _id;
    private int _epoch;
    private int _round;
    private int _streamNumber;

    /// <summary>Partitions that the round asks for.</summary>
    public int Count => _entries.Count;

    /// <summary>All partitions of the round.</summary>
    public IEnumerable<IFollower> Followers => _entries.Values.Select(entry => entry.Follower);

    /// <summary>Whether the leader streams in this session.</summary>
    public bool IsStreaming { get; private set; }

    /// <summary>Whether the next request opens a session.</summary>
    private bool IsOpening => _epoch == 0;

    // An offer in each fetch would cost a leader that does not stream some bytes for each partition.
    private bool NumbersStreams => IsStreaming || (IsOpening && offersStreaming);

    /// <summary>Whether the leader goes on sending a partition from the end of its log.</summary>
    public bool GoesOn(IFollower follower) =>
        _entries.TryGetValue((follower.TopicId, follower.Replica.Index), out var entry)
        && GoesOn(entry, follower, follower.Replica.Log.LogEndOffset);

    /// <summary>Begins a request.</summary>
    public void Begin(FetchRequest request)
    {
        request.SessionId = _id;
        request.SessionEpoch = _epoch;
        request.Streams = NumbersStreams;
        request.Topics.Clear();
        request.ForgottenTopicsData.Clear();
        _topic = null;
        _round++;
        if (IsOpening)
        {
            WakeLongestResting(int.MaxValue);
        }
    }

    /// <summary>Ends the rest of a partition.</summary>
    public void Wake(IFollower follower)
    {
        if (_entries.TryGetValue((follower.TopicId, follower.Replica.Index), out var entry))
        {
            Wake(entry);
        }
    }

    /// <summary>Ends the rest of so many partitions.</summary>
    public void WakeLongestResting(int count)
    {
        for (; count > 0 && _resting.First is { } first; count--)
        {
            Wake(first.Value);
        }
    }

    /// <summary>Hands over the partitions whose rest has ended. The round forgets those that it does not add.</summary>
    public void TakeWoken(List<IFollower> awake)
    {
        awake.AddRange(_woken);
        _woken.Clear();
    }

    /// <summary>Asks for a partition.</summary>
    /// <param name="request">The round's request.</param>
    /// <param name="follower">The partition.</param>
    /// <param name="ask">What it asks for.</param>
    /// <param name="bytesMax">How much of that.</param>
    public void Add(FetchRequest request, IFollower follower, in FetchAsk ask, int bytesMax)
    {
        var replica = follower.Replica;
        var key = (follower.TopicId, replica.Index);
        var isKnown = _entries.TryGetValue(key, out var entry);
        if (entry is null)
        {
            _entries.Add(key, entry = new Entry(follower));
            _awake.AddLast(entry.Place);
        }

        entry.Round = _round;
        if (NumbersStreams && !GoesOn(entry, follower, ask.Offset))
        {
            _streamNumber = _streamNumber == int.MaxValue ? 1 : _streamNumber + 1;
            entry.Stream = new PartitionStream(_streamNumber, ask.Offset);
        }
        else if (isKnown && !IsOpening && ReferenceEquals(entry.Follower, follower) && entry.Ask == ask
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
        partition.StreamNumber = NumbersStreams ? entry.Stream.Number : 0;
        partition.LastFetchedEpoch = ask.LastEpoch;
        partition.LogStartOffset = ask.LogStartOffset;
        partition.CleanedOffset = ask.CleanedOffset;
        partition.PartitionMaxBytes = bytesMax;
    }

    /// <summary>Lets a partition rest that this round has added. A leader without a session needs all in each request.
    /// </summary>
    public bool TryRest(IFollower follower)
    {
        if (IsOpening)
        {
            return false;
        }

        _entries[(follower.TopicId, follower.Replica.Index)].MoveTo(_resting);
        return true;
    }

    /// <summary>Ends the request: what was not asked for any more is forgotten.</summary>
    public void End(FetchRequest request)
    {
        var countBefore = Count;
        for (var next = _awake.First; next is { Value: var entry };)
        {
            next = next.Next;
            if (entry.Round != _round)
            {
                Forget(request, entry);
            }
        }

        if (Count == 0 && countBefore > 0 && !IsStreaming)
        {
            // Nothing is sent, so the leader would keep what it knows, and take old offsets for new ones with the next
            // request: that one begins a new session and ends this one.
            _epoch = 0;
        }
    }

    /// <summary>The request has left. In a stream the next one may follow before its answer.</summary>
    public void OnSent()
    {
        if (IsStreaming)
        {
            AdvanceEpoch();
        }
    }

    /// <summary>What a partition of the response answers; null when it was not asked for, or is no longer wanted.
    /// </summary>
    public (IFollower Follower, FetchAsk Ask)? Take(Guid topicId, FetchResponse.PartitionData data)
    {
        if (!_entries.TryGetValue((topicId, data.PartitionIndex), out var entry))
        {
            return null;
        }

        Wake(entry);
        if (!IsStreaming)
        {
            return (entry.Follower, entry.Ask);
        }

        if (!entry.Stream.Has(data.StreamNumber))
        {
            return null;
        }

        var isRefusal = data.ErrorCode != ErrorCode.None || data.DivergingEpoch.EndOffset >= 0;
        entry.Stream = entry.Stream.After(data.StreamEndOffset, isRefusal);
        return (entry.Follower, entry.Ask.From(data.StreamStartOffset));
    }

    /// <summary>Follows what the response says of the session.</summary>
    public void OnResponse(FetchResponse response)
    {
        if (response.ErrorCode != ErrorCode.None)
        {
            // Epoch 0 with an id ends the session that the leader may still have.
            _id = response.ErrorCode == ErrorCode.FetchSessionIdNotFound ? 0 : _id;
            (_epoch, IsStreaming) = (0, false);
        }
        else if (response.SessionId == 0)
        {
            Reset();
        }
        else if (!IsStreaming)
        {
            (_id, IsStreaming) = (response.SessionId, NumbersStreams && response.Streams);
            AdvanceEpoch();
        }
    }

    /// <summary>The connection is another one: begins anew.</summary>
    public void Reset() => (_id, _epoch, IsStreaming) = (0, 0, false);

    private void Wake(Entry entry)
    {
        if (entry.Place.List == _resting)
        {
            entry.MoveTo(_awake);
            _woken.Add(entry.Follower);
        }
    }

    private void Forget(FetchRequest request, Entry entry)
    {
        var (topicId, index) = (entry.Follower.TopicId, entry.Follower.Replica.Index);
        _entries.Remove((topicId, index));
        _awake.Remove(entry.Place);
        if (!IsOpening)
        {
            var topic = request.ForgottenTopicsData.Add();
            topic.TopicId = topicId;
            topic.Partitions.Add(index);
        }
    }

    private void AdvanceEpoch() => _epoch = _epoch == int.MaxValue ? 1 : _epoch + 1;

    private bool GoesOn(Entry entry, IFollower follower, long logEndOffset) =>
        IsStreaming && ReferenceEquals(entry.Follower, follower) && entry.Stream.GoesOnAt(logEndOffset);

    private sealed class Entry
    {
        public Entry(IFollower follower) => (Follower, Place) = (follower, new(this));

        public IFollower Follower { get; set; }

        public LinkedListNode<Entry> Place { get; }

        public FetchAsk Ask { get; set; }

        public PartitionStream Stream { get; set; }

        public int BytesMax { get; set; }

        public int Round { get; set; }

        public void MoveTo(LinkedList<Entry> list)
        {
            Place.List!.Remove(Place);
            list.AddLast(Place);
        }
    }
}
