using FastLog.Platform;

namespace FastLog.Storage;

/// <summary>Gives a device's model what the last run and the settings know, and keeps what it learns.</summary>
internal sealed class KnownDiskLimit(DiskLimitFile file, DiskDevice device)
{
    private const double StoredChangeMin = 0.05;
    private const double BytesPerSecondMin = 1e6;
    private const double BytesPerSecondMax = 1e11;

    private readonly Lock _storing = new();
    private DiskLimit _stored;
    private DiskLimit _configured;

    /// <summary>A figure that no device has would take long to unlearn, so it counts as unknown.</summary>
    public void Load()
    {
        _stored = file.ReadOrEmpty();
        device.Assume(_stored.Bytes is >= BytesPerSecondMin and <= BytesPerSecondMax ? _stored : default);
    }

    /// <summary>Takes log.disk.bytes.per.second and log.disk.iops when they have changed. It does not wait.</summary>
    public void Configure(DiskLimit limit)
    {
        if (limit != _configured)
        {
            device.Assume(_configured = limit);
        }
    }

    public void Store()
    {
        lock (_storing)
        {
            var limit = device.Limit;
            if ((Differ(limit.Bytes, _stored.Bytes) || Differ(limit.Requests, _stored.Requests))
                && file.TryWrite(limit))
            {
                _stored = limit;
            }
        }

        static bool Differ(double now, double before) => Math.Abs(now - before) > StoredChangeMin * before;
    }
}
