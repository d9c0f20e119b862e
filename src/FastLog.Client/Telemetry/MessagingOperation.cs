using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Globalization;
using FastLog.Protocol;

namespace FastLog.Client.Telemetry;

/// <summary>The sending or the processing of one record. Disposing it ends its span and records its duration.</summary>
public sealed class MessagingOperation : IDisposable
{
    private readonly Histogram<double> _duration;
    private readonly TimeProvider _time;
    private readonly long _startedAt;
    private TagList _tags;
    private bool _isEnded;

    internal MessagingOperation(Activity? activity, Histogram<double> duration, TagList tags, ClientOptions options)
    {
        Activity = activity?.SetTag("messaging.client.id", options.ClientId);
        _duration = duration;
        _tags = tags;
        _time = options.TimeProvider;
        _startedAt = _time.GetTimestamp();
    }

    /// <summary>The span; null when only metrics are taken, or the trace is left out.</summary>
    public Activity? Activity { get; }

    /// <summary>Marks the span and the duration as those of a failure.</summary>
    public void Fail(Exception failure)
    {
        ArgumentNullException.ThrowIfNull(failure);
        var type = failure is KafkaException kafka ? kafka.ErrorCode.Name() : failure.GetType().FullName;
        _tags.Add(ClientTelemetry.ErrorTag, type);
        Activity?.SetTag(ClientTelemetry.ErrorTag, type).SetStatus(ActivityStatusCode.Error, failure.Message);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (!_isEnded)
        {
            _isEnded = true;
            _duration.Record(_time.GetElapsedTime(_startedAt).TotalSeconds, _tags);
            Activity?.Dispose();
        }
    }

    /// <summary>Says where the record lies. With acks=0 nobody knows its offset.</summary>
    internal void Describe(int partition, long offset) => Activity
        ?.SetTag(ClientTelemetry.PartitionTag, partition.ToString(CultureInfo.InvariantCulture))
        .SetTag("messaging.kafka.offset", offset < 0 ? null : offset);
}
