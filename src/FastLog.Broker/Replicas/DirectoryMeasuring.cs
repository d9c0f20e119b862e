using System.Collections.Concurrent;
using FastLog.Cluster;
using FastLog.Platform;
using FastLog.Storage;

namespace FastLog.Broker.Replicas;

/// <summary>
/// Measures what only the disk of a log directory can tell. A disk that does not answer in time is described by what is
/// known of it, and is not asked again until it has answered.
/// </summary>
internal sealed class DirectoryMeasuring(ClusterNode node)
{
    private readonly ConcurrentDictionary<LogDirectory, Task> _overdue = [];

    /// <returns>Null when the disk has failed.</returns>
    public async Task<Sizes?> MeasureAsync(LogDirectory directory, bool includesTiers)
    {
        if (_overdue.GetValueOrDefault(directory) is not { IsCompleted: false })
        {
            var measured = directory.Disk.RunAsync(DiskClass.Consumer, () => Measure(directory, includesTiers));
            try
            {
                return await measured.WaitAsync(DiskExecutor.HangingTime, NodeEnvironment.Current.Time)
                    .ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                _overdue[directory] = measured;
            }
        }

        return new Sizes(directory.Space.LastMeasured ?? new(-1, -1), node.SurveyOf(directory).StrayBytes, []);
    }

    private Sizes? Measure(LogDirectory directory, bool includesTiers)
    {
        Dictionary<TopicPartition, long> localOnlyBytes = [];
        foreach (var log in directory.Logs)
        {
            if (includesTiers && node.Replicas.FindReplica(log.Partition) is { Remote: not null } replica
                && replica.Log == log)
            {
                localOnlyBytes[log.Partition] = replica.MeasureLocalOnlyBytes();
            }
        }

        try
        {
            return new Sizes(directory.Space.Measure(), directory.Strays.MeasureBytes(), localOnlyBytes);
        }
        catch (DiskException)
        {
            return null;
        }
    }

    /// <summary>The space of a directory, its stray folders, and what its tiered logs have not uploaded.</summary>
    internal sealed record Sizes(DiskSpace Space, long StrayBytes, Dictionary<TopicPartition, long> LocalOnlyBytes);
}
