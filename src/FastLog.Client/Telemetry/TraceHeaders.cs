using System.Diagnostics;
using System.Text;
using FastLog.Records;

namespace FastLog.Client.Telemetry;

/// <summary>Carries a trace in a record's headers, in the form of <see cref="DistributedContextPropagator.Current"/>:
/// W3C's traceparent, unless the application has chosen another.</summary>
internal static class TraceHeaders
{
    private static DistributedContextPropagator Propagator => DistributedContextPropagator.Current;

    /// <summary>The headers with the context of a span, which replaces that of a record that is passed on.</summary>
    public static RecordHeader[] With(IReadOnlyList<RecordHeader> headers, Activity? span)
    {
        if (span is null)
        {
            return headers.Count == 0 ? [] : [.. headers];
        }

        var traced = headers.Where(header => !Propagator.Fields.Contains(Encoding.UTF8.GetString(header.Key.Span)))
            .ToList();
        Propagator.Inject(span, traced, static (carrier, key, value) => ((List<RecordHeader>)carrier!).Add(
            new RecordHeader(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value))));
        return [.. traced];
    }

    /// <summary>The span that made a record; the default when its headers name none that can be read.</summary>
    public static ActivityContext ContextOf(IReadOnlyList<ConsumedHeader> headers)
    {
        Propagator.ExtractTraceIdAndState(headers, Find, out var parent, out var state);
        return ActivityContext.TryParse(parent, state, isRemote: true, out var context) ? context : default;
    }

    public static void CopyBaggage(IReadOnlyList<ConsumedHeader> headers, Activity? span)
    {
        foreach (var (key, value) in (span is null ? null : Propagator.ExtractBaggage(headers, Find)) ?? [])
        {
            span!.AddBaggage(key, value);
        }
    }

    private static void Find(object? carrier, string key, out string? value, out IEnumerable<string>? values)
    {
        var last = ((IReadOnlyList<ConsumedHeader>)carrier!).LastOrDefault(header => header.Key == key);
        value = last.Value is { } bytes ? Encoding.UTF8.GetString(bytes.Span) : null;
        values = null;
    }
}
