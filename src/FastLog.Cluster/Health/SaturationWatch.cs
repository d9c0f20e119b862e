using FastLog.Cluster.Failover;
using FastLog.Storage;

namespace FastLog.Cluster.Health;

/// <summary>Gives the figures of one log directory to its <see cref="DiskSaturation"/>. One caller at a time.</summary>
/// <param name="nodeId">The node.</param>
/// <param name="directory">The directory.</param>
/// <param name="configuredRate">Gives <c>log.disk.bytes.per.second</c> as it is now.</param>
internal sealed class SaturationWatch(int nodeId, LogDirectory directory, Func<long> configuredRate)
{
    private readonly DiskSaturation _saturation = new();

    /// <summary>The warning; null while the disk keeps up. It needs no disk.</summary>
    public HealthCheck? Look()
    {
        var device = directory.Disk.Device;
        var work = new DeviceWork(device.MovedBytes, configuredRate(), device.Limit.Bytes);
        var journalFolder = directory.JournalFailure is null ? directory.JournalFolder : null;
        return _saturation.Look(device.CommitLoad.OverloadedSeconds, work, device.Now) is { } finding
            ? SaturationCheck.Of(finding, $"{directory.DirectoryPath} of node {nodeId}", journalFolder)
            : null;
    }
}
