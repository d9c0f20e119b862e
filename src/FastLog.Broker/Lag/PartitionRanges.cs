using FastLog.Cluster;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using Ranges = System.Collections.Generic.Dictionary<(string Topic, int Index), (long Start, long End)>;
using UnreadStart = FastLog.Protocol.Messages.DescribeClusterResponse.UnreadStart;

namespace FastLog.Broker.Lag;

/// <summary>What leaders know about the partitions that groups read: their ranges, and where the unread records begin.
/// </summary>
public sealed class PartitionRanges(ClusterNode node, UnreadRecords own, TimeProvider time)
{
    private static readonly TimeSpan AnswerTimeMax = TimeSpan.FromSeconds(1);

    private Dictionary<(Guid TopicId, int Index), Extent> _told = [];
    private Dictionary<Position, Unread> _unread = [];

    /// <summary>Whether there is such a partition; a group may remember one that is gone.</summary>
    public bool Exists(string topic, int index) => node.Image.FindTopic(topic)?.FindPartition(index) is not null;

    /// <summary>The range as this broker has it, or as the leader told it last; null when it never did.</summary>
    public Extent? Find(string topic, int index) =>
        node.Replicas.Find(topic, index) is { } led ? new Extent(led.LogStartOffset, led.HighWatermark, IsOld: false)
        : node.Image.FindTopic(topic) is { } known
            && Volatile.Read(ref _told).TryGetValue((known.Id, index), out var told) ? told
        : null;

    /// <summary>The lag at a position; null while the partition's end is unknown. Where the leader did not name the
    /// first unread record, as Kafka does not, only deleted records are left out.</summary>
    public LagReading? ReadingAt(Position position)
    {
        if (Find(position.Topic, position.Index) is not var (start, end, isOld))
        {
            return null;
        }

        var unread = Volatile.Read(ref _unread).GetValueOrDefault(position, Unread.None);
        var first = Math.Max(Math.Max(position.Offset, start), unread.FirstOffset);
        long? ageMs = unread.AgeMs >= 0 ? unread.AgeMs : null;
        return new(position, Math.Max(0, end - first), ageMs)
        {
            End = end,
            HasOldEnd = isOld,
            // A single offset may have been a transaction marker.
            Expired = start - position.Offset > 1 ? start - position.Offset : 0,
            IsOffline = node.Image.FindTopic(position.Topic)?.FindPartition(position.Index)?.Leader < 0,
            RetainedMs = unread.RetentionMs >= 0 ? unread.RetentionMs - ageMs : null,
            RetainedBytesShare = unread.RetainedBytesShare,
        };
    }

    /// <summary>Asks the leaders, until they have answered or had their time. One caller at a time.</summary>
    public async Task RefreshAsync(IEnumerable<(string Topic, int Index)> partitions, IEnumerable<Position> positions)
    {
        var image = node.Image;
        var wanted = (
            from partition in partitions
            let topic = image.FindTopic(partition.Topic)
            let leader = topic?.FindPartition(partition.Index)?.Leader
            where leader is not null && leader != node.NodeId
            select (Name: partition, Id: (topic.Id, partition.Index), Leader: leader.Value)).ToList();
        using var late = new CancellationTokenSource(AnswerTimeMax, time);
        var asking = wanted.Where(item => item.Leader != PartitionImage.NoLeader)
            .GroupBy(item => item.Leader, item => item.Name)
            .Select(led => AskAsync(led.Key, led, late.Token));
        var answers = (await Task.WhenAll(asking).ConfigureAwait(false)).SelectMany(answer => answer).ToDictionary();
        Dictionary<(Guid TopicId, int Index), Extent> told = [];
        foreach (var (name, id, _) in wanted)
        {
            if (answers.TryGetValue(name, out var range))
            {
                told[id] = new(range.Start, range.End, IsOld: false);
            }
            else if (_told.TryGetValue(id, out var last))
            {
                // A partition that is offline, or whose leader does not answer, stays where it was.
                told[id] = last with { IsOld = true };
            }
        }

        Volatile.Write(ref _told, told);
        var leaders = wanted.Where(item => answers.ContainsKey(item.Name)).ToDictionary(at => at.Name, at => at.Leader);
        var finding = positions.Where(at => at.Offset < Find(at.Topic, at.Index)?.End).Distinct()
            .GroupBy(at => leaders.GetValueOrDefault((at.Topic, at.Index), node.NodeId))
            .Select(async led => (Positions: led, Starts: await FindUnreadAsync(led.Key, led).ConfigureAwait(false)));
        var found = await Task.WhenAll(finding).ConfigureAwait(false);
        Dictionary<Position, Unread> unread = new(found.Sum(led => led.Positions.Count()));
        foreach (var (position, start) in found.SelectMany(led => led.Positions.Zip(led.Starts)))
        {
            unread[position] = new(start.FirstOffset, start.AgeMs, start.RetentionMs, start.RetainedBytesShare);
        }

        Volatile.Write(ref _unread, unread);
    }

