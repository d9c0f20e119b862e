namespace FastLog.Platform;

/// <summary>Lets background work that serves all disks in turn pass over one that hangs.</summary>
public static class HungDisks
{
    /// <summary>Work that is given up must be done again, so a disk that is only busy gets this much time.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    /// <summary>Whether any of the disk's work has not moved for <see cref="DiskExecutor.HangingTime"/>.</summary>
    public static bool StandsStill(this DiskExecutor disk) => disk.Progress.Oldest.Age >= DiskExecutor.HangingTime;

    /// <summary>Whether the disk has stood still for so long that background work waits for it no longer.</summary>
    public static bool IsHung(this DiskExecutor disk) => disk.Progress.Oldest.Age >= Patience;

    /// <exception cref="TimeoutException">The disk is hung. The work may still be done later.</exception>
    public static async Task<T> RunUnlessHungAsync<T>(this DiskExecutor disk, DiskClass kind, Func<T> work)
    {
        for (Task<T>? running = null; !disk.IsHung();)
        {
            running ??= disk.RunAsync(kind, work);
            await ((Task)running).WaitAsync(LookPeriod, NodeEnvironment.Current.Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (running.IsCompleted)
            {
                return await running.ConfigureAwait(false);
            }
        }

        throw new TimeoutException($"the disk of {disk.Path} does not answer");
    }
}
