using System.Diagnostics.Metrics;
using System.Globalization;
using FastLog.Registry.State;
using FastLog.Registry.Store;

namespace FastLog.Registry;

/// <summary>The registry's instruments, among those of its broker.</summary>
internal sealed class RegistryMetrics : IDisposable
{
    private readonly Meter _meter;
    private readonly Counter<long> _requests;

    public RegistryMetrics(SchemaStore store, object scope)
    {
        _meter = new Meter(new MeterOptions("FastLog.Registry") { Scope = scope });
        _requests = _meter.CreateCounter<long>(
            "fastlog.registry.requests", null, "Requests that the schema registry has answered, by HTTP status.");
        _meter.CreateObservableGauge(
            "fastlog.registry.subjects",
            () => (long)store.State.BySubject.Keys.Count(
                subject => store.State.Find(subject, RegistryState.Latest, withDeleted: false) is not null),
            null,
            "Subjects that have a version which is not deleted.");
        _meter.CreateObservableGauge(
            "fastlog.registry.schemas", () => (long)store.State.ById.Count, null, "Schema ids that can be read.");
        _meter.CreateObservableGauge(
            "fastlog.registry.age",
            () => store.State.TopicId == Guid.Empty ? 0 : store.Age.TotalSeconds,
            "s",
            "Time since this node last read _schemas to its end.");
    }

    public void CountRequest(int status) =>
        _requests.Add(1, new KeyValuePair<string, object?>("status", status.ToString(CultureInfo.InvariantCulture)));

    public void Dispose() => _meter.Dispose();
}