    private async Task<IEnumerable<UnreadStart>> FindUnreadAsync(int leaderId, IEnumerable<Position> positions)
    {
        if (leaderId == node.NodeId)
        {
            return await own.FindAsync(positions.Select(position => (Position?)position)).ConfigureAwait(false);
        }

        var request = new DescribeClusterRequest();
        foreach (var position in positions)
        {
            var asked = request.UnreadFrom.Add();
            (asked.Topic, asked.PartitionIndex, asked.Offset) = position;
        }

        var unknown = Enumerable.Repeat(new UnreadStart(), request.UnreadFrom.Count);
        // The leader may wait for its disk first.
        using var late = new CancellationTokenSource(2 * AnswerTimeMax, time);
        try
        {
            var response = await node.AskBrokerAsync(leaderId, request, late.Token).ConfigureAwait(false);
            return response.Unread.Concat(unknown);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            return unknown;
        }
    }

    private async Task<Ranges> AskAsync(
        int leaderId, IEnumerable<(string Topic, int Index)> partitions, CancellationToken cancellation)
    {
        try
        {
            var starts = await OffsetsAsync(OffsetQueries.Earliest).ConfigureAwait(false);
            var ends = await OffsetsAsync(OffsetQueries.Latest).ConfigureAwait(false);
            return ends.ToDictionary(end => end.Key, end => (starts.GetValueOrDefault(end.Key), end.Value));
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            return [];
        }

        async Task<Dictionary<(string Topic, int Index), long>> OffsetsAsync(long timestamp)
        {
            var request = new ListOffsetsRequest { ReplicaId = -1 };
            foreach (var topic in partitions.GroupBy(partition => partition.Topic))
            {
                var added = request.Topics.Add();
                added.Name = topic.Key;
                foreach (var (_, index) in topic)
                {
                    var asked = added.Partitions.Add();
                    (asked.PartitionIndex, asked.Timestamp) = (index, timestamp);
                }
            }

            var response = await node.AskBrokerAsync(leaderId, request, cancellation).ConfigureAwait(false);
            return response.Topics.SelectMany(topic => topic.Partitions
                .Where(found => found.ErrorCode == ErrorCode.None)
                .Select(found => ((topic.Name, found.PartitionIndex), found.Offset))).ToDictionary();
        }
    }

    /// <summary>A partition's range. It is old if its leader did not tell it when it was last asked.</summary>
    public readonly record struct Extent(long Start, long End, bool IsOld);

    /// <summary>What a leader said of a position, without an object for each.</summary>
    private readonly record struct Unread(long FirstOffset, long AgeMs, long RetentionMs, double RetainedBytesShare)
    {
        /// <summary>A position that had no lag when the leaders were asked has only records that came since.</summary>
        public static Unread None => new(FirstOffset: 0, AgeMs: 0, RetentionMs: -1, RetainedBytesShare: 0);
    }
}
