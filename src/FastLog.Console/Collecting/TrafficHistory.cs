using FastLog.Client;
using FastLog.WebConsole.Exposition;
using Microsoft.Extensions.Logging;

namespace FastLog.WebConsole.Collecting;

/// <summary>The node's last hour. A sample costs the same however many topics and groups there are.</summary>
internal sealed class TrafficHistory : IAsyncDisposable
{
    public const int SamplesMax = 720;

    public static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Queue<TrafficSample> _samples = new();
    private readonly MetricsCollector _histograms;
    private readonly MetricsCollector _counters;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private Totals _before;

    public TrafficHistory(MetricsCollector histograms, object scope, ILogger logger, TimeProvider time)
    {
        _histograms = histograms;
        _time = time;
        _counters = new MetricsCollector(
            scope, logger, instrument => instrument.Name is "fastlog.network.received" or "fastlog.network.sent");
        _before = Read();
        _timer = time.CreateTimer(_ => Sample(), null, Period, Period);
    }

    /// <summary>Hears of each sample.</summary>
    public Action<TrafficSample>? OnSample { get; init; }

    public IReadOnlyList<TrafficSample> After(long atMs)
    {
        lock (_gate)
        {
            return [.. _samples.Where(sample => sample.AtMs > atMs)];
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _timer.DisposeAsync();
        _counters.Dispose();
    }

    // As Prometheus does it: values are taken to be spread evenly over their bucket.
    private static double? QuantileMs(HistogramCounts histogram, double quantile)
    {
        var (bounds, counts) = histogram;
        var rank = quantile * counts.Sum();
        if (rank <= 0)
        {
            return null;
        }

        for (var bucket = 0; bucket < bounds.Count; rank -= counts[bucket++])
        {
            if (rank <= counts[bucket])
            {
                var lower = bucket == 0 ? 0 : bounds[bucket - 1];
                return Math.Round(1000 * (lower + (bounds[bucket] - lower) * rank / counts[bucket]), 3);
            }
        }

        return 1000 * bounds[^1];
    }

    private static HistogramCounts Add(HistogramCounts to, HistogramCounts other, int factor) =>
        to with { Counts = [.. to.Counts.Select((count, at) => count + factor * other.Counts.ElementAtOrDefault(at))] };

    private void Sample()
    {
        lock (_gate)
        {
            var now = Read();
            var seconds = Math.Max(1, _time.GetElapsedTime(_before.Timestamp, now.Timestamp).TotalSeconds);
            var produces = Add(now.Produces, _before.Produces, -1);
            var commits = Add(now.Commits, _before.Commits, -1);
            var sample = new TrafficSample(
                _time.GetUtcNow().ToUnixTimeMilliseconds(),
                Math.Round((now.ReceivedBytes - _before.ReceivedBytes) / seconds),
                Math.Round((now.SentBytes - _before.SentBytes) / seconds),
                Math.Round(produces.Counts.Sum() / seconds, 1),
                Math.Round(commits.Counts.Sum() / seconds, 1),
                QuantileMs(produces, 0.5),
                QuantileMs(produces, 0.99),
                QuantileMs(commits, 0.5),
                QuantileMs(commits, 0.99));
            _samples.Enqueue(sample);
            OnSample?.Invoke(sample);
            _before = now;
            if (_samples.Count > SamplesMax)
            {
                _samples.Dequeue();
            }
        }
    }

    private Totals Read()
    {
        var counters = _counters.Collect();
        return new(
            _time.GetTimestamp(),
            Counter("fastlog_network_received_bytes_total"),
            Counter("fastlog_network_sent_bytes_total"),
            Histogram("fastlog_request_seconds", "api=\"Produce\",phase=\"total\""),
            Histogram("fastlog_commit_seconds", ""));

        double Counter(string name) =>
            counters.Where(family => family.Name == name).Sum(family => family.Series.Sum(series => series.Value));

        HistogramCounts Histogram(string name, string labels) => _histograms.Recorded(name)
            .Where(series => series.Labels.Contains(labels, StringComparison.Ordinal))
            .Aggregate(new HistogramCounts([], []), (sum, series) => Add(series.Histogram!, sum, 1));
    }

    private sealed record Totals(
        long Timestamp, double ReceivedBytes, double SentBytes, HistogramCounts Produces, HistogramCounts Commits);
}
