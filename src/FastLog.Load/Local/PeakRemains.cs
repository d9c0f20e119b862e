using FastLog.Client;
using FastLog.Load.Loads;
using FastLog.Load.Measuring;

namespace FastLog.Load.Local;

/// <summary>What a run at full speed leaves to the disk: segments to write out, to delete and to discard. A node
/// spreads that work over half a minute, so the next run's latency would be that of the run before.</summary>
internal static class PeakRemains
{
    private static readonly TimeSpan RemovalTimeMax = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan IdleTimeMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Deletes the topic, and waits until its files are gone and the disk is idle.</summary>
    /// <returns>False if that took too long.</returns>
    public static async Task<bool> ClearAsync(LoadTarget cluster, string folder, CancellationToken cancellationToken)
    {
        await using var admin = new AdminClient(cluster.Client);
        await admin.PurgeTopicAsync(cluster.Topic, cancellationToken).ConfigureAwait(false);
        for (var waited = TimeSpan.Zero; HasFiles(); waited += Pause)
        {
            if (waited > RemovalTimeMax)
            {
                return false;
            }

            await Task.Delay(Pause, cancellationToken).ConfigureAwait(false);
        }

        return Settle(folder);

        bool HasFiles() =>
            Directory.EnumerateDirectories(folder, $"{cluster.Topic}-*", SearchOption.AllDirectories).Any();
    }

    /// <summary>Writes out what the nodes have left in the page cache, and waits until the disk is idle.</summary>
    /// <returns>False if that took too long.</returns>
    public static bool Settle(string folder)
    {
        var disk = new QuietDisk(IdleTimeMax, folder);
        disk.Settle();
        return disk.GivenUpCount == 0;
    }
}
