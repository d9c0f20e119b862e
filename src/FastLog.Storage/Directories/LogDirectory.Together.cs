using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <content>One sync of the file system for the small files of many logs. Records are never left to it: only a file's
/// own sync is sure to tell of its failure.</content>
public sealed partial class LogDirectory
{
    /// <summary>The time that the disk may need for the small files of one sync, while it has commits.</summary>
    private const double StagedSecondsMax = 0.01;

    private readonly Lock _stagingLock = new();

    // Found after an unclean stop, synced since, and not touched yet.
    private readonly ConcurrentDictionary<TopicPartition, bool> _foundSynced = new();

    private bool _canSyncAll;

    private bool AreSyncedTogether(int logsCount) => logsCount >= SyncAllLogsMin && _canSyncAll;

    private void SyncFoundLogs()
    {
        if (AreSyncedTogether(_unopened.Count) && TrySyncAll())
        {
            foreach (var (partition, _) in _unopened)
            {
                _foundSynced[partition] = true;
            }
        }
    }

    // A failure may be about another program's file, so it says nothing of this directory. Each file's own sync will.
    private bool TrySyncAll()
    {
        try
        {
            _files.SyncAll(DirectoryPath);
            return true;
        }
        catch (DiskException failure)
        {
            _logger.LogWarning(
                "{Problem}. The broker could not sync the whole file system at once, so it syncs each log separately",
                failure.Message);
            return false;
        }
    }

    // After every change of leaders each log that gets records has a table to write, which takes two syncs.
    private void WriteEpochsTogether()
    {
        lock (_stagingLock)
        {
            var logs = _logs.Values.Select(log => log.Aids).Where(log => log.HasEpochsToWrite).ToList();
            if (!AreSyncedTogether(logs.Count) || Space.IsFull)
            {
                return;
            }

            // Each table is a request of its own, and commits wait behind all that one sync sends to the disk.
            // A directory that is closing makes no more commits.
            var requests = !Volatile.Read(ref _isDisposed) && Disk.Device.HasCommits ? Disk.Device.Limit.Requests : 0;
            var countMax = requests > 0 ? Math.Max(SyncAllLogsMin, (int)(requests * StagedSecondsMax)) : logs.Count;
            foreach (var some in logs.Chunk(countMax))
            {
                var tables = some.Select(log => UnlessRefused(() => log.StageEpochs(this))).OfType<StagedEpochs>()
                    .ToList();
                if (!TrySyncAll())
                {
                    return;
                }

                tables.RemoveAll(table => !UnlessRefused(() => table.Log.TryPlaceEpochs(table)));
                if (TrySyncAll())
                {
                    tables.ForEach(table => table.Log.CountEpochsStored(table));
                }
            }
        }

        // Such a log writes its table by itself afterwards, with the reserve, and tells what is wrong.
        static T? UnlessRefused<T>(Func<T> step)
        {
            try
            {
                return step();
            }
            catch (DiskException failure) when (failure.IsOutOfSpace || failure.IsRefused)
            {
                return default;
            }
        }
    }
}
