using FastLog.Broker.Requests;
using FastLog.Cluster;
using FastLog.Cluster.Health;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft.Log;
using FastLog.Replication.Partitions;
using FastLog.Replication.Repair;
using FastLog.Replication.Tiering;
using FastLog.Storage;

namespace FastLog.Broker.Replicas;

/// <summary>DescribeLogDirs: every directory of log.dirs, how full it is, how large the partitions in it are, and how
/// far those are that move there.</summary>
internal sealed class DescribeLogDirsHandler(ClusterNode node)
    : RequestHandler<DescribeLogDirsRequest, DescribeLogDirsResponse>
{
    private readonly DirectoryMeasuring _measuring = new(node);

    protected override RequestPhase WaitsIn => RequestPhase.Disk;

    internal override async ValueTask<DescribeLogDirsResponse> HandleAsync(
        RequestContext context, DescribeLogDirsRequest request)
    {
        // A broker may have many thousands of logs to list: not on the connection's read loop.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var asked = request.Topics?
            .SelectMany(topic => topic.Partitions.Select(partition => new TopicPartition(topic.Topic, partition)))
            .ToHashSet();
        var response = new DescribeLogDirsResponse();
        var tiering = request.IncludeTiers ? node.Tiering : null;
        await Task.WhenAll(
            node.LogDirectoryPaths.Select(path => DescribeAsync(response.Results.Add(), path, asked, tiering)))
            .ConfigureAwait(false);

        if (request.IncludeTroubles)
        {
            response.LoadProblems.AddRange([.. node.Coordinators.FindProblems()]);
        }

        if (tiering is not null)
        {
            response.RemoteProblem = tiering.Problem ?? "";
        }

        foreach (var replica in request.IncludeTroubles ? TroubledReplica.FindAll(node) : [])
        {
            var entry = response.Troubles.Add();
            (entry.Topic, entry.PartitionIndex) = (replica.Partition.Topic, replica.Partition.Partition);
            (entry.IsDamaged, entry.RefusesLeader) = (replica.IsDamaged, replica.RefusesLeader);
            (entry.LastEpoch, entry.EndOffset) = replica.End;
            entry.HighWatermark = replica.HighWatermark;
            (entry.FloorEpoch, entry.FloorOffset) = replica.Floor;
            entry.IsUnsynced = node.Image.FindPartition(entry.Topic, entry.PartitionIndex) is { } image
                && image.Succession.Unsynced.Contains(node.NodeId);
        }

        if (request.IncludeTroubles && node.Scrubber is { } scrubber)
        {
            DescribeDamage(response, scrubber);
        }

        return response;
    }

    private static void DescribeDamage(DescribeLogDirsResponse response, Scrubber scrubber)
    {
        // First, so that a verification that has ended comes with all that it has found.
        if (scrubber.Progress is { } progress)
        {
            var told = response.Verification;
            (told.Id, told.IsRunning, told.UnreadCount) = (progress.Id, progress.IsRunning, progress.UnreadCount);
            (told.ReadBytes, told.TotalBytes) = (progress.ReadBytes, progress.TotalBytes);
            (told.FoundCount, told.RepairedCount) = (progress.FoundCount, progress.RepairedCount);
        }

        foreach (var report in scrubber.Reports)
        {
            var entry = response.DamagedRanges.Add();
            (entry.Topic, entry.PartitionIndex) = (report.Partition.Topic, report.Partition.Partition);
            (entry.FirstOffset, entry.EndOffset) = (report.FirstOffset, report.EndOffset);
            entry.State = (sbyte)report.State;
            entry.Brokers.AddRange([.. report.Brokers]);
        }
    }

    private void DescribeTiers(
        DescribeLogDirsResponse.DescribeLogDirsPartition told,
        TopicPartition partition,
        TieredStorage tiering,
        DirectoryMeasuring.Sizes sizes)
    {
        if (node.Replicas.FindReplica(partition) is not { Remote: { } remote } replica)
        {
            return;
        }

        (told.RemoteSize, told.RemoteSegments) = (remote.SizeInBytes, remote.Segments.Count);
        (told.RemoteEndOffset, told.LocalStartOffset) = (remote.EndOffset, replica.LocalStartOffset);
        told.LocalOnlySize = sizes.LocalOnlyBytes.GetValueOrDefault(partition, told.PartitionSize);
        if (replica.Leading is not null)
        {
            var lag = tiering.LagOf(replica);
            (told.UploadLagSegments, told.UploadLagBytes, told.UploadLagMs) = lag;
            told.PendingAgeMs = lag.OldestRecordAgeMs;
        }
    }

    private async Task DescribeAsync(
        DescribeLogDirsResponse.DescribeLogDirsResult entry,
        string path,
        HashSet<TopicPartition>? asked,
        TieredStorage? tiering)
    {
        entry.LogDir = path;
        entry.IsCordoned = node.LiveConfig.IsCordoned(node.Image, path);
        (entry.TotalBytes, entry.UsableBytes) = (-1, -1);
        var directory = node.LogDirectories.FirstOrDefault(open => open.DirectoryPath == path);
        if (directory is null or { IsOffline: true }
            || await _measuring.MeasureAsync(directory, tiering is not null).ConfigureAwait(false) is not { } sizes)
        {
            entry.ErrorCode = ErrorCode.KafkaStorageError;
            return;
        }

        (entry.TotalBytes, entry.UsableBytes) = sizes.Space;
        entry.StrayBytes = sizes.StrayBytes;
        entry.JournalGain = JournalAdvice.GainPercentOf(directory);
        if (node.SurveyOf(directory).Journal is { } journal)
        {
            (entry.Journal.Path, entry.Journal.Problem) = (journal.Path, journal.Problem ?? "");
            (entry.Journal.TotalBytes, entry.Journal.UsableBytes) = (journal.TotalBytes, journal.FreeBytes);
        }

        var replicas = directory.Logs
            .Select(log => new ShownReplica(log.Partition, log.SizeInBytes))
            .Concat(directory.Futures.Select(future =>
                new ShownReplica(future.Current.Partition, future.SizeInBytes, future.OffsetLag, IsFuture: true)));

        // The metadata log is no topic's.
        foreach (var topic in replicas
            .Where(replica => replica.Partition != MetadataLog.Partition && asked?.Contains(replica.Partition) != false)
            .OrderBy(replica => replica.Partition.Partition)
            .GroupBy(replica => replica.Partition.Topic)
            .OrderBy(topic => topic.Key, StringComparer.Ordinal))
        {
            var topicEntry = entry.Topics.Add();
            topicEntry.Name = topic.Key;
            foreach (var replica in topic)
            {
                var partition = topicEntry.Partitions.Add();
                partition.PartitionIndex = replica.Partition.Partition;
                partition.PartitionSize = replica.SizeInBytes;
                partition.OffsetLag = replica.OffsetLag;
                partition.IsFutureKey = replica.IsFuture;
                if (tiering is not null && !replica.IsFuture)
                {
                    DescribeTiers(partition, replica.Partition, tiering, sizes);
                }
            }
        }
    }

    private readonly record struct ShownReplica(
        TopicPartition Partition, long SizeInBytes, long OffsetLag = 0, bool IsFuture = false);
}
