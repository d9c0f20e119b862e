using System.Diagnostics.Metrics;
using FastLog.WebConsole.Collecting;

namespace FastLog.WebConsole.Tests.Collecting;

public sealed class TrafficHistoryTests
{
    [Fact]
    public async Task A_sample_tells_of_its_own_period_and_is_kept_for_an_hour()
    {
        var (scope, clock, logger) = (new object(), new ManualClock(), new RecordingLogger());
        using var meter = new Meter(new MeterOptions("test") { Scope = scope });
        var (received, othersAsked) = (1000, 0);
        meter.CreateObservableCounter("fastlog.network.received", () => received, "By");
        meter.CreateObservableGauge("fastlog.topic.size", () => ++othersAsked);
        var commits = meter.CreateHistogram<double>("fastlog.commit", "s");
        using var collector = new MetricsCollector(scope, logger);
        commits.Record(3);
        await using var history = new TrafficHistory(collector, scope, logger, clock);

        received += 500;
        commits.Record(0.007);
        clock.Advance(2 * TrafficHistory.Period);

        Assert.Equal(
            [(100, 0.2, 7.5), (0, 0, null)],
            history.After(0).Select(at => (at.ReceivedBytesPerSecond, at.CommitsPerSecond, at.CommitMsP50)));
        clock.Advance(TimeSpan.FromHours(2));
        Assert.Equal(TimeSpan.FromHours(1), history.After(0).Count * TrafficHistory.Period);
        Assert.Equal(0, othersAsked);
    }
}
