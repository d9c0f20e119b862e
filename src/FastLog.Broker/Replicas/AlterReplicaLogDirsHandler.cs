using FastLog.Broker.Requests;
using FastLog.Cluster;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;

namespace FastLog.Broker.Replicas;

/// <summary>
/// AlterReplicaLogDirs (KIP-113): has replicas of this broker lie in other log directories. Answered when the moves
/// have begun; DescribeLogDirs tells how far they are. Tags of FastLog's begin a scrubbing, or give up lost records.
/// </summary>
internal sealed class AlterReplicaLogDirsHandler(ClusterNode node)
    : RequestHandler<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse>
{
    protected override RequestPhase WaitsIn => RequestPhase.Disk;

    internal override async ValueTask<AlterReplicaLogDirsResponse> HandleAsync(
        RequestContext context, AlterReplicaLogDirsRequest request)
    {
        var response = new AlterReplicaLogDirsResponse();
        var entries = new Dictionary<string, AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult>(
            StringComparer.Ordinal);

        // Side by side, so that a disk that hangs holds no move between others.
        List<Task> begun = [];
        foreach (var directory in request.Dirs)
        {
            foreach (var topic in directory.Topics)
            {
                if (!entries.TryGetValue(topic.Name, out var entry))
                {
                    entries[topic.Name] = entry = response.Results.Add();
                    entry.TopicName = topic.Name;
                }

                foreach (var index in topic.Partitions)
                {
                    var partition = entry.Partitions.Add();
                    partition.PartitionIndex = index;
                    begun.Add(BeginAsync());

                    async Task BeginAsync() => partition.ErrorCode =
                        await AlterAsync(directory.Path, new(topic.Name, index)).ConfigureAwait(false);
                }
            }
        }

        await Task.WhenAll(begun).ConfigureAwait(false);
        if (request.VerifiedTopics.Count > 0)
        {
            response.VerificationId = node.Scrubber!.Verify(
                request.VerifiedTopics.SelectMany(
                    topic => topic.Partitions.Select(index => new TopicPartition(topic.Name, index))),
                request.VerifyBytesPerSecond,
                request.VerifyReadsStore);
        }

        foreach (var range in request.SkippedRanges)
        {
            var partition = new TopicPartition(range.Topic, range.PartitionIndex);
            response.SkipResults.Add((short)node.SkipDamage(partition, range.FirstOffset, range.EndOffset));
        }

        return response;
    }

    private async Task<ErrorCode> AlterAsync(string path, TopicPartition partition)
    {
        // As configured, made absolute, and to the letter: a relative path is none of them.
        if (!node.LogDirectoryPaths.Contains(path))
        {
            return ErrorCode.LogDirNotFound;
        }

        if (node.LiveConfig.IsCordoned(node.Image, path))
        {
            return ErrorCode.InvalidReplicaAssignment;
        }

        return node.LogDirectories.FirstOrDefault(open => open.DirectoryPath == path) is { IsOffline: false } directory
            ? await node.MoveReplicaAsync(partition, directory).ConfigureAwait(false)
            : ErrorCode.KafkaStorageError;
    }
}
