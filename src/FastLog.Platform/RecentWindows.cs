using static FastLog.Platform.RateTolerance;

namespace FastLog.Platform;

/// <summary>What a device's last windows show together. A single one may be a burst or a stall.</summary>
internal sealed class RecentWindows
{
    /// <summary>Commits that queue at a lower rate wait for something else than bytes.</summary>
    private const double BytesPerSecondMin = 1e6;

    private readonly double[] _rates = new double[4];
    private long _count;
    private DiskWindow _last;
    private DiskWindow _before;

    /// <summary>The rate that each of these windows has reached.</summary>
    public double HeldBytesPerSecond { get; private set; }

    /// <summary>In how many windows in a row commits have queued, up to the last one.</summary>
    public long SaturatedCount { get; private set; }

    /// <summary>
    /// The mean of the last two windows if they measure a cap, or null. The first saturated window uses up the volume's
    /// burst. The others count in pairs that agree.
    /// </summary>
    public DiskWindow? SaturatedPair => SaturatedCount > 1 && SaturatedCount % 2 == 1
        && Math.Abs(_last.BytesPerSecond - _before.BytesPerSecond) <= SwingMax * _last.BytesPerSecond
            ? _last with
            {
                Seconds = _before.Seconds + _last.Seconds,
                BytesPerSecond = (_before.BytesPerSecond + _last.BytesPerSecond) / 2,
                RequestsPerSecond = (_before.RequestsPerSecond + _last.RequestsPerSecond) / 2,
                IdleShare = (_before.IdleShare + _last.IdleShare) / 2,
            }
            : null;

    public void Add(in DiskWindow window)
    {
        (_before, _last) = (_last, window);
        _rates[_count++ % _rates.Length] = window.BytesPerSecond;
        HeldBytesPerSecond = _rates.Min();
        SaturatedCount = window is { IsSaturated: true, BytesPerSecond: >= BytesPerSecondMin } ? SaturatedCount + 1 : 0;
    }
}
