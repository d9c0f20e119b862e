using FastLog.Platform.Sharing;

namespace FastLog.Storage;

/// <summary>Gives a device what the last run and the settings know, and keeps what it measures.</summary>
internal sealed class KnownDiskLimit(DiskLimitFile file, DiskDevice device)
{
    private const double StoredChangeMin = 0.05;
    private const double ContradictingShare = 0.25;
    private const double BytesPerSecondMax = 1e11;

    private readonly Lock _storing = new();
    private DiskLimit _stored;

    /// <summary>Guards the fields below. Nothing waits for the disk under it.</summary>
    private readonly Lock _lock = new();
    private DiskLimit _configured;
    private DiskLimit _measured;
    private DiskLimit _assumed;

    /// <summary>Whether measurements have moved the limit far from the settings, which then count no more.</summary>
    public bool ContradictsSettings
    {
        get
        {
            lock (_lock)
            {
                return Contradicts(device.Limit.Bytes, _configured.Bytes)
                    || Contradicts(Math.Min(device.Limit.Requests, _configured.Requests), _configured.Requests);
            }

            static bool Contradicts(double measured, double set) =>
                set > 0 && Math.Abs(measured - set) > ContradictingShare * set;
        }
    }

    /// <summary>A figure that no device has would take long to unlearn, so it counts as unknown.</summary>
    public void Load(DiskLimit fallback)
    {
        _stored = file.ReadOrEmpty();
        device.Assume(_stored.Bytes is >= LimitMeter.BytesPerSecondMin and <= BytesPerSecondMax
            ? _stored
            : fallback);
    }

    /// <summary>Takes log.disk.bytes.per.second and log.disk.iops when they have changed. It does not wait.</summary>
    public void Configure(DiskLimit limit)
    {
        lock (_lock)
        {
            if (limit != _configured)
            {
                var measured = Measured();
                var assumed = new DiskLimit(
                    limit.Bytes > 0 ? limit.Bytes : measured.Bytes,
                    limit.Requests > 0 ? limit.Requests : measured.Requests);
                device.Assume(assumed, configured: limit);
                (_configured, _assumed) = (limit, device.Limit);
            }
        }
    }

    public void Store()
    {
        lock (_storing)
        {
            var limit = Measured();
            if ((Differ(limit.Bytes, _stored.Bytes) || Differ(limit.Requests, _stored.Requests))
                && file.TryWrite(limit))
            {
                _stored = limit;
            }
        }

        static bool Differ(double now, double before) => Math.Abs(now - before) > StoredChangeMin * before;
    }

    /// <summary>A limit that only a setting gave is not kept, so it ends when the setting is deleted.</summary>
    private DiskLimit Measured()
    {
        lock (_lock)
        {
            return _measured = device.Limit is var limit && limit != _assumed ? limit : _measured;
        }
    }
}
