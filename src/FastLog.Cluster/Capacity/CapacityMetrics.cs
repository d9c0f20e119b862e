using System.Diagnostics.Metrics;

namespace FastLog.Cluster.Capacity;

/// <summary>The capacity of a broker since an earlier scrape. What is unknown has no series.</summary>
public static class CapacityMetrics
{
    private const double WindowSeconds = 30;

    public static void Attach(Meter meter, CapacityMonitor monitor)
    {
        meter.CreateObservableGauge(
            "fastlog.capacity.busy.ratio",
            () => ByResource((_, resource) => resource.Busy),
            null,
            "Share of a resource that is in use, from 0 to 1.");
        meter.CreateObservableGauge(
            "fastlog.capacity.load.ratio",
            () => ByResource((_, resource) => resource.Load),
            null,
            "Present traffic as an estimated share of the most that a resource allows, from 0 to 1.");
        meter.CreateObservableGauge(
            "fastlog.capacity.nearest",
            () => ByResource((report, resource) => resource == report.Nearest ? 1 : 0),
            null,
            "1 for the resource that is nearest to a known limit.");
        meter.CreateObservableGauge<double>(
            "fastlog.capacity.peak.bytes.per.second",
            () => monitor.Report(WindowSeconds).PeakBytesPerSecond is { } peak ? [new Measurement<double>(peak)] : [],
            null,
            "Estimate of the most bytes of records that the broker could append, replicas included.");

        IEnumerable<Measurement<double>> ByResource(Func<CapacityReport, Resource, double?> read)
        {
            var report = monitor.Report(WindowSeconds);
            foreach (var resource in report.Resources)
            {
                if (read(report, resource) is { } value)
                {
                    yield return new(value, new("resource", resource.Kind), new("device", resource.Name));
                }
            }
        }
    }
}
