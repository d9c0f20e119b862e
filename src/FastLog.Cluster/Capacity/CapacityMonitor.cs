namespace FastLog.Cluster.Capacity;

/// <summary>
/// Takes a sample when somebody asks, and compares it with one that an earlier question left. It has no timer, so it
/// costs nothing while nobody looks.
/// </summary>
/// <param name="read">Takes a sample, and is given the time for it.</param>
/// <param name="time">The clock.</param>
public sealed class CapacityMonitor(Func<double, NodeSample> read, TimeProvider time)
{
    private const int SamplesMax = 16;
    private const double GapSecondsMin = 0.5;
    private const double AgeSecondsMax = 600;

    private readonly Lock _gate = new();
    private readonly List<NodeSample> _samples = [];
    private readonly long _started = time.GetTimestamp();
    private (CapacityWindow? Window, CapacityReport Report) _last = (null, CapacityReport.Measuring);

    /// <summary>The report on the time up to now whose length comes nearest to the wanted one.</summary>
    public CapacityReport Report(double wantedSeconds)
    {
        lock (_gate)
        {
            Sample(time.GetElapsedTime(_started).TotalSeconds);
            var window = _samples.SkipLast(1).Select(before => new CapacityWindow(before, _samples[^1]))
                .MinBy(one => Math.Abs(one.Seconds - wantedSeconds));
            if (window is null)
            {
                return CapacityReport.Measuring;
            }

            if (window != _last.Window)
            {
                _last = (window, CapacityReport.Of(window, _last.Report.DiskPeaks));
            }

            return _last.Report;
        }
    }

    private void Sample(double nowSeconds)
    {
        _samples.RemoveAll(sample => nowSeconds - sample.AtSeconds > AgeSecondsMax);
        if (_samples.Count == 0 || nowSeconds - _samples[^1].AtSeconds >= GapSecondsMin)
        {
            _samples.Add(read(nowSeconds));
            _samples.RemoveRange(0, Math.Max(0, _samples.Count - SamplesMax));
        }
    }
}
