using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Replication;

/// <content>A follower whose offset is out of range asks where the leader's log starts and ends.</content>
public sealed partial class ReplicaFetcher
{
    private async Task AskRangesAsync(ILeaderConnection connection, List<IFollower> followers)
    {
        // Taken first, because the leader's offsets say nothing of records that another lane fetches meanwhile.
        var ownEnds = followers.ConvertAll(AnswerWriter.EndOf);
        var ends = await AskOffsetsAsync(connection, followers, _ => OffsetQueries.Latest).ConfigureAwait(false);
        var starts = await AskOffsetsAsync(connection, followers, one => one.StartQuery).ConfigureAwait(false);
        foreach (var (follower, ownEnd) in followers.Zip(ownEnds))
        {
            var partition = follower.Replica.Log.Partition;
            if (ends.TryGetValue(partition, out var end) && starts.TryGetValue(partition, out var start))
            {
                _writer.DeferCut(follower, ownEnd, () => follower.OnLeaderOffsets(start, end));
            }
            else
            {
                follower.BackOff();
            }
        }
    }

    private async Task<Dictionary<TopicPartition, long>> AskOffsetsAsync(
        ILeaderConnection connection, List<IFollower> followers, Func<IFollower, long> queryOf)
    {
        var request = new ListOffsetsRequest { ReplicaId = _context.NodeId };
        foreach (var ofTopic in followers.GroupBy(follower => follower.Replica.Topic))
        {
            var topic = request.Topics.Add();
            topic.Name = ofTopic.Key;
            foreach (var follower in ofTopic)
            {
                var partition = topic.Partitions.Add();
                partition.PartitionIndex = follower.Replica.Index;
                partition.CurrentLeaderEpoch = follower.LeaderEpoch;
                partition.Timestamp = queryOf(follower);
            }
        }

        var response = await connection.RequestAsync(request, _stopping.Token).ConfigureAwait(false);
        return response.Topics
            .SelectMany(topic => topic.Partitions
                .Where(found => found is { ErrorCode: ErrorCode.None, Offset: >= 0 })
                .Select(found => (new TopicPartition(topic.Name, found.PartitionIndex), found.Offset)))
            .ToDictionary();
    }
}
