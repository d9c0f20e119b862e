using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using FastLog.Platform;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Context;

/// <summary>
/// Deletes on followers what their leaders have deleted. That takes several syncs for each partition, so no fetcher
/// waits for it, and it stays off the line that a log's appends take. The partitions of a disk take turns.
/// </summary>
public sealed partial class FollowerDeletions
{
    private readonly ConcurrentDictionary<DiskExecutor, DiskLine> _lines = [];

    /// <summary>Raises a log's start, also if this broker leads by then.</summary>
    public Task DeleteBeforeAsync(PartitionLog log, long offset, Action onFailed, ILogger logger)
    {
        var delete = log.DeferLogStart(offset);
        return _lines.GetOrAdd(log.Disk, static disk => new(() => disk))
            .RunAsync(DiskClass.Replica, () => Run(delete, log.Partition, onFailed, logger));
    }

    [SuppressMessage("Design", "CA1031", Justification = "Nobody awaits it, so only the log can tell of a failure.")]
    private static void Run(Action delete, TopicPartition partition, Action onFailed, ILogger logger)
    {
        try
        {
            delete();
        }
        catch (Exception failure)
        {
            // A directory that failed says so itself; a full one may have room again later.
            var level = failure is IOException or LogUnavailableException ? LogLevel.Debug : LogLevel.Error;
            LogFailure(logger, level, failure, partition);
            onFailed();
        }
    }

    [LoggerMessage("{Partition}: this follower could not delete the records below its leader's log start offset")]
    private static partial void LogFailure(ILogger logger, LogLevel level, Exception failure, TopicPartition partition);
}
