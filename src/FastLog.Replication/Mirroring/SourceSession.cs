using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Replication.Mirroring;

/// <summary>
/// What the source has last said of each partition that a connection fetches. In a fetch session it leaves out a
/// partition that got no records, also one that is behind. A state machine without clock, lock or socket.
/// </summary>
internal sealed class SourceSession
{
    /// <summary>For so long a partition has to get nothing until its last offsets may be a gap.</summary>
    private const int GapAfterMs = 5_000;

    private Dictionary<(Guid TopicId, int Index), Entry> _entries = [];

    public int Count => _entries.Count;

    /// <summary>Follows what a request adds, changes and forgets.</summary>
    public void OnRequest(FetchRequest request, long nowMs)
    {
        var before = _entries;
        _entries = request.SessionEpoch == 0 ? [] : before;
        foreach (var topic in request.Topics)
        {
            foreach (var asked in topic.Partitions)
            {
                var key = (topic.TopicId, asked.Partition);
                var entry = _entries[key] = before.GetValueOrDefault(key) ?? new(topic.TopicId, asked.Partition);
                if (entry.Offset != asked.FetchOffset || entry.LeaderEpoch != asked.CurrentLeaderEpoch)
                {
                    (entry.Offset, entry.LeaderEpoch) = (asked.FetchOffset, asked.CurrentLeaderEpoch);
                    (entry.UnchangedSinceMs, entry.HasLastRecord) = (nowMs, false);
                }
            }
        }

        foreach (var topic in request.ForgottenTopicsData)
        {
            foreach (var index in topic.Partitions)
            {
                _entries.Remove((topic.TopicId, index));
            }
        }
    }

    /// <summary>Notes an answer whose topics have their ids.</summary>
    public Backlog OnAnswer(FetchResponse response, long nowMs)
    {
        foreach (var topic in response.Responses)
        {
            foreach (var data in topic.Partitions)
            {
                if (_entries.TryGetValue((topic.TopicId, data.PartitionIndex), out var entry))
                {
                    var end = data.ErrorCode == ErrorCode.None ? data.HighWatermark : -1;
                    entry.IsServed = data.Records.SizeInBytes > 0;

                    // A leader that names another replica to read from withholds its own records.
                    if (entry.IsServed || end != entry.SourceEnd || data.PreferredReadReplica >= 0)
                    {
                        (entry.UnchangedSinceMs, entry.HasLastRecord) = (nowMs, false);
                    }

                    entry.SourceEnd = end;
                }
            }
        }

        var backlog = Backlog.None;
        foreach (var entry in _entries.Values)
        {
            backlog = !entry.IsBehind || backlog == Backlog.Unserved ? backlog
                : entry.IsServed ? Backlog.Served
                : Backlog.Unserved;
            entry.IsServed = false;
        }

        return backlog;
    }

    /// <summary>The partitions that have been behind the same end for long, and may have no record before it.
    /// </summary>
    public IEnumerable<Entry> Stuck(long nowMs) => _entries.Values
        .Where(entry => entry is { IsBehind: true, HasLastRecord: false })
        .Where(entry => nowMs - entry.UnchangedSinceMs >= GapAfterMs);

    /// <summary>One partition of the session.</summary>
    internal sealed class Entry(Guid topicId, int index)
    {
        public Guid TopicId => topicId;

        public int Index => index;

        public int LeaderEpoch { get; set; }

        /// <summary>Where it is fetched.</summary>
        public long Offset { get; set; } = -1;

        public long SourceEnd { get; set; } = -1;

        public long UnchangedSinceMs { get; set; }

        /// <summary>Whether the answer that is being noted has records of it.</summary>
        public bool IsServed { get; set; }

        /// <summary>Whether the source has sent a batch for its last offset.</summary>
        public bool HasLastRecord { get; set; }

        public bool IsBehind => Offset < SourceEnd;
    }
}
