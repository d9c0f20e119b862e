using FastLog.Platform;

namespace FastLog.Replication.Partitions;

/// <content>For those who need the disks to have caught up with the metadata: answers, the start, the stop.</content>
public sealed partial class ReplicaRegistry
{
    private static readonly TimeSpan HangLookPeriod = TimeSpan.FromMilliseconds(100);

    /// <summary>Whether new replicas of a topic still wait for their logs.</summary>
    public bool IsMaking(string topic) => _byName.TryGetValue(topic, out var replicas) && replicas.IsBeingMade;

    /// <summary>Completes when the disks have done what the metadata has asked so far, except slow disks.</summary>
    public Task WhenSettledAsync() => WhenSettledAsync(_store.IsSlow);

    /// <summary>Lets the disks finish, and gives them nothing more. The next start makes up for the rest.</summary>
    public Task StopAsync()
    {
        lock (_changes)
        {
            _isStopped = true;
            _store.Stop();
        }

        return WhenSettledAsync(isLeftOut: _ => false);
    }

    private static async Task WaitAsync(List<(DiskExecutor Disk, Task Done)> work, Func<DiskExecutor, bool> isLeftOut)
    {
        foreach (var (disk, done) in work)
        {
            while (!done.IsCompleted && !isLeftOut(disk))
            {
                await done.WaitAsync(HangLookPeriod, NodeEnvironment.Current.Time)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task WhenSettledAsync(Func<DiskExecutor, bool> isLeftOut)
    {
        await WaitAsync(_store.Pending, isLeftOut).ConfigureAwait(false);

        // Only now, since a log that was just opened may need a cut.
        await WaitAsync([.. _betweenRoles.Select(one => (one.Key.Log.Disk, one.Value))], isLeftOut)
            .ConfigureAwait(false);
    }
}
