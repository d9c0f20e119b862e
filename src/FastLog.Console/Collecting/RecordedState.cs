using System.Diagnostics.Metrics;
using FastLog.WebConsole.Exposition;
using Microsoft.Extensions.Logging;

namespace FastLog.WebConsole.Collecting;

/// <summary>
/// Counters and gauges that are told of every change, by their tags. For what happens seldom: hot paths keep plain
/// numbers that are observed.
/// </summary>
internal sealed class RecordedState(Instrument instrument, ILogger logger) : InstrumentState(instrument)
{
    /// <summary>More sets of tags than this are not told apart from each other any more: they are left out.</summary>
    private const int SeriesMax = 1000;

    private readonly Lock _gate = new();
    private readonly SortedDictionary<LabelSet, double> _values = new(LabelSet.Order);
    private readonly bool _adds = !IsGauge(instrument);
    private volatile bool _hasLeftOut;
    private bool _hasWarned;

    public override void Record(double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        var labels = LabelSet.Of([.. InstrumentTags, .. tags]);
        lock (_gate)
        {
            if (_values.TryGetValue(labels, out double before) || _values.Count < SeriesMax)
            {
                _values[labels] = _adds ? before + value : value;
            }
            else
            {
                _hasLeftOut = true;
            }
        }
    }

    public override void AddTo(List<MetricSeries> series)
    {
        lock (_gate)
        {
            series.AddRange(_values.Select(entry => new MetricSeries(entry.Key, entry.Value)));
        }

        // Not in Record, which the runtime also calls while an exception is thrown.
        if (_hasLeftOut && !Interlocked.Exchange(ref _hasWarned, true))
        {
            logger.LogWarning(
                "The metric {Name} has reached its limit of {Count} series. Further ones are left out",
                Name,
                SeriesMax);
        }
    }

    private static bool IsGauge(Instrument instrument) =>
        instrument.GetType() is { IsGenericType: true } type && type.GetGenericTypeDefinition() == typeof(Gauge<>);
}
